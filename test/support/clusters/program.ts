import type { ImageRecipe } from '../images/busybox-image.js'
import type { Application } from './application.js'

/** Three members, by their host names, of which two have to run. */
export interface Quorum {
  members: readonly string[]
  /** A member counts from the moment when it listens here. */
  port: number
}

/** Clustered software, as a stack and its client. */
export interface Program {
  name: string
  stack: string
  /** The programs of this machine that its image needs. */
  needs: readonly string[]
  makeImage(): ImageRecipe
  /** Writes the stack's files to an empty directory, above all `compose.yml`. */
  writeFiles(directory: string): void
  /** The secrets that a user creates beforehand, with their content. */
  secrets?: Record<string, string>
  services: readonly string[]
  quorums: readonly Quorum[]
  /** What its administrator does once. It is repeated until it succeeds. */
  initialize?(application: Application): Promise<unknown>
  write(application: Application, number: number, failures: number): Promise<unknown>
  /** All numbers that it has stored. */
  read(application: Application): Promise<number[]>
  /** Throws unless all members take part. */
  assertWhole(application: Application): Promise<void>
  /** The host name of the member that an update has to stop last. */
  findPrimary?(application: Application): Promise<string>
  /** It acknowledges writes that are on no disk yet. */
  losesWritesInPowerCut?: true
}

export const threeMembers = (prefix: string): string[] => [1, 2, 3].map((slot) => `${prefix}${slot}`)
