import { anySignal } from '#base/abort.js'
import { kindOf } from '#base/errors.js'
import { probeRepeatedly } from '#base/repeated-probe.js'
import type { ProbeHost } from '#model/hosts/unreachable-host.js'
import type { Node } from '#model/node.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { portsOf } from './silent-hosts.js'

export interface PrimaryQuestionDeps extends AskDeps {
  probeHost?: ProbeHost | undefined
}

/** A host without any sign of life gets 0.8 s, because its clients wait for the failover. */
const probesOfSilentHost = 4
/** A host gets 10 s from each sign of life. Its node may be busy, may be looking for a new leader, or may be restarting. */
const probesOfLivingHost = 50
/** After 30 s, programs such as Sentinel have ended a false claim, so the primary has probably failed unseen. */
const probesMax = 150
/** A node's reports wait so long for the answer. */
const quickAnswerMs = 100

/** Whether the task still passes its check, as its node says now. Undefined if the node gives no answer. */
export async function askWhetherPrimary(
  deps: PrimaryQuestionDeps,
  node: Node,
  taskId: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  try {
    return (await ask(deps, node.id, questions.trafficCheck, { taskId }, signal))?.passes ?? true
  } catch (thrown) {
    return kindOf(thrown) === 'notFound' ? false : undefined
  }
}

/** Whether the primary says at once that it no longer passes, as in a switchover. The loop of primaries waits longer. */
export async function hasSteppedDown(deps: AskDeps, node: Node, taskId: string): Promise<boolean> {
  const late = new AbortController()
  const timer = deps.clock.setTimer(quickAnswerMs, () => late.abort())
  const passes = await askWhetherPrimary(deps, node, taskId, late.signal)
  timer.cancel()
  return passes === false
}

/** Whether the primary is reachable and still passes. A node that does not answer in time has lost the role. */
export async function confirmPrimary(
  deps: PrimaryQuestionDeps,
  node: Node,
  taskId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const ended = new AbortController()
  using until = anySignal(signal, ended.signal)
  const known = { aliveAt: -Infinity, isAsked: false, passes: undefined as boolean | undefined }
  const noteLife = (sign: Promise<boolean> | undefined, sent: number): void =>
    void sign?.then(
      (isAlive) => isAlive && (known.aliveAt = Math.max(known.aliveAt, sent)),
      () => undefined,
    )
  const probe = async (one: AbortSignal, sent: number): Promise<boolean> => {
    if (sent - known.aliveAt >= probesOfLivingHost / 2) {
      noteLife(
        ask(deps, node.id, questions.clock, undefined, one).then(() => true),
        sent,
      )
      noteLife(deps.probeHost?.(portsOf(node), one), sent)
    }
    if (known.isAsked) return false
    known.isAsked = true
    known.passes = await askWhetherPrimary(deps, node, taskId, until)
    known.isAsked = known.passes !== undefined
    return known.isAsked
  }
  const goesOn = (sent: number): boolean =>
    sent < Math.min(Math.max(probesOfSilentHost, known.aliveAt + probesOfLivingHost), probesMax)
  try {
    await probeRepeatedly(probe, goesOn, deps.clock, signal)
    return known.passes === true
  } finally {
    ended.abort()
  }
}
