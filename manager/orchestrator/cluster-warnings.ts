import { listSome } from '#base/list-some.js'
import { proceedRemedy } from '#model/hosts/node-members.js'
import { foreseeHostnames } from '#model/networks/task-hostnames.js'
import { Availability, NodeState } from '#model/node.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { maySleep } from '#model/services/sleep.js'
import { findWait } from './stop-waits.js'
import { formerSizeOf, majorityOf, sizeOf } from './rules/cluster-size.js'
import { membersOf } from './rules/members.js'
import { matchesPlacement } from './rules/placement.js'
import { budgetOf, hasVolumeEach, type Budget } from './rules/stop-budget.js'
import { outdatedMembersOf } from './update/turns.js'
import { wantedStopsOf } from './wanted-stops.js'
import type { ReadTx } from '../store/store.js'

/**
 * The warnings about clusters for one change of services. A flaw of a cluster is named once, with the change that causes it.
 * `after` has all writes of the change.
 */
export class ClusterWarnings {
  private readonly checked = new Set<string>()

  constructor(
    private readonly before: ReadTx,
    private readonly after: ReadTx,
  ) {}

  /** For a service that the change has written or removed. */
  of(service: Service): string[] {
    const present = this.after.get('service', service.id)
    const key = clusterOf(service.spec)?.key
    if (key === undefined) return present ? warnOfSecondStop(this.after, present) : []
    return [...this.findNewFlaws(key), ...(present ? warnOfWait(this.after, present) : [])]
  }

  private findNewFlaws(key: string): string[] {
    if (this.checked.has(key)) return []
    this.checked.add(key)
    const known = flawsOf(this.before, key)
    const shrinking = explainShrinking(this.before, this.after, key)
    const flaws = flawsOf(this.after, key, shrinking !== undefined).filter((flaw) => !known.includes(flaw))
    return shrinking === undefined ? flaws : [shrinking, ...flaws]
  }
}

function warnOfWait(tx: ReadTx, service: Service): string[] {
  const stops = wantedStopsOf(tx, service).filter(({ cause }) => cause === 'update' || cause === 'scaling')
  const wait = findWait(tx, service, stops)
  if (!wait) return []
  return [`${wait.message} ${proceedRemedy(service.spec.name)}`]
}

/** Replicas with a volume each often form a quorum, but only a declaration makes their update wait. */
function warnOfSecondStop(tx: ReadTx, service: Service): string[] {
  const { spec } = service
  if (!hasVolumeEach(spec) || outdatedMembersOf(tx, service).length === 0) return []
  const away = membersOf(tx, service).flatMap(({ state, task, name }) => (state === 'away' && task ? name : []))
  if (away.length === 0) return []
  return [
    `${listSome(away)} ${away.length === 1 ? 'is' : 'are'} away, and the update stops more replicas of ${spec.name}. If they form a quorum, that may end it. With --cluster true, or "x-cluster: true" in a stack file, the update waits`,
  ]
}

function flawsOf(tx: ReadTx, key: string, isShrinking = false): string[] {
  const [service] = tx.servicesInCluster(key)
  const budget = service && budgetOf(tx, service)
  if (!budget) return []
  const size = budget.services.reduce((sum, one) => sum + sizeOf(tx, one), 0)
  const flaws = [
    explainDisagreement(budget),
    isShrinking ? undefined : explainLostMajority(budget, size),
    ...explainFewHosts(tx, budget, size),
    explainSleep(budget, size),
    ...budget.services.map((one) => explainSharedHostname(tx, one)),
  ]
  return flaws.flatMap((flaw) => flaw ?? [])
}

/** skep stops the members, but nothing tells their software, which goes on counting them. */
function explainShrinking(before: ReadTx, after: ReadTx, key: string): string | undefined {
  const [service] = after.servicesInCluster(key)
  const budget = service && budgetOf(after, service)
  if (!budget) return undefined
  const size = budget.services.reduce((sum, one) => sum + sizeOf(after, one), 0)
  const sizes = before.servicesInCluster(key).map((old) => {
    const next = budget.services.find(({ id }) => id === old.id)
    return { name: old.spec.name, was: sizeOf(before, old), full: formerSizeOf(before, old).size, next }
  })
  const full = sizes.reduce((sum, one) => sum + one.full, 0)
  const isResized = size !== sizes.reduce((sum, one) => sum + one.was, 0)
  if (!isResized || size === 0 || size >= full || size - budget.maxAway >= majorityOf(full)) return undefined
  const effect =
    size < majorityOf(full)
      ? 'which is no majority. Its writes will hang or fail'
      : 'so it has no majority in an update, drain or reboot. Its writes will pause then'
  const replicas = sizes.flatMap((one) =>
    one.next && sizeOf(after, one.next) < one.full ? `${one.name}=${one.full}` : [],
  )
  const remedy = sizes.every(({ next }) => next)
    ? `To keep all members, run "skep service scale ${replicas.join(' ')}"`
    : 'To keep all members, deploy their services again'
  return `cluster ${budget.name} is left with ${size} of its ${full} members, ${effect}, unless its software is set up for ${size}. ${remedy}`
}

/** Members find each other by their host names, and often take their identity from them. */
function explainSharedHostname(tx: ReadTx, service: Service): string | undefined {
  const { spec } = service
  const [name, ...others] = foreseeHostnames(spec)
  if (name === undefined || name.includes('{{') || sizeOf(tx, service) < 2) return undefined
  if (others.some((other) => other !== name)) return undefined
  const template = spec.mode.kind === 'global' ? '{{.Node.Hostname}}' : '{{.Task.Slot}}'
  return `all members of ${spec.name} have the host name ${name}, so they cannot tell each other apart. Give them the host name ${name}-${template}`
}

function explainDisagreement({ name, maxAway, services }: Budget): string | undefined {
  const wanted = services.map(({ spec }) => ({ service: spec.name, count: clusterOf(spec)?.maxAway }))
  if (wanted.every(({ count }) => count === maxAway)) return undefined
  const list = listSome(wanted.map(({ service, count }) => `${count} in ${service}`))
  return `the services of cluster ${name} disagree on max-away (${list}), so ${maxAway} counts. Give all of them the same number`
}

function explainLostMajority({ name, maxAway }: Budget, size: number): string | undefined {
  if (size === 2) return `cluster ${name} has 2 members, so it has no majority while one is away. Run 3`
  const safeMax = Math.floor((size - 1) / 2)
  if (size < 2 || maxAway <= safeMax) return undefined
  return `cluster ${name} has ${size} members, so it has no majority while ${Math.min(maxAway, size)} are away. Set max-away to ${safeMax}`
}

function explainFewHosts(tx: ReadTx, { name, maxAway, services }: Budget, size: number): string[] {
  const usable = tx
    .list('node')
    .filter(({ spec, status }) => spec.availability === Availability.active && status.state !== NodeState.down)
  const hosts = new Set<string>()
  let unplaced = 0
  for (const service of services) {
    const { placement } = service.spec.task
    const own = usable.filter((node) => matchesPlacement(placement, node))
    for (const { id } of own) hosts.add(id)
    const room = own.length === 0 ? 0 : own.length * (placement?.maxReplicas || Infinity)
    unplaced += Math.max(0, sizeOf(tx, service) - room)
  }
  if (unplaced >= maxAway)
    return [
      `no host can take ${unplaced} of the ${size} members of cluster ${name}, so its updates and drains would wait for ever. Add hosts, or check its placement`,
    ]
  if (size <= hosts.size) return []
  const count = hosts.size === 1 ? '1 host' : `${hosts.size} hosts`
  return [`cluster ${name} has ${size} members and only ${count}, so one failure can take several members. Add hosts`]
}

function explainSleep({ name, maxAway, services }: Budget, size: number): string | undefined {
  if (size <= maxAway || !services.some(({ spec }) => maySleep(spec))) return undefined
  return `cluster ${name} cannot scale to zero, because only ${maxAway} of its ${size} members may be away. Raise the minimum of its autoscaling`
}
