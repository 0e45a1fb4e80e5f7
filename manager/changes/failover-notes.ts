/* What a plan says about a stack's failover: what it covers, what it costs, and what is missing. */
import { shortDuration } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import { asksForAutoPromotion } from '#model/data/auto-promotion.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { copyEveryMsOf, CopyLabel, mountsWithCopies } from '#model/data/copy-labels.js'
import { showSlot } from '#model/data/default-volumes.js'
import {
  behindMaxMs,
  failoverEveryMs,
  failoverManagersMin,
  failoverOf,
  followsCopies,
  isOptedOut,
  listFailoverMounts,
} from '#model/data/failover.js'
import { localVolumeMounts, volumeUserOf } from '#model/data/local-volumes.js'
import { isSystemPath, keepsData } from '#model/data/task-data.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { stopOnDisconnectMs } from '#model/services/stop-on-disconnect.js'
import { failoverLease } from '#model/services/task-lease.js'
import { countManagers, describeFewManagers, wantsAutomaticFailover } from '../data/rules/failover-policy.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { membersOf } from '../stacks/rules/members.js'
import type { ReadTx } from '../store/store.js'

const duration = (ms: number): string => shortDuration(ms * 1e6)
const nameOf = ({ source }: { source: string }): string => showSlot(source)
const listNames = (names: readonly string[]): string => listSome([...new Set(names)].sort())
const listServices = (services: readonly Service[]): string => listNames(services.map(({ spec }) => spec.name))

const ifChanged = (known: readonly string[], notes: string[]): string[] =>
  String(known) === String(notes) ? [] : notes

/** The price is stated when it changes, and what is missing in each plan. */
export function describeFailover(before: ReadTx, after: ReadTx, stack: string | undefined): string[] {
  if (stack === undefined) return []
  const [old = [], services = []] = [before, after].map((tx) =>
    membersOf(tx, stack, 'service').filter(({ spec }) => failoverOf(spec) !== undefined),
  )
  if (services.length === 0) {
    return [
      ...(old.length > 0
        ? [`x-failover is off, so ${stack} fails over by itself only where its labels ask for that.`]
        : []),
      ...ifChanged(describeLabelPrice(before, stack), describeLabelPrice(after, stack)),
      ...ifChanged(describeLabelGap(before, stack), describeLabelGap(after, stack)),
      ...(listLabelled(after, stack).length > 0 ? describeFewManagers(after, `${CopyLabel.promote}=auto`) : []),
    ]
  }
  return [
    ...ifChanged(describePrice(before, stack, old), describePrice(after, stack, services)),
    ...describeMissing(after, services),
    ...services.flatMap((service) => describeUncovered(after, service)),
  ]
}

function listLabelled(tx: ReadTx, stack: string): Service[] {
  return membersOf(tx, stack, 'service').filter(
    ({ spec: { task } }) => asksForAutoPromotion(task) && mountsWithCopies(task).length > 0,
  )
}

function describeLabelPrice(tx: ReadTx, stack: string): string[] {
  return listLabelled(tx, stack).flatMap((service) => {
    const mounts = mountsWithCopies(service.spec.task)
    const everyMs = Math.min(...mounts.flatMap(({ volume }) => copyEveryMsOf(volume?.labels) ?? []))
    const promoted = mounts.map(nameOf)[0] ?? ''
    return describePolicy(tx, { subject: `service ${service.spec.name}`, promoted, everyMs, fenced: [service] })
  })
}

/** `promoted` is the argument of `skep volume promote`. */
function describePolicy(
  tx: ReadTx,
  { subject, promoted, everyMs, fenced }: { subject: string; promoted: string; everyMs: number; fenced: Service[] },
): string[] {
  if (fenced.length === 0) return []
  const fenceMs = Math.min(...fenced.map(({ spec }) => stopOnDisconnectMs(spec.task) ?? failoverLease.durationMs))
  const when = countManagers(tx) < failoverManagersMin ? 'With three managers, the' : 'The'
  return [
    `${when} ${subject} fails over by itself, unless its copy is more than ${duration(behindMaxMs(everyMs))} and three periods behind. Then it waits for "skep volume promote ${promoted}".`,
    `${when} ${subject} stops without a quorum: a node that reaches no majority of the managers for ${duration(fenceMs)} stops ${listServices(fenced)}.`,
  ]
}

/** Labels for one service's failover do not bring the stack back. */
function describeLabelGap(tx: ReadTx, stack: string): string[] {
  const members = membersOf(tx, stack, 'service')
  const labelled = listLabelled(tx, stack)
  const waiting = members.filter(
    ({ spec }) =>
      !asksForAutoPromotion(spec.task) &&
      followsCopies(spec) &&
      keepsData(spec) &&
      localVolumeMounts(spec.task).length > 0,
  )
  if (labelled.length === 0 || waiting.length === 0) return []
  return [
    `The labels let ${listServices(labelled)} fail over, but ${listServices(waiting)} would wait for a lost host. "x-failover: true" covers the whole stack.`,
  ]
}

function describePrice(tx: ReadTx, stack: string, services: readonly Service[]): string[] {
  if (services.length === 0) return []
  const users = services.filter(({ spec }) => listFailoverMounts(spec).length > 0)
  const mounts = users.flatMap(({ spec }) => listFailoverMounts(spec))
  const clusters = services.filter(({ spec }) => clusterOf(spec))
  const ofClusters =
    clusters.length > 0 ? [`x-failover leaves out ${listServices(clusters)}: a cluster has its own failover.`] : []
  if (mounts.length === 0) return [`x-failover has found no volume of ${stack} to copy.`, ...ofClusters]
  const labelled = mounts.flatMap(({ volume }) =>
    volume?.labels[CopyLabel.every] ? (copyEveryMsOf(volume.labels) ?? []) : [],
  )
  const everyMs = labelled.length > 0 ? Math.min(...labelled) : failoverEveryMs
  const pace =
    labelled.length > 0
      ? `as the label ${CopyLabel.every} says`
      : 'or up to a minute apart if that slows the stack down'
  const command = `"skep volume promote ${stack}"`
  const fenced = users.filter((service) => wantsAutomaticFailover([{ service }]))
  const manual = users.filter((service) => !fenced.includes(service))
  return [
    `x-failover keeps a standby copy of ${listNames(mounts.map(nameOf))}, made every ${duration(everyMs)}, ${pace}. A failover loses the writes since the last copy.`,
    ...describePolicy(tx, { subject: 'stack', promoted: stack, everyMs, fenced }),
    ...(manual.length > 0
      ? [`The failover of ${listServices(manual)} is manual, and fences nothing. If a host is lost, run ${command}.`]
      : []),
    ...ofClusters,
  ]
}

function describeMissing(tx: ReadTx, services: readonly Service[]): string[] {
  if (!services.some(({ spec }) => listFailoverMounts(spec).length > 0)) return []
  const isAutomatic = services.some((service) => wantsAutomaticFailover([{ service }]))
  return [
    ...(tx.count('node') < 2 ? ['x-failover makes no standby copy until the swarm has a second node.'] : []),
    ...(isAutomatic ? describeFewManagers(tx, 'x-failover') : []),
  ]
}

function describeUncovered(tx: ReadTx, service: Service): string[] {
  const { spec } = service
  if (!followsCopies(spec) || !keepsData(spec)) return []
  const { name, task } = spec
  const mounts = task.container?.mounts ?? []
  const paths = mounts
    .flatMap((mount) => (mount.readOnly ? [] : (boundPathOfMount(mount) ?? [])))
    .filter((path) => !isSystemPath(path))
  const leftOut = localVolumeMounts(task).filter(isOptedOut).map(nameOf)
  const isCopied = listFailoverMounts(spec).length > 0
  const homes = new VolumeHomes(tx)
  const allowed = tx.list('node').filter((node) => homes.allows(volumeUserOf(service, 1), node.id))
  return [
    ...(paths.length > 0
      ? [
          `x-failover cannot copy ${listNames(paths)}, which ${name} writes on its host. Unless that is a network share, ${name} waits for a lost host. Keep such data in a named volume: "skep volume move" turns a directory into one.`,
        ]
      : []),
    ...(leftOut.length > 0
      ? [
          isCopied
            ? `x-failover copies ${listNames(leftOut)} all the same, because ${name} cannot fail over without it. For data that may go, use a tmpfs.`
            : `x-failover leaves out ${listNames(leftOut)}, so ${name} waits for a lost host.`,
        ]
      : []),
    ...(isCopied && allowed.length === 1 && tx.count('node') > 1
      ? [`x-failover cannot move ${name}, because its constraints allow only one node. Let them allow a second one.`]
      : []),
  ]
}
