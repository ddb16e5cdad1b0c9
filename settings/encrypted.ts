/**
 * True for an encrypted value in a stack's file: a map with the single key "secure" and a text (`isSecureValue` in
 * Pulumi's sdk/go/common/resource/config/object.go). A map with more keys is an ordinary map.
 */
export function isEncrypted(value: unknown): boolean {
  return isMap(value) && Object.keys(value).length === 1 && typeof value["secure"] === "string";
}

/** True if a value or any part of it is encrypted. */
export function holdsEncrypted(value: unknown): boolean {
  return (
    isEncrypted(value) || (typeof value === "object" && value !== null && Object.values(value).some(holdsEncrypted))
  );
}

/** The ciphertexts of all encrypted parts of a value, sorted. */
export function ciphertextsIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  return isEncrypted(value) ? Object.values(value).map(String) : Object.values(value).flatMap(ciphertextsIn).sort();
}

/**
 * Removes the encrypted parts of a value; undefined if nothing is left. A list with an encrypted item is removed as a
 * whole, because the positions of the other items would change.
 */
export function withoutEncrypted(value: unknown): unknown {
  if (!holdsEncrypted(value)) return value;
  if (isEncrypted(value) || !isMap(value)) return undefined;
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, inner]) => [key, withoutEncrypted(inner)] as const)
      .filter(([, inner]) => inner !== undefined),
  );
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
