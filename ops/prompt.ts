import { createInterface } from "node:readline/promises";
import { PassThrough, type Readable, type Writable } from "node:stream";

/**
 * Asks a person for a line.
 *
 * @param options `isSecret`: the terminal does not show the answer.
 * @returns the answer without spaces around it; empty if the terminal is closed.
 */
export async function promptLine(
  question: string,
  input: Readable,
  output: Writable,
  { isSecret = false } = {},
): Promise<string> {
  // with `terminal`, readline turns the terminal's echo off and writes its own to the output
  const lines = createInterface(
    isSecret ? { input, output: new PassThrough().resume(), terminal: true } : { input, output },
  );
  if (isSecret) output.write(question);
  // if the terminal is closed, `question` never returns
  const closed = new Promise<string>((resolve) => {
    lines.once("close", () => {
      resolve("");
    });
  });
  const answer = await Promise.race([lines.question(question), closed]).finally(() => {
    lines.close();
  });
  return answer.trim();
}
