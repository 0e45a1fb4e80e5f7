import { defaultUpdateConfig } from '#model/defaults.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import { TaskState } from '#model/task-state.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import { failingChanges } from './mistakes.js'
import { ask } from './operator.js'
import { ingressPort, one } from './specs.js'

const name = 'shop'
const good = 'app:0'

/**
 * Throws unless a service that once worked serves after a row of failed changes and a rollback, for each seed. Here each
 * version has time to show that it crashes. In a random life, one that has run at all may count as working.
 */
export async function servesAfterFailedChanges(seeds: readonly number[] = [1, 3, 12, 16]): Promise<void> {
  for (const seed of seeds) {
    const cluster = new SimCluster(seed)
    try {
      await cluster.found(1, 1)
      await failAndRollBack(cluster, seed % 2 === 0)
    } finally {
      cluster.end()
    }
  }
}

async function failAndRollBack(cluster: SimCluster, sleeps: boolean): Promise<void> {
  const { rng, hosts } = cluster
  const find = (): Service | undefined => cluster.leader?.store.view().byName('service', name)
  const tasks = () => cluster.leader?.store.view().tasksByService(find()?.id ?? '') ?? []
  const wake = (): void => void hosts[0]?.wakeService(find()?.id ?? '').catch(() => undefined)
  const write = (spec: ServiceSpec, isRollback: boolean): Promise<void> =>
    ask(cluster, 'a change of the service', async (control) => {
      const { id, meta } = await control.getService(name)
      await control.updateService(id, meta.version, spec, isRollback)
    })
  const serves = (): boolean =>
    tasks().some(
      ({ spec, status, desiredState }) =>
        spec.container?.image === good && status.state === TaskState.running && desiredState === TaskState.running,
    )

  const failureAction = cluster.pick(['pause', 'continue', 'rollback'] as const) ?? 'pause'
  const order = cluster.pick(['stop-first', 'start-first'] as const) ?? 'stop-first'
  const first = serviceSpec(name, {
    // A program that crashes does so before it is idle.
    labels: sleeps ? { 'skep.autoscale': 'min=0,idle=6s' } : {},
    task: taskSpec({ container: containerSpec({ image: good, stopGracePeriodNs: 1e9 }) }),
    update: { ...defaultUpdateConfig, failureAction, order },
    endpoint: ingressPort(7_070),
  })
  await ask(cluster, 'the creation of the service', async (control) => {
    await control.createService(first)
  })
  await cluster.until('the first version serves', 30_000, serves)
  if (sleeps) await cluster.until('the service sleeps', 30_000, () => isAsleep(find()?.spec ?? first))

  for (let tag = 1, count = 2 + rng.below(3); tag <= count; tag++) {
    await write(one(rng, Object.values(failingChanges))(first, tag, rng), false)
    if (sleeps && rng.below(2) === 0) wake()
    // Long enough for a program that crashes to have done so.
    await cluster.run(15_000 + rng.below(10_000))
    if (rng.below(3) > 0) continue
    hosts[0]?.kill()
    await cluster.run(rng.below(2_000))
    if (!hosts[0]?.process) hosts[0]?.start()
  }

  await cluster.until('a leader', 30_000, () => find() !== undefined)
  // An automatic rollback leaves nothing to roll back.
  if (find()?.previousSpec) await write(first, true)
  // A node repeats its request, as its session may have ended.
  if (sleeps) for (let second = 5; second < 60; second += 5) cluster.clock.setTimer(second * 1_000, wake)
  const describe = (): string => {
    const { spec, updateStatus, sleep, worked } = find() ?? {}
    return `: ${JSON.stringify({ image: spec?.task.container?.image, failureAction, updateStatus, sleep, worked })}`
  }
  const isRestored = (): boolean => {
    const { task, before } = find()?.spec ?? {}
    return task?.container?.image === good && !task.placement?.constraints.length && !before?.dependsOn.length
  }
  await cluster.until(
    'the version that worked is restored and serves',
    60_000,
    () => isRestored() && serves(),
    describe,
  )
}
