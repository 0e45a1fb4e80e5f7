import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { isValidAt } from '#pki/certificate-grace.js'
import { verifyTimelessly } from '#pki/node-certificate.js'
import { createReturnProof } from '#pki/return-proof.js'
import { certainlyOverMs } from '#pki/root-ca.js'
import { unverifiedConnection } from '#wire/grpc/grpc-client.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import { returnRefusals, returnService, type ReturnResponse } from '#wire/services/return-service.js'
import { clientOf } from '#wire/transport.js'
import type { Obstacle } from './lockout.js'

/** A manager may have to wait 10 s for an external CA. */
const answerTimeoutMs = 15_000
const detailLengthMax = 400

export interface ReturnOptions {
  identity: TlsIdentity
  /** host:port, tried in order. */
  managers: readonly string[]
  hasConsent: boolean
  clock: Clock
  log: Logger
  signal: AbortSignal
}

export type ReturnOutcome = Obstacle | { kind: 'issued'; certPem: string; isFromLeader: boolean }

/** Among managers without a leader, the first of these answers counts. One that knows of a removal knows the most. */
const precedence: readonly ReturnOutcome['kind'][] = [
  'removed',
  'replaced',
  'issued',
  'failed',
  'late',
  'valid',
  'no-leader',
]

/**
 * Asks the managers for an interim certificate. Their own may have expired too, so TLS verifies nobody. Instead, the
 * certificate must lead to a root that this node trusts already, and a refusal has no effect but a message.
 */
export async function askToReturn(options: ReturnOptions): Promise<ReturnOutcome> {
  const { identity, managers, hasConsent, clock, log, signal } = options
  // Hosts that boot without the date would agree on it, and swap good certificates for ones that have long expired.
  if (clock.nowMs() < certainlyOverMs) return { kind: 'valid', isFromLeader: false }
  const request = { certificatePem: identity.certPem, csrPem: await createReturnProof(identity.keyPem, hasConsent) }
  const ask = async (address: string): Promise<ReturnOutcome> => {
    using connection = unverifiedConnection(address, clock)
    const answer = await clientOf(returnService, connection).ask(request, { signal, timeoutMs: answerTimeoutMs })
    return outcomeOf(answer, identity, clock.nowMs())
  }
  const outcomes: ReturnOutcome[] = []
  for (const address of managers) {
    const outcome = await ask(address).catch((err: unknown): Obstacle => {
      signal.throwIfAborted()
      log.debug(`no answer from manager ${address} to the request to return`, { err })
      return { kind: 'unanswered', isFromLeader: false }
    })
    // The address of a former manager may belong to another swarm by now, whose leader does not know this node.
    if (outcome.isFromLeader && outcome.kind !== 'removed') return outcome
    outcomes.push(outcome)
  }
  const [first] = precedence.flatMap((wanted) => outcomes.filter(({ kind }) => kind === wanted))
  return first ?? { kind: 'unanswered', isFromLeader: false }
}

/** Throws for an answer that no manager of this swarm gives. */
function outcomeOf(answer: ReturnResponse, own: TlsIdentity, nowMs: number): ReturnOutcome {
  const { state, isFromLeader, certificatePem, message } = answer
  if (state !== 'issued') {
    if (!returnRefusals.includes(state)) throw new Error('the answer is of an unknown kind')
    return { kind: state, isFromLeader, detail: withoutQuotes(message) }
  }
  const issued = verifyTimelessly(certificatePem, own.keyPem, own.rootsPem)
  if (issued.nodeId !== own.nodeId || issued.clusterId !== own.clusterId)
    throw new Error(`the answer is a certificate of node ${issued.nodeId}`)
  return isValidAt(issued, nowMs)
    ? { kind: 'issued', certPem: certificatePem, isFromLeader }
    : { kind: 'valid', isFromLeader }
}

/** Anybody may have written the text, so it must neither steer a terminal nor look like a command that skep advises. */
function withoutQuotes(text: string): string {
  return text.slice(0, detailLengthMax).replaceAll(/[^ -~]|["'`]/g, '')
}
