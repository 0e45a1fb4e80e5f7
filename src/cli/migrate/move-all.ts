import { conflict } from '#base/errors.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import { isUp, listOwnContainers, listSuccessors } from './containers/containers.js'
import { checkContainersServing } from './containers/health.js'
import { pauseOnly } from './docker-services.js'
import { describeSettings } from './docker-settings.js'
import { checkServing } from './health.js'
import type { Swarms } from './hosts.js'
import { Journal, type Entry } from './journal.js'
import { checkObjects, copyObjects } from './objects.js'
import { planMove, type Plan } from './plan.js'
import {
  findLeftBehind,
  findReturning,
  findUnknownNames,
  findUnnamed,
  findUnused,
  listGroups,
  selectGroups,
} from './selection.js'
import type { Group } from './services.js'
import { listOwn, surveyBoth } from './survey.js'
import { ensureStoppedInDocker } from './to-docker.js'
import { moveToSkep, type MoveOptions } from './to-skep.js'

/** Moves the named stacks or projects, one group after the other. Without names, all. Returns the exit code. */
export async function moveAll(swarms: Swarms, names: readonly string[], options: MoveOptions): Promise<number> {
  const { context, isLocal } = swarms
  const takesUnused = names.length === 0 && !isLocal
  const journal = await Journal.read(swarms)
  let surveys = await surveyBoth(swarms)
  const groups = selectGroups(listGroups(swarms, surveys.docker, journal), names)
  const entryOf = ({ names: [name = ''] }: Group): Entry | undefined => journal.find(name)
  const moved = groups.flatMap((group) => entryOf(group) ?? []).filter(({ Phase }) => Phase === 'in-skep')
  const faults = [
    ...swarms.faults,
    ...findUnknownNames(swarms, groups, names, surveys.docker.standalone),
    ...findUnnamed(groups, names, isLocal ? 'compose' : 'stack'),
  ]
  const plans: Plan[] = []
  for (const group of groups.filter((one) => entryOf(one)?.Phase !== 'in-skep')) {
    const returning = findReturning(journal, group)
    if (returning.length === 0) plans.push(await planMove(swarms, surveys, group, entryOf(group), options))
    faults.push(...returning)
  }
  const notes = plans.length > 0 ? await describeSettings(swarms.hosts) : []
  if (takesUnused)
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
  if (takesUnused && Object.values(unused).flat().length > 0) {
    context.stdout.write('Copying the networks, configs and secrets that no service uses\n')
    await copyObjects(swarms, unused, surveys.skep)
  }
  const left = moved.flatMap((entry) => findLeftBehind(surveys, entry))
  if (left.length > 0) throw conflict(left.join('\n'))
  for (const entry of moved) {
    await checkServing(swarms, 'skep', await listOwn(swarms, 'skep', entry), options.timeoutMs)
    await checkContainersServing(swarms, 'skep', entry)
  }
  return 0
}

/** Stops what somebody has started in Docker again. Its data is never copied over skep's. */
async function keepInSkep(swarms: Swarms, entry: Entry): Promise<void> {
  const { stdout } = swarms.context
  const names = entry.Names.join(', ')
  const [inDocker, inSkep] = await Promise.all([listOwn(swarms, 'docker', entry), listOwn(swarms, 'skep', entry)])
  const isInSkep = [inSkep, await listOwnContainers(swarms, 'skep', entry), await listSuccessors(swarms, entry)].some(
    ({ length }) => length > 0,
  )
  if (!isInSkep && (inDocker.length > 0 || (await listOwnContainers(swarms, 'docker', entry)).some(isUp)))
    throw conflict(
      `${names} has moved to skep and was removed there: deploy it again, or run "skep migrate back ${entry.Names.join(' ')}"`,
    )
  await ensureStoppedInDocker(swarms, entry, inDocker)
  stdout.write(`Moved ${names} to skep before\n`)
}
