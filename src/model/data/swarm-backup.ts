import { invalid } from '#base/errors.js'

/** What a backup of the swarm holds. */
export interface SwarmBackupSummary {
  ClusterID: string
  /** The moment of the state, in RFC 3339. */
  Time: string
  /** The release that has written it. */
  Release: string
  /** False if its manager reached no majority, and so may have missed the last changes. */
  Confirmed: boolean
  Services: number
  /** Without those that every swarm has. */
  Networks: number
  Secrets: number
  Configs: number
  Nodes: number
}

/** The settings of the host on which a swarm is restored. They mean what they mean for `POST /swarm/init`. */
export interface SwarmRestoreRequest {
  listenAddr: string
  advertiseAddr: string
  dataPathAddr: string
  availability: string
}

export interface SwarmRestoreResult {
  NodeID: string
  Backup: SwarmBackupSummary
  /** Sentences about what is different now, and what is left to do. */
  Notes: string[]
}

/** Has the passphrase in base64. Authorization plugins do not get it. */
export const passphraseHeader = 'x-skep-passphrase'

export const passphraseBytesMax = 1024

/** The passphrase in a text, without the end of its line. Throws `invalid` for one that `age` could not be given. */
export function parsePassphrase(text: string): string {
  const passphrase = text.replace(/\r?\n$/, '')
  if (passphrase === '') throw invalid('the passphrase is empty: a backup of the swarm is always encrypted')
  if (new TextEncoder().encode(passphrase).length > passphraseBytesMax || /[\p{Cc}\uFFFD]/u.test(passphrase))
    throw invalid(`the passphrase must be one line of text in UTF-8, of at most ${passphraseBytesMax} bytes`)
  return passphrase
}
