import type { ImageRecipe } from '../images/busybox-image.js'
import type { Application } from './application.js'

/** Three members, by their host names, of which two have to run. */
export interface Quorum {
  members: readonly string[]
  /** A member counts from the moment when it listens here. */
  port: number
}

/** How much a program keeps for a member that is away. A member that has missed more needs a full copy. */
export interface CatchUpLimit {
  /** The setting and its value. It says so if the test has lowered the value. */
  name: string
  /** Writes until the others no longer keep what `away` has missed. That member runs, but reaches none of them. */
  exceed(application: Application, away: string): Promise<void>
  /** The stack's log lines which show that the limit was passed, and that the member has got its copy. */
  evidence: readonly RegExp[]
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
  /** The words of the `skep` commands that follow its first deployment. Each is repeated until it succeeds. */
  firstCommands?: readonly string[][]
  /** What its administrator does once. It is repeated until it succeeds. */
  initialize?(application: Application): Promise<unknown>
  write(application: Application, number: number, failures: number): Promise<unknown>
  /** All numbers that it has stored. */
  read(application: Application): Promise<number[]>
  /** Throws unless all members take part. */
  assertWhole(application: Application): Promise<void>
  /** The host name of the member that answers at the service's name. An update has to stop it last. */
  findPrimary?(application: Application): Promise<string>
  /** It applies to the members of the first quorum. */
  catchUpLimit?: CatchUpLimit
  /** The volume of its first member, if that member rejoins by itself after it was emptied. */
  firstVolume?: string
  /** A member that stops gives up its vote. If one of the other two dies then, writes wait until that one is back. */
  shrinksQuorum?: true
  /** It acknowledges writes that are on no disk yet. */
  losesWritesInPowerCut?: true
}

export const threeMembers = (prefix: string): string[] => [1, 2, 3].map((slot) => `${prefix}${slot}`)
