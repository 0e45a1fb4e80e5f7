import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import { verb } from '../../command.js'
import { isRenamed, listContainers } from '../../migrate/containers/containers.js'
import { checkContainersServing } from '../../migrate/containers/health.js'
import { checkServing } from '../../migrate/health.js'
import { onEach, Sessions } from '../../migrate/hosts.js'
import { Journal } from '../../migrate/journal.js'
import { planReturn, type ReturnPlan } from '../../migrate/return-plan.js'
import { connectFor } from '../../migrate/scope.js'
import { removeReader } from '../../migrate/secrets.js'
import { findUnknownNames, findUnnamed, findUnrecorded } from '../../migrate/selection.js'
import { findGroups, unitOf } from '../../migrate/services.js'
import { listServices } from '../../migrate/survey.js'
import { moveToDocker } from '../../migrate/to-docker.js'
import { from, skipAnonymousVolumes, timeout, timeoutMsOf } from './flags.js'

export const back = verb({
  name: 'back',
  summary: 'Move stacks and Compose projects back to Docker with their current data',
  details: 'Also undoes an interrupted migration. Replaced volumes are kept as old copies.',
  usage: 'NAME [NAME...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    data: flag.string('Which volumes to use if both sides have changed ("skep", "docker")'),
    force: flag.bool('Move back even if services have changed in skep; Docker runs its older versions'),
    from,
    'skip-anonymous-volumes': skipAnonymousVolumes,
    timeout,
  },
  async run({ context, args, flags }) {
    const { data, force: discardsChanges, 'skip-anonymous-volumes': skipsAnonymousVolumes } = flags
    const timeoutMs = timeoutMsOf(flags.timeout)
    if (data !== undefined && data !== 'skep' && data !== 'docker')
      throw invalid(`invalid --data ${JSON.stringify(data)}: use skep or docker`)
    using sessions = new Sessions(context, true)
    const swarms = await connectFor(sessions, context, flags.from, args)
    const journal = await Journal.read(swarms)
    const entries = [...new Set(args.flatMap((name) => journal.find(name) ?? []))]
    const atHome = args.filter((name) => !journal.find(name))
    const services = await listServices(swarms, 'docker')
    const containers = (
      await onEach(atHome.length > 0 ? swarms.hosts : [], (host) => listContainers(host, 'docker'))
    ).flat()
    const plans: ReturnPlan[] = []
    for (const entry of entries)
      plans.push(await planReturn(swarms, entry, { data, discardsChanges, skipsAnonymousVolumes }))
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
        args,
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
  },
})
