import { conflict, invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import { verb } from '../../command.js'
import { pauseOnly } from '../../migrate/docker-services.js'
import { describeSettings } from '../../migrate/docker-settings.js'
import { checkServing } from '../../migrate/health.js'
import { Sessions, type Swarms } from '../../migrate/hosts.js'
import { Journal, type Entry } from '../../migrate/journal.js'
import { checkObjects, copyObjects } from '../../migrate/objects.js'
import { planMove, type Plan } from '../../migrate/plan.js'
import {
  findLeftBehind,
  findReturning,
  findUnknownNames,
  findUnnamed,
  findUnused,
  listGroups,
  selectGroups,
} from '../../migrate/selection.js'
import type { Group } from '../../migrate/services.js'
import { listOwn, surveyBoth } from '../../migrate/survey.js'
import { ensureStoppedInDocker } from '../../migrate/to-docker.js'
import { moveToSkep } from '../../migrate/to-skep.js'
import { from, skipAnonymousVolumes, timeout, timeoutMsOf } from './flags.js'

export const stack = verb({
  name: 'stack',
  summary: 'Migrate stacks with their secrets, images and volumes',
  details:
    'NAME is a stack, or a service outside any stack. A stack that does not become healthy is moved back to Docker. Run the command again to finish an interrupted migration.',
  usage: '[NAME...]',
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Migrate all stacks and services, and unused networks, configs and secrets'),
    from,
    'skip-anonymous-volumes': skipAnonymousVolumes,
    timeout,
    'with-registry-auth': flag.bool('Send registry authentication details to swarm agents'),
  },
  async run({ context, args, flags }) {
    if (flags.all === args.length > 0)
      throw invalid('give either the names of stacks or --all: "skep migrate plan" lists them')
    if (flags.timeout !== undefined && flags.timeout <= 0) throw invalid('--timeout must be positive, such as 5m')
    const options = {
      skipsAnonymousVolumes: flags['skip-anonymous-volumes'],
      timeoutMs: timeoutMsOf(flags.timeout),
      withRegistryAuth: flags['with-registry-auth'],
    }
    using sessions = new Sessions(context, true)
    const swarms = await sessions.connect(flags.from)
    const journal = await Journal.read(swarms)
    let surveys = await surveyBoth(swarms)
    const groups = selectGroups(listGroups(surveys.docker, journal), args)
    const entryOf = ({ names: [name = ''] }: Group): Entry | undefined => journal.find(name)
    const moved = groups.flatMap((group) => entryOf(group) ?? []).filter(({ Phase }) => Phase === 'in-skep')
    const faults = [...swarms.faults, ...findUnknownNames(groups, args), ...findUnnamed(groups, args, 'stack')]
    const plans: Plan[] = []
    for (const group of groups.filter((one) => entryOf(one)?.Phase !== 'in-skep')) {
      const returning = findReturning(journal, group)
      if (returning.length === 0) plans.push(await planMove(swarms, surveys, group, entryOf(group), options))
      faults.push(...returning)
    }
    const notes = plans.length > 0 ? await describeSettings(swarms.hosts) : []
    if (flags.all)
      await checkObjects(swarms, findUnused(surveys.docker, surveys.skep), [], surveys.skep, { faults, notes })
    faults.push(...plans.flatMap((plan) => plan.faults))
    if (faults.length > 0) throw refusedChanges([...new Set(faults)])

    for (const note of notes) context.stderr.write(`Note: ${note}\n`)
    await journal.sendPhasesToNodes()
    await pauseOnly(swarms, [])
    for (const entry of moved) await keepInSkep(swarms, entry)
    for (const [at, first] of plans.entries()) {
      // The groups before this one have taken time and room.
      const plan = at === 0 ? first : await planMove(swarms, surveys, first, entryOf(first), options)
      if (plan.faults.length > 0) throw conflict(plan.faults.join('\n'))
      for (const note of plan.notes) context.stderr.write(`Note: ${note}\n`)
      if (!(await journal.withRecoveryAdvice(plan.names, moveToSkep(swarms, journal, plan, surveys.skep, options))))
        return 1
      surveys = await surveyBoth(swarms)
    }
    const unused = findUnused(surveys.docker, surveys.skep)
    if (flags.all && Object.values(unused).flat().length > 0) {
      context.stdout.write('Copying the networks, configs and secrets that no service uses\n')
      await copyObjects(swarms, unused, surveys.skep)
    }
    const left = moved.flatMap((entry) => findLeftBehind(surveys, entry))
    if (left.length > 0) throw conflict(left.join('\n'))
    for (const entry of moved)
      await checkServing(swarms, 'skep', await listOwn(swarms, 'skep', entry), options.timeoutMs)
    return 0
  },
})

/** Stops what somebody has started in Docker again. Its data is never copied over skep's. */
async function keepInSkep(swarms: Swarms, entry: Entry): Promise<void> {
  const { stdout } = swarms.context
  const names = entry.Names.join(', ')
  const [inDocker, inSkep] = await Promise.all([listOwn(swarms, 'docker', entry), listOwn(swarms, 'skep', entry)])
  if (inSkep.length === 0 && inDocker.length > 0)
    throw conflict(
      `${names} has moved to skep and was removed there: deploy it again, or run "skep migrate back ${entry.Names.join(' ')}"`,
    )
  await ensureStoppedInDocker(swarms, entry, inDocker)
  stdout.write(`Moved ${names} to skep before\n`)
}
