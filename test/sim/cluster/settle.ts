import { autoscaleOf } from '#model/services/autoscale.js'
import { taskStateName } from '#model/task-state.js'
import type { SimCluster } from './cluster.js'
import { nameOf } from './committed-state.js'
import { goodLuck } from './engine.js'
import { ask, Operator, removeNode } from './operator.js'
import { deployAsPlanned } from './planned-tasks.js'
import { freeze } from './process.js'
import { unsettledReason, wrongRole } from './unsettled.js'
import type { Users } from './users.js'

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
  const missing = users.lost(cluster.services)
  if (missing.length > 0) cluster.violate(`acknowledged services are lost: ${missing.join(', ')}`)
  const operator = new Operator(cluster)
  await operator.act()
  const rest = (): Promise<void> => comeToRest(cluster, operator, settleMs)
  cluster.traffic.setPeak(true)
  await rest()
  cluster.traffic.setPeak(false)
  if (cluster.services.some(({ spec }) => autoscaleOf(spec))) await rest()
  cluster.log.add('everything runs as it should')
  if (users.features.has('stacks')) await deployAsPlanned(cluster, rest)
  await removeAll(cluster, settleMs)
}

async function comeToRest(cluster: SimCluster, operator: Operator, settleMs: number): Promise<void> {
  // Looking at everything takes longer than most events, so it is done only once a second.
  let nextMs = cluster.clock.nowMs() + 500
  const isOver = (): boolean => {
    if (cluster.clock.nowMs() < nextMs) return false
    nextMs = cluster.clock.nowMs() + 1_000
    return operator.isNeeded || unsettledReason(cluster) === undefined
  }
  for (;;) {
    await cluster.until(
      'all services as their specs say',
      settleMs,
      isOver,
      () => `: ${String(unsettledReason(cluster))}`,
    )
    if (!operator.isNeeded) return
    await operator.act()
  }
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
    // The standby copy of a lost node's volume is its last copy, which waits for a user.
    const alerts = view?.list('alert').filter(({ code }) => code !== 'standby-late' || lost.length === 0) ?? []
    return [
      ...tasks.map((task) => `${nameOf(task)} (${taskStateName(task.status.state)})`),
      ...[...(view?.list('stack') ?? []), ...(view?.list('stackEntry') ?? [])].map(({ id }) => `history of ${id}`),
      ...alerts.map(({ id, message }) => `alert ${id} (${message})`),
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
