/*
 * A primary that is cut off from the managers takes writes until its fence closes, and gets no more steps. If its standby
 * node still reaches it, that node passes the steps of a last round on. This changes nothing about who may write: the round
 * is like any other, and the leader promotes by the leases alone.
 */
import { delay, TimeLimit } from '#base/clock.js'
import { conflict, invalid, StatusError, unavailable } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import type { StandbyReport, StandbyStep } from '#model/data/volume-standby-steps.js'
import { standbyReport, standbyStep } from '#model/questions/data-shapes.js'
import { shape, text } from '#model/schema/json-check.js'
import type { PeerCall } from '#wire/peer/peers.js'
import { lastMomentService, type StandbyDeps } from './standby-deps.js'
import type { StandbySource } from './standby-source.js'

type PassedStep = Extract<StandbyStep, { step: 'capture' | 'release' }>

const stopPollMs = 100
const releaseTimeoutMs = 2_000
const reportBytesMax = 4 * 1024 * 1024

const stepName = shape<{ step?: string }>({ step: text })

/** The primary's side. A request is a step, or else one for `momentService`. */
export class LastMoments {
  constructor(
    private readonly deps: StandbyDeps,
    private readonly source: StandbySource,
    private readonly runStep: (step: StandbyStep) => Promise<StandbyReport>,
  ) {}

  /** No manager can say whether the caller is still a member. So it gets only the volumes of which it has just got a copy. */
  async serve(call: PeerCall): Promise<void> {
    if (!this.deps.isCutOff()) throw conflict('the primary has a manager, so the leader makes its copies')
    if (stepName(call.request, 'request').step === undefined) return this.source.serve(call)
    const step = standbyStep(call.request, 'request')
    if (step.step !== 'capture' && step.step !== 'release') throw invalid(`a standby cannot ask for ${step.step}`)
    const volumes = this.source.listCapturedFor(step.standbyId, call.nodeId)
    if (!volumes) throw new StatusError('forbidden', 'no copy was made for this node')
    const report =
      step.step === 'release'
        ? await this.source.release(step.standbyId, step.roundId).then(() => ({ isDone: true }))
        : await this.capture(step, volumes, call)
    call
      .accept()
      .on('error', () => undefined)
      .end(JSON.stringify(report))
      .resume()
  }

  private async capture(
    { standbyId, roundId, volumes: asked, stamps = [] }: PassedStep & { step: 'capture' },
    volumes: readonly string[],
    { nodeId: targetId, signal }: PeerCall,
  ): Promise<StandbyReport> {
    const { clock, log } = this.deps
    if (asked.join() !== volumes.join()) throw new StatusError('forbidden', 'the last copy was of other volumes')
    const askedAtMs = clock.monotonicMs()
    while (volumes.some((name) => this.deps.runningUsers(name).length > 0)) await delay(clock, stopPollMs, signal)
    const waitedMs = clock.monotonicMs() - askedAtMs
    log.info('handing a last copy over, because this node is cut off and its writers have stopped', { volumes })
    for (;;) {
      signal.throwIfAborted()
      const report = await this.runStep({ step: 'capture', standbyId, roundId, volumes: asked, targetId, stamps })
      if (report.isDone) return { ...report, afterMs: waitedMs + (report.afterMs ?? 0) }
    }
  }
}

/** The standby's side: has the primary capture a moment, and releases that after `receive`. */
export async function withLastMoment(
  { peers, clock }: StandbyDeps,
  { standbyId, roundId, primaryId, volumes }: StandbyStep & { step: 'takeLast' },
  { stamps = [] }: Pick<StandbyReport, 'stamps'>,
  receive: (captured: StandbyReport) => Promise<void>,
  signal: AbortSignal,
): Promise<StandbyReport> {
  const passOn = async (request: PassedStep, until: AbortSignal): Promise<StandbyReport> => {
    const stream = await peers.open({ nodeId: primaryId, service: lastMomentService, request, isCutOff: true }, until)
    const json = await readAtMost(stream.end(), reportBytesMax, () => invalid('the answer of the primary is too long'))
    return standbyReport(JSON.parse(json.toString('utf8')), 'answer')
  }
  const release = async (): Promise<void> => {
    using limit = new TimeLimit(clock, releaseTimeoutMs, () => unavailable('the primary does not answer'))
    await passOn({ step: 'release', standbyId, roundId }, limit.signal)
  }
  const captured = await passOn({ step: 'capture', standbyId, roundId, volumes, targetId: '', stamps }, signal)
  try {
    await receive(captured)
    return captured
  } finally {
    // The promotion must not wait for this. If it is lost, the primary's own limit does its work.
    release().catch(() => undefined)
  }
}
