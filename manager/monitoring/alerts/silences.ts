import { isInFuture } from '#base/clock-watch.js'
import { conflict, invalid, notFound } from '#base/errors.js'
import { wholeSwarm, type AlertSilence } from '#model/monitoring/alert.js'
import { nodeName } from '#model/node.js'
import type { Problem } from '#model/monitoring/problem.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { stackLabel } from '#model/stacks/stack.js'
import { resolve } from '../../store/resolve.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

const silencesMax = 200
const silenceDaysMax = 30

/** A node's silence covers all that the node causes, and a stack's silence covers its services. */
export function isSilenced(
  tx: ReadTx,
  { id = '', code, subject, nodeId }: Pick<Problem, 'code' | 'subject' | 'nodeId'> & { id?: string },
  nowMs: number,
): boolean {
  const node = tx.get('node', subject.kind === 'node' ? subject.id : nodeId)
  const stack = subject.kind === 'service' ? tx.get('service', subject.id)?.spec.labels[stackLabel] : undefined
  const targets = [wholeSwarm, code, `${subject.kind}/${subject.name}`]
  if (node) targets.push(`node/${nodeName(node)}`)
  // Its subject is the service, and its id ends with the route.
  if (code === 'route-failing') targets.push(id.replace(`${code}/${subject.id}`, 'route'))
  if (stack !== undefined) targets.push(`stack/${stack}`)
  return targets.some((target) => isInForce(tx.get('alertSilence', target), nowMs))
}

/** A silence that was set while the clock was ahead would last until that time. */
export function isInForce(silence: AlertSilence | undefined, nowMs: number): boolean {
  return silence !== undefined && silence.untilMs > nowMs && !isInFuture(silence.meta.updatedAtMs, nowMs)
}

/** Begins or replaces the target's silence. A duration of 0 ends it. */
export function setSilence(tx: WriteTx, target: string, durationMs: number, nowMs: number): void {
  if (!(durationMs >= 0 && durationMs <= silenceDaysMax * 86_400_000))
    throw invalid(`invalid duration: a silence may last up to ${silenceDaysMax} days (${silenceDaysMax * 24}h)`)
  // The subject of an existing silence may be gone.
  const id = tx.get('alertSilence', target) ? target : resolveTarget(tx, target)
  const old = tx.get('alertSilence', id)
  if (durationMs === 0) {
    if (!old) throw notFound(`${id} has no silence: "skep alert ls" shows the silences`)
    return tx.remove('alertSilence', id)
  }
  const untilMs = nowMs + durationMs
  if (old) return tx.update('alertSilence', { ...old, untilMs })
  for (const other of tx.list('alertSilence')) if (!isInForce(other, nowMs)) tx.remove('alertSilence', other.id)
  if (tx.count('alertSilence') >= silencesMax)
    throw conflict(`a swarm may have ${silencesMax} silences: silence a stack, a code or the whole swarm instead`)
  tx.create('alertSilence', { id, untilMs })
}

function resolveTarget(tx: ReadTx, target: string): string {
  if (target === wholeSwarm || Object.hasOwn(problemCodes, target)) return target
  const [, kind, name = ''] = /^(node|service|stack|volume|route|alert)\/([!-~]{1,300})$/.exec(target) ?? []
  if (kind === undefined)
    throw invalid(
      `cannot silence ${JSON.stringify(target.slice(0, 100))}: give node/NAME, service/NAME, stack/NAME, volume/NAME, route/NAME, alert/NAME, or the code of a problem`,
    )
  if (kind === 'node') return `node/${nodeName(resolve(tx, 'node', name))}`
  if (kind === 'service') return `service/${resolve(tx, 'service', name).spec.name}`
  if (kind === 'stack' && !tx.list('service').some(({ spec }) => spec.labels[stackLabel] === name))
    throw notFound(`stack ${name} not found`)
  return target
}
