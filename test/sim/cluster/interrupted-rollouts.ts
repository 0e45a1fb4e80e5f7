import { defaultUpdateConfig } from '#model/defaults.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import { ask } from './operator.js'

const replicas = 2
/** Longer than any `crash` lives. */
const monitorMs = 4_000
const healthCheck = {
  test: ['CMD', 'check'],
  intervalNs: 0,
  timeoutNs: 0,
  startPeriodNs: 0,
  startIntervalNs: 0,
  retries: 0,
}

/** The kinds of images in `engine.ts` that work, exit soon, and never get healthy. */
export const versionKinds = ['app', 'crash', 'sick'] as const
type Kind = (typeof versionKinds)[number]

/**
 * Deploys versions of a kind, and kills the leader after the first commit of the first deployment, after the second of the
 * next, and so on, until one ends before its turn. Throws if anything calls a version completed of which not every
 * replica has been up for the monitoring period, or if a version gets another verdict than it deserves.
 */
export async function survivesLeaderAtEveryStep(kind: Kind, seed = 1, managers = 1): Promise<void> {
  const cluster = new SimCluster(seed)
  try {
    await cluster.found(managers, 1)
    const order = seed % 2 === 0 ? 'stop-first' : 'start-first'
    await deploy(cluster, specOf('app:0', order), Infinity)
    for (let step = 0; await deploy(cluster, specOf(`${kind}:${step + 1}`, order), step); step++);
  } finally {
    cluster.end()
  }
}

function specOf(image: string, order: 'stop-first' | 'start-first'): ServiceSpec {
  const config = { ...defaultUpdateConfig, order, monitorNs: monitorMs * 1e6 }
  return serviceSpec('shop_web', {
    labels: { [stackLabel]: 'shop' },
    mode: { kind: 'replicated', replicas },
    task: taskSpec({ container: containerSpec({ image, stopGracePeriodNs: 1e9, healthCheck }) }),
    update: { ...config, failureAction: 'rollback' },
    rollback: config,
  })
}

/** Returns whether the leader was killed before the deployment had ended. */
async function deploy(cluster: SimCluster, spec: ServiceSpec, killAtStep: number): Promise<boolean> {
  const { clock, rng } = cluster
  const image = spec.task.container?.image ?? ''
  const view = () => cluster.leader?.store.view()
  const find = (): Service | undefined => view()?.byName('service', spec.name)
  const healthySinceMs = new Map<string, number>()
  const countProven = (): number =>
    cluster.containers.all.filter(({ container: { id, body, state } }) => {
      if (body.Image !== image || state.Health?.Status !== 'healthy') return false
      if (!healthySinceMs.has(id)) healthySinceMs.set(id, clock.nowMs())
      return clock.nowMs() - (healthySinceMs.get(id) ?? Infinity) >= monitorMs
    }).length

  let own: { revision?: number | undefined; rollout?: number | undefined; index: number } = { index: Infinity }
  const verdicts = (): (string | undefined)[] => [
    view()
      ?.get('stack', 'shop')
      ?.revisions.find(({ number }) => number === own.revision)?.outcome,
    find()?.rollouts?.recent.find(({ id }) => id === own.rollout)?.outcome,
  ]
  const hasEnded = (): boolean => {
    const proven = countProven()
    const { spec: present, updateStatus, rollouts } = find() ?? {}
    const state = present?.task.container?.image === image ? updateStatus?.state : undefined
    if ([...verdicts(), state].includes('completed') && proven < replicas)
      cluster.violate(`${image} is completed, but only ${proven} of its tasks were healthy for the monitoring period`)
    return [...verdicts(), rollouts?.recent.at(-1)?.outcome].every((one) => one !== undefined && one !== 'running')
  }

  const request = { stack: 'shop', services: [spec], secrets: [], configs: [], networks: [], removedServices: [] }
  const applied = cluster.leader?.control.apply(request) ?? Promise.reject(new Error('there is no leader'))
  applied.then(
    ({ revision, changes }) => (own = { revision, rollout: changes[0]?.rollout, index: view()?.index ?? 0 }),
    (thrown: unknown) => cluster.violate(`${image} was refused: ${String(thrown)}`),
  )
  await cluster.until('the step', 120_000, () => hasEnded() || (view()?.index ?? 0) >= own.index + killAtStep)
  const isKilled = !hasEnded()
  if (isKilled) {
    const host = cluster.hosts.find(({ manager }) => manager === cluster.leader)
    host?.kill()
    // A task may start and end while there is no leader.
    const backAtMs = clock.nowMs() + rng.below(2 * monitorMs)
    await cluster.run(backAtMs - clock.nowMs(), () => hasEnded() && clock.nowMs() >= backAtMs)
    if (!host?.process) host?.start()
    await cluster.until(`the verdict on ${image}`, 120_000, hasEnded, () => `: ${verdicts().join()}`)
    await ask(cluster, 'a leader that answers', async (control) => {
      await control.listServices()
    })
  }
  const deserved = image.startsWith('app') ? 'completed' : 'rolled_back'
  if (verdicts().some((verdict) => verdict !== deserved)) cluster.violate(`${image} is ${verdicts().join(' and ')}`)
  await cluster.run(100)
  return isKilled
}
