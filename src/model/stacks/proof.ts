/* What the leader's judge has found out about a stack, and the one wording of what that proves. */
import { boundText } from '#base/bounded-text.js'
import type { Site, SiteCause, SiteState } from '../monitoring/site.js'
import type { Failure } from '../monitoring/failure.js'
import { failureField, type FailureJson } from '../monitoring/failure-json.js'

/** The name of a stack, or a service that is in none. */
export type Judged = string | { serviceId: string }

/** Asks routes and published ports from the leader's host, as `status` does, but also behind the maintenance page. */
export type AskSites = (judged: Judged, signal: AbortSignal) => Promise<Site[]>

/** A `Site` as the store has it. */
export interface SiteFinding {
  kind: Site['Kind']
  address: string
  service: string
  state: SiteState
  status?: number
  detail: string
  cause?: SiteCause
  isSealed?: boolean
  isSilent?: boolean
  isIntermittent?: boolean
}

export interface Findings {
  /** At most `keptSitesMax`. Those that answer are the first to be left out. */
  sites: SiteFinding[]
  count: number
  answering: number
  /** It may have sites, but the leader could not ask them. */
  isUnasked?: boolean
  /** None of its services is meant to have a task. */
  isScaledToZero?: boolean
}

declare const proven: unique symbol

/** The findings on a stack that works. Only `manager/stacks/judge.ts` makes a new one, and every record of a success needs it. */
export type Proof = Findings & { readonly [proven]: true }

/** Whether a stack works at this moment. */
export type StackVerdict =
  | { outcome: 'completed'; message: string; proof: Proof }
  | { outcome: 'failed'; message: string; failure: Failure; findings?: Findings }

/**
 * Why a revision is not known to have brought the fault that has failed it:
 * - `earlier`: the fault was there before.
 * - `outside`: it is that of a node, a proxy or a certificate.
 * - `unknown`: nobody has looked just before the revision.
 */
export type FaultOrigin = 'earlier' | 'outside' | 'unknown'

export interface ProofJson {
  /** Such as `started, and its site answers`. That of a test or restore also says whether data was checked. */
  Text: string
  /** How many routes and published ports the stack has. */
  Sites: number
  /** How many of them have answered the leader. */
  Answering: number
}

/** The answer of `GET /skep/v1/stacks/{name}/verdict`. */
export interface StackVerdictJson {
  Outcome: StackVerdict['outcome']
  Message: string
  Failure?: FailureJson
  Proof?: ProofJson
  /** At most 32. Absent if they were not asked. */
  Sites?: Site[]
}

const keptSitesMax = 32
const keptLengthMax = 300

export function toFindings(all: readonly Site[]): Findings {
  const rank = ({ State }: Site): number => (State === 'fails' ? 0 : State === 'answers' ? 2 : 1)
  const kept = new Set(all.toSorted((a, b) => rank(a) - rank(b)).slice(0, keptSitesMax))
  return {
    sites: all.filter((site) => kept.has(site)).map(toFinding),
    count: all.length,
    answering: all.filter(({ State }) => State === 'answers').length,
  }
}

function toFinding(site: Site): SiteFinding {
  return {
    kind: site.Kind,
    address: site.Address.slice(0, keptLengthMax),
    service: site.Service,
    state: site.State,
    ...(site.Status !== undefined && { status: site.Status }),
    detail: boundText(site.Detail, keptLengthMax),
    ...(site.Cause && { cause: site.Cause }),
    ...(site.IsSealed && { isSealed: true }),
    ...(site.IsSilent && { isSilent: true }),
    ...(site.IsIntermittent && { isIntermittent: true }),
  }
}

export function sitesOf({ sites }: Findings): Site[] {
  return sites.map(({ kind, address, service, state, status, detail, cause, isSealed, isSilent, isIntermittent }) => ({
    Kind: kind,
    Address: address,
    Service: service,
    ...(isSealed && { IsSealed: true as const }),
    State: state,
    ...(status !== undefined && { Status: status }),
    ...(isSilent && { IsSilent: true as const }),
    ...(isIntermittent && { IsIntermittent: true as const }),
    Detail: detail,
    ...(cause && { Cause: cause }),
  }))
}

/** The `data` of a restore, whose user wants to know whether the data is good. */
export const noDataChecked = 'no data was checked'

/** `started, and its site answers`. A test or restore adds what it knows of the `data`. */
export function describeProof(proof: Proof, data?: string): string {
  const sites = describeAnswers(proof)
  if (data === undefined) return sites
  const hasSemicolon = !proof.isScaledToZero && (proof.isUnasked || proof.count === 0)
  return `${sites}${hasSemicolon ? ', and' : ';'} ${data}`
}

function describeAnswers({ count, answering, isUnasked, isScaledToZero, sites }: Proof): string {
  if (isScaledToZero) return 'started no task, because all its services are scaled to 0'
  if (isUnasked) return 'started; its sites were not asked'
  if (count === 0) return 'started; it has no site'
  if (answering === count) return `started, and ${count === 1 ? 'its site answers' : 'its sites answer'}`
  if (answering > 0) {
    const unchecked = sites.filter(({ state }) => state === 'unchecked').length
    const rest = unchecked > 0 ? ` (${unchecked} cannot be checked)` : ''
    return `started, and ${answering} of its ${count} sites ${answering === 1 ? 'answers' : 'answer'}${rest}`
  }
  const [state, other] = new Set(sites.map((site) => site.state))
  const words = (!other && state && silenceWords[state]) || ['is not known to answer', 'are not known to answer']
  return `started, but ${count === 1 ? `its site ${words[0]}` : `its sites ${words[1]}`}`
}

/** For one site, and for several. */
const silenceWords: Partial<Record<SiteState, [string, string]>> = {
  fails: ['cannot be reached', 'cannot be reached'],
  pending: ['has no certificate yet', 'have no certificates yet'],
  asleep: ['sleeps, and was not asked', 'sleep, and were not asked'],
  stopped: ['is stopped', 'are stopped'],
  maintenance: ['shows the maintenance page', 'show the maintenance page'],
  unchecked: ['was not checked', 'were not checked'],
}

export function describeFaultOrigin(origin: FaultOrigin): string {
  return {
    earlier: 'This fault was there before the deployment.',
    outside: 'This fault does not come from the deployed version.',
    unknown: 'It is not known whether this fault was there before.',
  }[origin]
}

export function encodeProof(proof: Proof, data?: string): ProofJson {
  return { Text: describeProof(proof, data), Sites: proof.count, Answering: proof.answering }
}

/** The fields `Proof` and `Sites` of an object, to be spread into it. */
export function proofFields({
  proof,
  findings,
}: {
  proof?: Proof | undefined
  findings?: Findings | undefined
}): Pick<StackVerdictJson, 'Proof' | 'Sites'> {
  const newest = proof ?? findings
  return { ...(proof && { Proof: encodeProof(proof) }), ...(newest && !newest.isUnasked && { Sites: sitesOf(newest) }) }
}

export function encodeStackVerdict(verdict: StackVerdict): StackVerdictJson {
  const failure = verdict.outcome === 'failed' ? verdict.failure : undefined
  return { Outcome: verdict.outcome, Message: verdict.message, ...failureField(failure), ...proofFields(verdict) }
}
