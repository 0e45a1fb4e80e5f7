import type { MountSpec } from '../containers/container-spec.js'

/** Marks a copy of a stack that can reach nobody. It ends when the stack is removed. */
export interface StackSeal {
  /** The name of the stack that it is a copy of. */
  original: string
  /** The copy only tests a backup. It yields to other tasks, and the leader removes it. */
  isDrill: boolean
  /** A drill's copy has none, because nobody deploys to it. */
  lineage?: CopyLineage
  /** Only a fork has them. */
  openings?: SealOpenings
}

/** The exceptions from a fork's seal. They outlast its deployments. Services have the names that they have in the fork. */
export interface SealOpenings {
  /** The values of the label `skep.http`, by service. */
  routes: Record<string, string>
  /** The services that can connect to the outside. */
  egress: string[]
  /** Lines of `NAME=VALUE` for all services. They may hold passwords. */
  env: string[]
}

/** The objects and data that a copy has in place of those of its ancestors. */
export interface CopyLineage {
  /** The first original comes first, and the stack that was copied last. */
  ancestors: string[]
  names: CopiedName[]
  mounts: CopiedMount[]
}

export interface CopiedName {
  kind: 'services' | 'networks' | 'secrets' | 'configs'
  original: string
  copy: string
}

/** A mount of an ancestor, with the mount that has replaced it. */
export interface CopiedMount {
  /** The service's name in the file. */
  service: string
  /** The volume's name or the host's path. */
  source: string
  subpath: string
  /** The path as the file has it, such as `./db`. It is empty for other mounts. */
  projectPath: string
  copy: MountSpec
}

/** The name of a drill's copy. `id` is a new object id. */
export function drillCopyNameOf(id: string): string {
  return `skep-backup-test-${id.slice(-8)}`
}

export function isDrillCopyName(stack: string): boolean {
  return /^skep-backup-test-[0-9a-z]{8}$/.test(stack)
}

/** The name of the fork on which a deployment of the stack is rehearsed. `nonce` has six hexadecimal digits. */
export function rehearsalNameOf(stack: string, nonce: string): string {
  return `rehearsal-${nonce}-${stack}`
}

/** Returns the stack whose rehearsal has this name. Any other name is returned as it is. */
export function withoutRehearsal(stack: string): string {
  return stack.replace(/^rehearsal-[0-9a-f]{6}-(?=.)/, '')
}

export function isRehearsalName(stack: string): boolean {
  return withoutRehearsal(stack) !== stack
}

/** Whether the stack is a copy that skep has made for one test. Nothing of it is kept afterwards. */
export function isThrowawayName(stack: string): boolean {
  return isDrillCopyName(stack) || isRehearsalName(stack)
}
