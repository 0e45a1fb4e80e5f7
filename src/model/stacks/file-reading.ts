/** What a stack notes about the Compose file of its last deployment, so that the next one can tell what it adds. It has no values. */
export interface FileReading {
  /** The names of the variables that had a value. */
  variables: string[]
  /** The parts of the file that the stack runs with, although a deployment could not add them. */
  toleratedKeys: string[]
  /** Digests of the warnings about the file, which the next deployment does not repeat. */
  warnings: string[]
}

export interface FileReadingJson {
  Variables: string[]
  ToleratedKeys: string[]
  Warnings?: string[]
}

/** Each verdict writes the stack's whole record again. */
const listCharsMax = 32 * 1024

export function encodeReading({ variables, toleratedKeys, warnings }: FileReading): FileReadingJson {
  return { Variables: variables, ToleratedKeys: toleratedKeys, ...(warnings.length > 0 && { Warnings: warnings }) }
}

/** Leaves out the end of a list that is too long. The copy through UTF-8 replaces half a surrogate pair. */
export function decodeReading({ Variables, ToleratedKeys, Warnings = [] }: FileReadingJson): FileReading {
  const shorten = (names: string[]): string[] => {
    let chars = 0
    return names
      .filter((name) => (chars += name.length + 1) <= listCharsMax)
      .map((name) => Buffer.from(name).toString())
  }
  return { variables: shorten(Variables), toleratedKeys: shorten(ToleratedKeys), warnings: shorten(Warnings) }
}
