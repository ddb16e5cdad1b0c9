import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";

const docs = join(__dirname, "..", "docs");

describe("docs/threat-model.md", () => {
  const [tables = ""] = readFileSync(join(docs, "threat-model.md"), "utf8").split("\n## Exceptions ");
  const lines = tables.split("\n").filter((line) => line.startsWith("| ") && !/^\| (who|credential) \|/.test(line));

  it("has a test for each line, which exists by this name", () => {
    expect(lines).not.to.have.length(0);
    for (const line of lines) {
      const [, title = "", path = ""] = /\| \[([^\]]+)\]\(([^)]+)\) \|$/.exec(line) ?? [];
      expect(readFileSync(join(docs, path), "utf8"), `${path}: ${line}`).to.include(`it("${title}"`);
    }
  });
});
