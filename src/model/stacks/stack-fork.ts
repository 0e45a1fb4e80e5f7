/* A fork is a snapshot of a stack, restored at once as a sealed copy. */
import type { Actor } from '../access/actor.js'
import type { StackRestore } from '../backups/stack-restore.js'
import type { Lifetime } from './stack-lifetime.js'

export const forkLifetimeMs = 24 * 3_600_000
/** The client renews it while it runs, so the rehearsal of a killed client is soon removed. */
export const rehearsalLifetimeMs = 10 * 60_000

/** The lists are as the flags of `skep stack fork` take them. */
export interface ForkRequest {
  stack: string
  original: string
  http: string[]
  egress: string[]
  env: string[]
  lifetime?: Lifetime
  /** The `without` of the plan, if the user has agreed to it. The fork then lacks that data. */
  without?: string[]
}

export interface ForkPlan {
  bytes: number
  notes: string[]
  /** Sentences that the user has to agree to. */
  concerns: string[]
  /** The volumes and paths that have no room for a copy. A concern names each. */
  without: string[]
}

export interface ForkControl {
  /** Throws whatever would refuse the fork, and changes nothing. */
  planFork(request: ForkRequest, actor?: Actor): Promise<ForkPlan>
  forkStack(request: ForkRequest, actor?: Actor): Promise<StackRestore>
}

export interface ForkRequestJson {
  From?: string
  Http?: string[]
  Egress?: string[]
  Env?: string[]
  Lifetime?: string
  Without?: string[]
}

export interface ForkPlanJson {
  Bytes: number
  Notes: string[]
  Concerns: string[]
  Without: string[]
}
