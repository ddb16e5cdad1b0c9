import { expect } from "chai";
import { deriveCertificates } from "../../components/certificates";
import { certificatePairs } from "../../settings/certificate-pairs";

describe("certificatePairs", () => {
  it("accepts a chain that is there twice, as in the files of two certificates from one authority", () => {
    const { authority, server } = deriveCertificates("5e".repeat(32), "test", { hosts: ["a.example"], addresses: [] });
    const text = [server.certificate, authority, server.privateKey].join("\n");
    expect(certificatePairs(text)).to.have.length(1);
    expect(certificatePairs(`${text}\n${authority}`)).to.deep.equal(certificatePairs(text));
  });
});
