import { createCipheriv, createDecipheriv, pbkdf2Sync, randomBytes } from "node:crypto";

// Version 1 of the format in which Pulumi encrypts with a passphrase (pkg/secrets/passphrase/manager.go and
// sdk/go/common/resource/config/crypt.go).

const algorithm = "aes-256-gcm";
const tagBytes = 16;

/**
 * Returns the key of a stack's secrets; undefined if the passphrase is wrong.
 *
 * @param salt `encryptionsalt` of a stack's file: "v1:", the salt, ":", and the encrypted word "pulumi".
 */
export function keyOf(passphrase: string, salt: string): Buffer | undefined {
  const [, bytes = "", ...check] = salt.split(":");
  const key = pbkdf2Sync(passphrase, Buffer.from(bytes, "base64"), 1_000_000, 32, "sha256");
  return decrypt(key, check.join(":"))?.toString() === "pulumi" ? key : undefined;
}

/** @returns undefined if the value is damaged, or was encrypted with another key. */
export function decrypt(key: Buffer, value: string): Buffer | undefined {
  const [, nonce = "", sealed = ""] = value.split(":");
  const bytes = Buffer.from(sealed, "base64");
  try {
    const decipher = createDecipheriv(algorithm, key, Buffer.from(nonce, "base64"), { authTagLength: tagBytes });
    decipher.setAuthTag(bytes.subarray(-tagBytes));
    return Buffer.concat([decipher.update(bytes.subarray(0, -tagBytes)), decipher.final()]);
  } catch {
    return undefined;
  }
}

export function encrypt(key: Buffer, plain: Buffer): string {
  const nonce = randomBytes(12);
  const cipher = createCipheriv(algorithm, key, nonce);
  const sealed = Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  return `v1:${nonce.toString("base64")}:${sealed.toString("base64")}`;
}
