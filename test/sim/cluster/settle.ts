import { messageOf } from '#base/errors.js'
import type { Control } from '#model/control.js'
import { volumePolicyLabel } from '#model/data/volume-policy.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import type { SimCluster } from './cluster.js'
import { nameOf } from './committed-state.js'
import { goodLuck } from './engine.js'
import { freeze } from './process.js'
import { withCopies } from './promotions.js'
import { awaitCompleteRuns } from './schedules.js'
import { settleSleeper } from './sleep.js'
import { isInZoneA, isInZoneOf } from './specs.js'
import { awaitEndOfMoves } from './task-moves.js'
import { unsettledReason, wrongRole } from './unsettled.js'
import { withImage, type Users } from './users.js'

const answersMs = 30_000

/**
 * Ends all trouble, and demands that everything comes to what the services' specs say. Then removes everything, and
 * nothing may remain. Each may take `settleMs`.
 */
export async function settle(cluster: SimCluster, users: Users, settleMs: number): Promise<void> {
  await endTroubles(cluster)
  // A late request would change what is put right next. Requests to a manager that was killed have no answer.
  await cluster.run(answersMs, () => users.waiting === 0)
  await settleRoles(cluster)
  const corrected = new Set<string>()
  await makeServicesRunnable(cluster, corrected)
  // Jobs with a schedule never come to rest, and each correction of a service with a canary would stop at it.
  for (const id of [...(await awaitCompleteRuns(cluster)), ...(await cluster.trials.end())])
    await ask(cluster, 'the removal of a service', async (control) => {
      if ((await control.listServices()).some((service) => service.id === id)) await control.removeService(id)
    })
  await cluster.elastic.awaitFollowing()
  await settleSleeper(cluster)
  const missing = users.lost(cluster.leader?.store.view().list('service') ?? [])
  if (missing.length > 0) cluster.violate(`acknowledged services are lost: ${missing.join(', ')}`)
  // A failure from the time of trouble may be reported only now, and end an update that was under way.
  const needsUser = (): boolean =>
    (cluster.leader?.store.view().list('service') ?? []).some(
      (service) =>
        waitsForVolumeInVain(cluster, service) ||
        (!corrected.has(service.id) && correctionOf(cluster, service) !== undefined),
    )
  // Looking at everything takes longer than most events, so it is done only once a second.
  let nextMs = 0
  const isOver = (): boolean => {
    if (cluster.clock.nowMs() < nextMs) return false
    nextMs = cluster.clock.nowMs() + 1_000
    return unsettledReason(cluster) === undefined || needsUser()
  }
  for (;;) {
    await cluster.until(
      'all services as their specs say',
      settleMs,
      isOver,
      () => `: ${String(unsettledReason(cluster))}`,
    )
    if (unsettledReason(cluster) === undefined) break
    await makeServicesRunnable(cluster, corrected)
  }
  await awaitEndOfMoves(cluster)
  cluster.log.add('everything runs as it should')
  await removeAll(cluster, settleMs)
}

/** Does what an operator would, so that everything can run. Adds the ids of the services that it changes. */
function makeServicesRunnable(cluster: SimCluster, corrected: Set<string>): Promise<void> {
  return ask(cluster, 'the wishes of the users can be met', async (control) => {
    for (const { name } of cluster.hosts.filter(({ gone }) => gone)) await removeNode(control, name)
    for (const { id, meta, spec } of await control.listNodes()) {
      const zone = isInZoneA(id) ? 'a' : 'b'
      if (spec.availability !== 'active' || spec.labels['zone'] !== zone)
        await control.updateNode(id, meta.version, { ...spec, availability: 'active', labels: { zone } })
    }
    for (const service of await control.listServices()) {
      const spec = corrected.has(service.id) ? undefined : correctionOf(cluster, service)
      if (!spec && waitsForVolumeInVain(cluster, service)) {
        const labels = { ...service.spec.labels, [volumePolicyLabel]: 'fresh' }
        await control.updateService(service.id, service.meta.version, { ...withCopies(service.spec, 1), labels }, false)
      }
      if (!spec) continue
      await control.updateService(service.id, service.meta.version, spec, false)
      corrected.add(service.id)
    }
  })
}

/** Whether a task waits for a node that is gone for good, or that has no room for it or fails its constraints. */
function waitsForVolumeInVain(cluster: SimCluster, { id, spec }: Service): boolean {
  if (spec.labels[volumePolicyLabel] === 'fresh') return false
  return (cluster.leader?.store.view().tasksByService(id) ?? []).some(({ status, desiredState }) => {
    const [, target] = /^waits for .* (?:to|on) (\S+): \S+ is down/.exec(status.err) ?? []
    if (cluster.hosts.some(({ name, lost }) => name === target && lost)) return desiredState <= TaskState.complete
    const [, holder, problem] = /\((\S+) holds its volume \S+ but (.*)/.exec(status.err) ?? []
    if (problem === undefined || desiredState > TaskState.complete) return false
    return (
      /^(was removed|cannot take it)/.test(problem) || cluster.hosts.some(({ name, lost }) => name === holder && lost)
    )
  })
}

function correctionOf(cluster: SimCluster, service: Service): ServiceSpec | undefined {
  const hosts = cluster.members.flatMap(({ name, lost }) => (lost ? [] : name))
  const lacksNode =
    cluster.hosts.some(({ lost, stranded }) => lost || stranded) ||
    !hosts.some((name) => isInZoneOf(service.spec, name))
  return feasible(service, lacksNode, hosts.length)
}

async function endTroubles(cluster: SimCluster): Promise<void> {
  const members = cluster.members.length
  const worker =
    cluster.rng.below(2) === 0 ? cluster.pick(cluster.members.filter(({ role }) => role === 'worker')) : undefined
  if (worker && members > 3) {
    worker.lost = true
    worker.kill(true)
  }
  cluster.log.add(`all trouble ends${worker?.lost ? `, but ${worker.name} is lost` : ''}`)
  cluster.wire.heal()
  cluster.wire.weather = { delayMs: 3, lossPercent: 0 }
  for (const host of cluster.hosts) {
    host.engine.luck = goodLuck
    host.skewMs = 0
    host.noteTrouble()
    if (host.process) freeze(cluster.clock, host.process, 0)
    if (!host.process && host.admitted && !host.gone && !host.lost) host.start()
  }
  await cluster.until(
    'a leader after all trouble',
    60_000,
    () => cluster.leader !== undefined && cluster.hosts.every(({ admitted }) => admitted),
  )
}

/** The first thing to come to rest are the managers, because other nodes look for them. */
async function settleRoles(cluster: SimCluster): Promise<void> {
  const reason = (): string | undefined => {
    const view = cluster.leader?.store.view()
    if (!view) return 'there is no leader'
    for (const host of cluster.members) host.abandonUnlessKnown(cluster.leader?.raft.members() ?? [])
    return wrongRole(cluster, view)
  }
  await cluster.until(
    'the managers that the users want',
    90_000,
    () => reason() === undefined,
    () => `: ${String(reason())}`,
  )
}

/** Repeats what an operator does until it succeeds, with the newest state each time. */
export async function ask(cluster: SimCluster, what: string, work: (control: Control) => Promise<void>): Promise<void> {
  let done = false
  let failure = ''
  const attempt = (): void => {
    const control = cluster.leader?.control
    const again = (thrown?: unknown): void => {
      failure = messageOf(thrown)
      cluster.clock.setTimer(1_000, attempt)
    }
    if (control) work(control).then(() => (done = true), again)
    else again()
  }
  attempt()
  await cluster.until(
    what,
    90_000,
    () => done,
    () => `: ${failure}`,
  )
}

async function removeNode(control: Control, name: string): Promise<void> {
  const node = (await control.listNodes()).find(({ id }) => id === name)
  if (!node) return
  // It left before its promotion was complete.
  if (node.spec.role === 'manager') await control.updateNode(name, node.meta.version, { ...node.spec, role: 'worker' })
  await control.removeNode(name, true)
}

/**
 * The spec that a sensible user gives a service that cannot run as it is: an image that works, and no more than there is
 * room for. Undefined if nothing has to change. A paused update and a slot that was given up need a user too.
 */
function feasible({ spec, updateStatus }: Service, lacksNode: boolean, hosts: number): ServiceSpec | undefined {
  const isJob = spec.mode.kind === 'replicatedJob' || spec.mode.kind === 'globalJob'
  const image = spec.task.container?.image ?? ''
  const works = image.startsWith(isJob ? 'once' : 'app') || (image.startsWith('stubborn') && !isJob)
  const isPaused = updateStatus?.state === 'paused' || updateStatus?.state === 'rollback_paused'
  const { restart, resources } = spec.task
  const givesUp = restart?.condition !== 'any' || restart.maxAttempts > 0
  const reserves = (resources?.reservations?.nanoCpus ?? 0) > 0
  const hasHostPort = spec.endpoint?.ports.some((port) => port.publishMode === 'host') === true
  const isHungry = reserves || hasHostPort
  const replicas = spec.mode.kind === 'replicated' ? spec.mode.replicas : 0
  // A constraint may leave a single node, and hosts have room for two hungry tasks. Three services may be hungry.
  const isBound = (spec.task.placement?.constraints.length ?? 0) > 0
  // The two others may fill two hosts, and the scheduler moves no running task. A host's port is for one task only.
  const hasOneNode = isBound || (reserves && hasHostPort && hosts < 4)
  const replicasMax = Math.min(hasOneNode ? 1 : 2, Math.floor((2 * hosts) / 3))
  const isTooBig = replicas > replicasMax && (isHungry || (spec.task.placement?.maxReplicas ?? 0) > 0)
  if (works && !isPaused && !givesUp && !isTooBig && !(isBound && (lacksNode || isHungry))) return undefined
  const task = {
    ...spec.task,
    forceUpdate: spec.task.forceUpdate + 1,
    ...((lacksNode || isHungry) && spec.task.placement && { placement: { ...spec.task.placement, constraints: [] } }),
    ...(restart && !isJob && { restart: { ...restart, condition: 'any' as const, maxAttempts: 0 } }),
  }
  const mode = isTooBig ? { kind: 'replicated' as const, replicas: replicasMax } : spec.mode
  return withImage({ ...spec, task, mode }, isJob ? 'once:9' : 'app:9')
}

async function removeAll(cluster: SimCluster, removeMs: number): Promise<void> {
  const lost = cluster.members.filter((host) => host.lost)
  for (const host of lost) host.gone = true
  await ask(cluster, 'everything can be removed', async (control) => {
    for (const { name } of lost) await removeNode(control, name)
    for (const { id } of await control.listServices()) await control.removeService(id)
    for (const { id, spec } of await control.listNetworks())
      if (spec.ipam?.configs.some(({ subnet }) => subnet.startsWith('10.90.'))) await control.removeNetwork(id)
    for (const { id } of await control.listSecrets()) await control.removeSecret(id)
    for (const { id } of await control.listConfigs()) await control.removeConfig(id)
  })
  const left = (): string => {
    const view = cluster.leader?.store.view()
    const tasks = view?.list('task') ?? []
    const networks = view?.list('network').filter(({ pendingDelete }) => pendingDelete) ?? []
    return [
      ...tasks.map((task) => `${nameOf(task)} (${taskStateName(task.status.state)})`),
      ...networks.map(({ spec }) => `network ${spec.name}`),
      ...[...(view?.list('secret') ?? []), ...(view?.list('config') ?? [])].map(({ spec }) => spec.name),
      ...cluster.members.flatMap(({ engine }) => [...engine.containers.keys()]),
      ...cluster.members.flatMap(({ files }) => files.owners.map((owner) => `files of ${owner}`)),
    ].join(' ')
  }
  await cluster.until(
    'nothing left after the removal',
    removeMs,
    () => left() === '',
    () => `: ${left()}`,
  )
}
