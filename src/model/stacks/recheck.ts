/** The judge's verdict after a step that writes no revision: a failover, or a service's own rollback. */
import type { Failure } from '../monitoring/failure.js'
import { failureField, type FailureJson } from '../monitoring/failure-json.js'
import { describeRevisionFailure } from '../monitoring/failure-text.js'
import { describeProof, encodeProof, type Proof, type ProofJson } from './proof.js'

/** It is open while it has neither field. A `proof` beside a `failure` means that the fault has ended since. */
export interface Recheck {
  /** It has no private output. */
  failure?: Failure
  proof?: Proof
}

/** A `Recheck` in the API's JSON. */
export interface RecheckJson {
  /** It never changes once it is `completed` or `failed`. */
  Outcome: 'running' | 'completed' | 'failed'
  /** The reason for `failed`, or what `completed` has proved. */
  Message: string
  Failure?: FailureJson
  /** Present once it works, which may be after a failure. */
  Proof?: ProofJson
}

export function encodeRecheck({ failure, proof }: Recheck): RecheckJson {
  const ofProof = proof && { Proof: encodeProof(proof) }
  if (failure)
    return { Outcome: 'failed', Message: describeRevisionFailure(failure), ...failureField(failure), ...ofProof }
  return { Outcome: proof ? 'completed' : 'running', Message: proof ? describeProof(proof) : '', ...ofProof }
}

export const isFailing = (verdict: RecheckJson | undefined): boolean => verdict?.Outcome === 'failed' && !verdict.Proof

/** `After the rollback, shop has started, and its site answers.` */
export function describeRecheck(step: 'rollback' | 'failover', name: string, verdict: RecheckJson): string {
  if (verdict.Proof) return `After the ${step}, ${name} has ${verdict.Proof.Text}.`
  if (verdict.Outcome === 'failed') return `After the ${step}, ${name} does not work: ${verdict.Message}`
  return `It is not known yet whether ${name} works after the ${step}.`
}
