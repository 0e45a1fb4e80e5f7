import { must } from '#base/assert.js'
import { shuffled } from '#base/rng.js'
import { askForPaths } from '#manager/data/rules/path-survey.js'
import { forecastLosses, type Forecast } from '#manager/forecast/forecast.js'
import { finishSteps } from '#manager/store/steps.js'
import type { Control } from '#model/control.js'
import { isPassingCause } from '#model/monitoring/host-loss.js'
import { isOpenProblem } from '#model/monitoring/problem.js'
import type { Answers } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from '../cluster.js'
import type { SimHost } from '../host.js'
import { Outside } from '../pairs/outside.js'
import { epochMs } from '../process.js'
import { compare } from './compare.js'
import { Migrations } from './migrations.js'
import { runWithWriters, watchOutage, type Failure } from './outage.js'
import { StackDrawer, type SeededStack } from './stacks.js'

/** Nothing that the forecast does not know of begins after this time. */
const watchMinMs = 110_000
const lossesPerSeed = 3

class HostsWithPaths extends Outside {
  readonly holders = new Set<string>()

  override addAnswers(host: SimHost, answers: Answers): void {
    super.addAnswers(host, answers)
    answers.set(questions.pathStates, (paths) => paths.map(() => (this.holders.has(host.name) ? 'file' : 'missing')))
  }
}

/**
 * Deploys seeded stacks into a seeded swarm, and takes some hosts away in turn. Throws unless each time that happens
 * which the forecast has said. With `migrates`, each host goes right after a deployment with a migration. Returns how many
 * of those a failover has repeated.
 */
export async function checkForecast(seed: number, failure: Failure, { migrates = false } = {}): Promise<number> {
  const cluster = new SimCluster(seed, process.env['LOSS_LOG'] ? console.log : undefined)
  try {
    const { rng } = cluster
    const outside = new HostsWithPaths(cluster)
    cluster.release = currentRelease
    cluster.outside = outside
    const managers = seed % 4 === 0 ? 1 : 3
    await cluster.found(managers, managers === 1 ? 1 + rng.below(2) : rng.below(3))
    const names = cluster.hosts.map(({ name }) => name)
    for (const name of shuffled(rng, names).slice(0, 1 + rng.below(names.length))) outside.holders.add(name)
    const drawer = new StackDrawer(rng, names, seed % 4 === 3)
    const stacks: SeededStack[] = []
    for (const name of ['a', 'b', 'c'].slice(0, 2 + rng.below(2))) {
      const stack = drawer.draw(`stack-${name}`, stacks)
      if (stack.services.some((one) => one.name.endsWith('_worker'))) cluster.sharedVolumes.add(`${stack.name}_rows`)
      if (await deploy(cluster, stack)) stacks.push(stack)
    }
    const migrations = migrates ? new Migrations(cluster) : undefined
    let [checked, repeated] = [0, 0]
    for (const host of shuffled(rng, cluster.hosts).slice(0, lossesPerSeed)) {
      checked += await checkLoss(cluster, stacks, host, failure, migrations)
      repeated += stacks.filter(({ name }) => (migrations?.examine(name).runs ?? 0) > 1).length
      if (migrations) migrations.lost = undefined
      if (failure === 'power cut') host.start()
      else cluster.wire.heal()
      await cluster.until('a leader', 60_000, () => cluster.leader !== undefined)
    }
    if (checked === 0 && stacks.length > 0) throw new Error(`seed ${seed}: no stack has had a forecast`)
    return repeated
  } finally {
    cluster.end()
  }
}

async function call<T>(cluster: SimCluster, work: (control: Control) => Promise<T>): Promise<T> {
  let isSettled = false
  const result = work(must(cluster.leader, 'no host is down').control)
  const settle = (): void => void (isSettled = true)
  result.then(settle, settle)
  await cluster.until('the answer to a request', 60_000, () => isSettled)
  return result
}

/** A stack that needs another joins its network. Returns false, and leaves nothing, unless all of its replicas come to run. */
async function deploy(cluster: SimCluster, stack: SeededStack): Promise<boolean> {
  if (await apply(cluster, stack, 30_000)) return true
  for (const { name } of stack.services)
    await call(cluster, (control) => control.removeService(name)).catch(() => undefined)
  await cluster.run(15_000)
  return false
}

/** Returns as soon as the deployment has worked, and with false after the timeout. */
async function apply(
  cluster: SimCluster,
  { name: stack, hasDefaults, services, needs }: SeededStack,
  timeoutMs: number,
): Promise<boolean> {
  const networks = [`${stack}_default`, ...(needs === undefined ? [] : [`${needs}_default`])]
  const attach = (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    task: {
      ...spec.task,
      networks: networks.map((target) => ({ target, aliases: [], driverOptions: {}, addresses: [] })),
    },
  })
  const request = {
    ...emptyChangeRequest(),
    stack,
    defaults: hasDefaults,
    networks: [networkSpec(`${stack}_default`)],
    services: services.map(attach),
  }
  const { errors } = await call(cluster, (control) => control.apply(request))
  if (errors.length > 0) throw new Error(`seed ${cluster.seed}: ${stack} is refused: ${errors.join('; ')}`)
  const hasWorked = (): boolean =>
    cluster.leader?.store.view().get('stack', stack)?.revisions.at(-1)?.outcome === 'completed'
  await cluster.run(timeoutMs, hasWorked)
  return hasWorked()
}

async function readForecast(cluster: SimCluster, stacks: readonly SeededStack[]): Promise<Forecast> {
  const { clock } = cluster
  const viewOf = () => must(cluster.leader, 'no host is down').store.view()
  const paths = await call(cluster, ({ askNode }) => askForPaths({ askNode, clock }, viewOf(), cluster.services))
  const keys = stacks.map(({ name }) => name)
  return finishSteps(forecastLosses(viewOf(), keys, epochMs + clock.nowMs(), { paths }))
}

/** Returns the number of stacks that had a forecast. */
async function checkLoss(
  cluster: SimCluster,
  stacks: readonly SeededStack[],
  host: SimHost,
  failure: Failure,
  migrations: Migrations | undefined,
): Promise<number> {
  await runWithWriters(cluster, 70_000)
  let forecast = await readForecast(cluster, stacks)
  const passing = [...forecast.values()].flat().flatMap(({ Causes }) => Causes.filter(isPassingCause))
  if (passing.length > 0) cluster.violate(`a cause does not pass: ${JSON.stringify(passing)}`)
  checkWarnings(cluster, stacks, forecast)
  // The forecast holds for any moment between two copies.
  await runWithWriters(cluster, cluster.rng.below(20_000))
  if (migrations) {
    for (const next of stacks.flatMap((stack) => migrations.nextVersionOf(stack, host) ?? []))
      if (!(await apply(cluster, next, 120_000))) cluster.violate(`the migration of ${next.name} does not end`)
    forecast = await readForecast(cluster, stacks)
    migrations.lost = host
  }
  const said = [...forecast].flatMap(([name, losses]) =>
    losses.filter(({ Hosts }) => Hosts[0] === host.name).map((loss) => ({ name, loss })),
  )
  for (const { name, loss } of said) cluster.log.add(`the forecast for ${name} is ${JSON.stringify(loss)}`)
  const backMs = Math.max(0, ...said.map(({ loss }) => (loss.BackSeconds ?? 0) * 1000))
  const seen = await watchOutage(cluster, host, failure, Math.max(watchMinMs, backMs + 10_000))
  for (const { name, loss } of said) {
    const { runs = 0, isLacking } = migrations?.examine(name) ?? {}
    const wrong = compare(loss, name, stacks, seen, runs > 1 ? `${name}_web` : undefined)
    if (isLacking) wrong.push('its database lacks the last migration')
    if (wrong.length > 0)
      cluster.violate(`${name} without ${host.name}: ${wrong.join(', ')}. The forecast was ${JSON.stringify(loss)}`)
  }
  // A violation is thrown after the next event.
  await cluster.run(1_000)
  return said.length
}

/** The leader warns of exactly the stacks that ask for failover, and would not survive. */
function checkWarnings(cluster: SimCluster, stacks: readonly SeededStack[], forecast: Forecast): void {
  const view = must(cluster.leader, 'no host is down').store.view()
  for (const { name, services } of stacks) {
    const asks = services.some(
      ({ labels, task }) =>
        labels['skep.failover'] === 'auto' ||
        task.container?.mounts.some(({ volume }) => volume?.labels['skep.promote'] === 'auto'),
    )
    const fails =
      forecast.get(name)?.some(({ Outcome, LeftData }) => Outcome === 'down' || LeftData.length > 0) === true
    const warning = view.get('problem', `failover-incomplete/${name}`)
    const isWarned = warning !== undefined && isOpenProblem(warning)
    if (isWarned !== (asks && fails))
      cluster.violate(`${name} has ${isWarned ? `the warning "${warning.message}"` : 'no warning'}`)
  }
}
