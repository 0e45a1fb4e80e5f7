import { refusedChanges } from '#model/stacks/change-plan.js'
import { isRenamed, listContainers } from './containers/containers.js'
import { checkContainersServing } from './containers/health.js'
import { checkServing } from './health.js'
import { onEach, type Swarms } from './hosts.js'
import { Journal } from './journal.js'
import { planReturn, type ReturnOptions, type ReturnPlan } from './return-plan.js'
import { removeReader } from './secrets.js'
import { findUnknownNames, findUnnamed, findUnrecorded } from './selection.js'
import { findGroups, unitOf } from './services.js'
import { listServices } from './survey.js'
import { moveToDocker } from './to-docker.js'

/** Returns the named stacks or projects to Docker, one group after the other. The result is the exit code. */
export async function returnAll(
  swarms: Swarms,
  names: readonly string[],
  options: ReturnOptions,
  timeoutMs: number | undefined,
): Promise<number> {
  const { context } = swarms
  const journal = await Journal.read(swarms)
  const entries = [...new Set(names.flatMap((name) => journal.find(name) ?? []))]
  const atHome = names.filter((name) => !journal.find(name))
  const services = await listServices(swarms, 'docker')
  const containers = (
    await onEach(atHome.length > 0 ? swarms.hosts : [], (host) => listContainers(host, 'docker'))
  ).flat()
  const plans: ReturnPlan[] = []
  for (const entry of entries) plans.push(await planReturn(swarms, entry, options))
  const faults = [
    ...findUnknownNames(
      swarms,
      findGroups(
        services,
        () => [],
        containers.filter((one) => !isRenamed(one)).map(({ unit }) => ({ unit, things: [] })),
      ),
      atHome,
      containers,
    ),
    ...findUnrecorded(services.filter((service) => atHome.includes(unitOf(service)))),
    ...findUnnamed(
      entries.map(({ Names }) => ({ names: Names, shared: [] })),
      names,
      'back',
    ),
    ...plans.flatMap((plan) => plan.faults),
  ]
  if (faults.length > 0) throw refusedChanges([...new Set(faults)])
  // A protected stack is refused now, and not in the middle of its move.
  for (const name of swarms.isLocal ? [] : entries.flatMap(({ Names }) => Names))
    await swarms.skep.stacks.checkRemoval(name)

  await journal.sendPhasesToNodes()
  if (!swarms.isLocal) await removeReader(swarms)
  for (const name of atHome) context.stdout.write(`${name} is in Docker already\n`)
  let exitCode = 0
  for (const plan of plans) {
    for (const note of plan.notes) context.stderr.write(`Note: ${note}\n`)
    const work = moveToDocker(swarms, journal, plan, timeoutMs)
    if (!(await journal.withRecoveryAdvice(plan.entry.Names, work))) exitCode = 1
  }
  const earlier = services.filter((service) => atHome.includes(unitOf(service)))
  await checkServing(swarms, 'docker', earlier, timeoutMs)
  for (const entry of journal.entries.filter(({ Names }) => Names.some((name) => atHome.includes(name))))
    await checkContainersServing(swarms, 'docker', entry)
  return exitCode
}
