import type { HostLoss } from '#model/monitoring/host-loss.js'
import { isGlobal } from '#manager/orchestrator/slots.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Observation } from './outage.js'
import type { SeededStack } from './stacks.js'

/** Stateless tasks are replaced before their node is down, and a lost follower costs no election. */
const earlierMaxSeconds = 30

/** The differences between what was said of a stack, and what has happened to it. */
export function compare(
  loss: HostLoss,
  name: string,
  stacks: readonly SeededStack[],
  seen: ReadonlyMap<string, Observation>,
  /** The service whose deployment a failover has repeated. */
  repeatedName?: string,
): string[] {
  const ofStack = (stack: string): Observation[] =>
    [...seen.values()].filter(
      ({ service, replicasBefore }) => service.spec.labels[stackLabel] === stack && replicasBefore > 0,
    )
  const own = ofStack(name)
  const needed: Observation[] = []
  const needOf = (stack: string): string | undefined => stacks.find((one) => one.name === stack)?.needs
  for (let other = needOf(name); other !== undefined; other = needOf(other)) needed.push(...ofStack(other))
  const all = [...own, ...needed]
  const wrong: string[] = []
  const isUncertain = loss.Causes.some(({ IsUncertain }) => IsUncertain)

  for (const { service, isDown, backAfterMs, replicas, replicasBefore } of own) {
    const { name: serviceName } = service.spec
    const cause = loss.Causes.find(({ Service }) => Service === serviceName)
    if (isDown && !cause) wrong.push(`${serviceName} stays down`)
    if (!isDown && cause && cause.Kind !== 'needs' && !cause.IsUncertain) wrong.push(`${serviceName} runs`)
    if (cause || isDown) continue
    const isForetold = loss.Interrupted.includes(serviceName)
    if (backAfterMs !== undefined && !isForetold) wrong.push(`${serviceName} was interrupted`)
    if (backAfterMs === undefined && isForetold && needed.length === 0) wrong.push(`${serviceName} was not interrupted`)
    const isReduced = replicas < replicasBefore && (!isGlobal(service) || loss.LacksQuorum === true)
    // A deployment also fills the slots that a restart policy leaves empty.
    if (!isReduced && serviceName === repeatedName) continue
    if (isReduced !== loss.Reduced.includes(serviceName))
      wrong.push(`${serviceName} has ${replicas} of ${replicasBefore} replicas`)
  }

  const outcome = all.some(({ isDown }) => isDown)
    ? 'down'
    : all.some(({ backAfterMs }) => backAfterMs)
      ? 'back'
      : 'runs'
  const isOpen = isUncertain && loss.Causes.every(({ IsUncertain }) => IsUncertain)
  if (outcome !== loss.Outcome && !isOpen) wrong.push(`it is ${outcome}`)
  if (isUncertain) return wrong

  const backSeconds = Math.max(0, ...all.map(({ backAfterMs = 0, isDown }) => (isDown ? 0 : backAfterMs / 1000)))
  const { BackSeconds = 0, LossSeconds } = loss
  if (backSeconds > BackSeconds || backSeconds < BackSeconds * 0.9 - earlierMaxSeconds)
    wrong.push(`it was back after ${backSeconds} s`)
  const losses = all.flatMap(({ lostMs }) => lostMs ?? [])
  const lostSeconds = Math.max(0, ...losses) / 1000
  if (loss.LeftData.length === 0 && lostSeconds > (LossSeconds ?? 0))
    wrong.push(`it has lost the writes of ${lostSeconds} s`)
  if (LossSeconds !== undefined && outcome !== 'down' && losses.length === 0) wrong.push('no copy has taken over')
  return wrong
}
