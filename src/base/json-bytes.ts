/** A value as JSON in UTF-8, as in the questions that managers ask nodes, and in their answers. */
export function encodeJson(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value))
}

/** Throws `SyntaxError` unless the bytes are JSON. */
export function decodeJson(bytes: Uint8Array): unknown {
  return JSON.parse(Buffer.from(bytes).toString('utf8'))
}
