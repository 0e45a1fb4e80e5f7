export interface Component {
  name: string
  version?: string
  /** An SPDX expression. */
  license: string
  url?: string
  purl?: string
  cpe?: string
  /** The npm package that has it, if it has none of its own. */
  partOf?: string
  /** Licence files, and comments with a copyright. */
  notices: string[]
}

export function findComponents(base: string, files: readonly string[]): Component[]
