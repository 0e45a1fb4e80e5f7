import { lockoutText } from '#agent/identity/lockout.js'
import type { ReadmitOptions } from '#api/swarm/backend.js'
import { delay, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Manager } from '#manager/manager.js'
import { resolve } from '#manager/store/resolve.js'
import type { ReadmitResult } from '#model/hosts/readmission.js'
import { nodeName } from '#model/node.js'
import { isPastGrace } from '#pki/certificate-grace.js'
import type { SwarmMembership } from './swarm-membership.js'

/** The other managers ask again within seconds, and then have to hold an election. */
const leaderTimeoutMs = 60_000
const checkPeriodMs = 100

type Member = Pick<SwarmMembership, 'identity' | 'wayBack'>

/** Lets nodes return whose grace is over. If the managers are among them, it first helps those to elect a leader. */
export async function readmitNodes(
  member: Member,
  manager: Manager,
  { refs, actor, signal }: ReadmitOptions,
  clock: Clock,
): Promise<ReadmitResult> {
  const view = manager.store.view()
  const namedIds = refs && new Set<string>(refs.map((ref) => resolve(view, 'node', ref).id))
  const covers = (nodeId: string): boolean => namedIds?.has(nodeId) ?? true
  const hadLeader = manager.hasLeader
  await regainLeader(member, manager, covers, clock, signal)
  const { control } = manager
  const [{ spec }, nodes] = await Promise.all([control.getCluster(), control.listNodes()])
  const result: ReadmitResult = { Readmitted: [], NotNeeded: [] }
  for (const node of nodes.filter(({ id }) => covers(id))) {
    const isLate = isPastGrace(node, spec, clock.nowMs())
    if (isLate) await control.readmitNode(node.id, actor)
    // A manager that has just returned may have renewed its certificate already.
    const hasReturned = !hadLeader && isPastGrace(view.get('node', node.id) ?? node, spec, clock.nowMs())
    if (isLate || hasReturned) result.Readmitted.push(nodeName(node))
    else if (namedIds) result.NotNeeded.push(nodeName(node))
  }
  return { Readmitted: result.Readmitted.sort(), NotNeeded: result.NotNeeded.sort() }
}

/** This manager returns first. If the others elected a leader before that, it could not tell the leader of the consent. */
async function regainLeader(
  { identity, wayBack }: Member,
  manager: Manager,
  covers: (nodeId: string) => boolean,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const untilMs = clock.monotonicMs() + leaderTimeoutMs
  const isOver = (): boolean => clock.monotonicMs() >= untilMs
  using _own = covers(identity.nodeId) && !identity.isValid ? wayBack.consent() : undefined
  for (let { lockout } = wayBack; lockout; { lockout } = wayBack) {
    const { kind, isFromLeader } = wayBack.obstacle
    const helpsToWait = !lockout.needsAdmin || (kind === 'late' && !isFromLeader && covers(identity.nodeId))
    if (!helpsToWait || isOver()) throw unavailable(lockoutText(lockout))
    await delay(clock, checkPeriodMs, signal)
  }
  using _others = manager.returns.consent(covers)
  while (!manager.hasLeader) {
    if (isOver())
      throw unavailable(
        'the managers have elected no leader: start more than half of them, unlock them if they are locked, and run "skep swarm ca --readmit all"',
      )
    await delay(clock, checkPeriodMs, signal)
  }
}
