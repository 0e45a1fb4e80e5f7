/** Restarts services in a rolling update, each once. */
import { conflict, kindOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { prepareRestart } from '#client/service-images.js'
import { autoscaleOfSpec, submitUpdate } from '#client/service-updates.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { Context } from '../../context.js'
import { followChanges } from '../../progress/converge.js'
import type { FollowedChange } from '../../progress/follower.js'
import { listStackServices } from '../../stack/names.js'
import { inStartOrder } from '../../stack/service-order.js'
import { waitUntil } from '../../wait-until.js'
import { Report } from '../report.js'
import { isDryRun } from '../root-flags.js'
import { chooseServices, type DeployedStack } from './deployed.js'
import { startServices } from './stop-start.js'
import { listUndeployedFiles } from './undeployed-files.js'

/** The leader restarts a dependent service as soon as the update of its dependency is over. */
const leaderRestartMaxMs = 10_000

const nameOf = ({ Spec }: SwarmService): string => Spec?.Name ?? ''
const isJob = ({ Spec }: SwarmService): boolean => Boolean(Spec?.Mode?.ReplicatedJob ?? Spec?.Mode?.GlobalJob)
const hasNoReplicas = ({ Spec }: SwarmService): boolean =>
  Spec?.Mode?.Replicated?.Replicas === 0 && !autoscaleOfSpec(Spec)
/** The services that it has in `depends_on` with `restart: true`. */
const restartsWith = ({ Spec }: SwarmService): string[] =>
  (Spec?.Skep?.DependsOn ?? []).flatMap(({ Service = '', Restart }) => (Restart ? Service : []))

export function warnOfStopFlags({ stderr }: Context): void {
  stderr.write(
    'WARNING: a service stops by its own stop_signal and stop_grace_period, whatever this command says. Set them in the file\n',
  )
}

/** Without names, it leaves out the jobs, so that no migration or scheduled job runs by surprise. */
export async function restartOnStack(
  context: Context,
  stack: DeployedStack,
  keys: readonly string[],
  { noDeps = false } = {},
): Promise<void> {
  const named = chooseServices(stack, keys)
  for (const [key, service] of keys.length > 0 ? named : [])
    if (hasNoReplicas(service))
      throw conflict(`service "${key}" has no replicas. Start one with "${stack.compose} scale ${key}=1".`)
  const chosen = named
    .map(([, service]) => service)
    .filter((service) => keys.length > 0 || !(isJob(service) || hasNoReplicas(service)))
  const all = stack.isWhole ? [...stack.services.values()] : await listStackServices(context.api, stack.name)
  const waves = planWaves(chosen, all)
  const other = waves.flat().find((service) => !chosen.some(({ ID }) => ID === service.ID))
  if (noDeps && other)
    throw conflict(
      `In a stack, ${nameOf(other)} always restarts with its dependency, because its depends_on says "restart: true". Leave out --no-deps.`,
    )
  await restartInWaves(context, waves)
  // The rest of a stopped stack starts too, so that its schedules go on.
  const rest = named.flatMap(([key, service]) => (service.Skep?.Stopped && !chosen.includes(service) ? key : []))
  await startServices(context, stack, rest)
  const stale = await listUndeployedFiles(
    context,
    stack,
    named.map(([key]) => key),
  )
  // Nothing holds up a restart, so it fails only afterwards.
  if (stale.length > 0)
    throw conflict(
      `The restart has kept the files that were deployed, so it did not bring your ${listSome(stale)}. For that, run "${stack.deploy}".`,
    )
}

/** The first wave has the services that follow no other one. The leader restarts each later wave after the one before. */
export function planWaves(chosen: readonly SwarmService[], all: readonly SwarmService[]): SwarmService[][] {
  const left = new Map(chosen.map((service) => [nameOf(service), service]))
  for (const name of left.keys())
    for (const other of all)
      if (restartsWith(other).includes(name) && !hasNoReplicas(other) && !other.Skep?.Stopped)
        left.set(nameOf(other), other)
  const waves: SwarmService[][] = []
  while (left.size > 0) {
    const ordered = inStartOrder(
      [...left.values()].flatMap(({ Spec }) => Spec ?? []),
      new Map(),
    )
    const services = ordered.flatMap(({ Name = '' }) => left.get(Name) ?? [])
    // The first in that order never waits, so that a cycle cannot keep this loop going.
    const wave = services.filter((one, at) => at === 0 || !restartsWith(one).some((name) => left.has(name)))
    for (const service of wave) left.delete(nameOf(service))
    waves.push(wave)
  }
  return waves
}

export async function restartInWaves(context: Context, waves: readonly (readonly SwarmService[])[]): Promise<void> {
  const report = new Report(context, 'restart')
  for (const [at, wave] of waves.entries()) {
    for (const service of wave) report.show(`Service ${nameOf(service)}`, 'Restarting')
    if (!isDryRun(context)) {
      const changes: FollowedChange[] = []
      for (const service of wave)
        changes.push(
          at > 0 && !service.Skep?.Stopped && (await awaitLeader(context, service))
            ? { ref: nameOf(service) }
            : await submit(context, service),
        )
      await followChanges(context, changes, { quiet: true })
    }
    for (const service of wave) report.show(`Service ${nameOf(service)}`, 'Started')
  }
}

async function submit({ api, stderr }: Context, { ID: id = '' }: SwarmService): Promise<FollowedChange> {
  const service = await api.services.inspect(id)
  const { warnings, rollout } = await submitUpdate(api, prepareRestart(service))
  for (const warning of warnings) stderr.write(`${warning}\n`)
  return { ref: nameOf(service), rollout }
}

/** Returns whether the leader has restarted the service. It does not while another update of it is open. */
async function awaitLeader(context: Context, before: SwarmService): Promise<boolean> {
  const countOf = ({ Spec }: SwarmService): number => Spec?.TaskTemplate?.ForceUpdate ?? 0
  try {
    await waitUntil(context, leaderRestartMaxMs, async () =>
      countOf(await context.api.services.inspect(before.ID ?? '')) === countOf(before) ? ['no restart'] : [],
    )
    return true
  } catch (thrown) {
    if (kindOf(thrown) !== 'deadline') throw thrown
    return false
  }
}
