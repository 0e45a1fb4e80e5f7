import { messageOf } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import { describeRecovery } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import type { Context } from '../../context.js'
import { inTime, Sessions } from '../hosts.js'
import { readSwarmJournal } from '../journal.js'
import { checkDependents } from './dependents.js'
import { checkLeftInDocker } from './left-in-docker.js'
import { surveyHost, type HostSurvey } from './survey-host.js'
import { checkDockersSwarm, listObjects, listSwarmDependents, noObjects } from './swarms.js'
import { Verdict } from './verdict.js'

interface RemovalOptions {
  /** The values of `--from`. */
  from: readonly string[]
  dockerRoot: string | undefined
}

/** Examines all nodes of skep's swarm, or the one host of a daemon that manages none. Changes nothing. */
export async function checkRemoval(
  context: Context,
  { from, dockerRoot }: RemovalOptions,
): Promise<{ hosts: [string, Verdict][]; swarm: Verdict }> {
  const { api, clock } = context
  const swarm = new Verdict()
  const { Swarm: membership } = await api.system.info()
  const isManager = membership?.ControlAvailable === true
  if (!isManager && (membership?.LocalNodeState ?? 'inactive') !== 'inactive')
    swarm.unknown.push("The services and other nodes of skep's swarm were not examined. Run this on a working manager.")

  using sessions = new Sessions(context, false)
  const { members, reasons } = isManager
    ? await sessions.openMembers(from)
    : { members: [await sessions.openLocal(from)], reasons: [] }
  swarm.unknown.push(...reasons.sort().map((reason) => `A node was not examined. ${reason}.`))
  const hosts = await Promise.all(
    members
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map(async (member) => {
        const verdict = new Verdict()
        const survey = await surveyHost(clock, member, dockerRoot).catch((thrown: unknown) => {
          verdict.unknown.push(`This host was not examined. ${asSentence(messageOf(thrown))}`)
        })
        return { name: member.name, verdict, survey: survey ?? undefined }
      }),
  )
  const surveys = hosts.flatMap(({ survey }) => survey ?? [])
  const objects = isManager ? await listObjects(api) : noObjects
  const entries = isManager ? (await readSwarmJournal(api)).entries : []

  const skepsVolumes = new Set(surveys.flatMap(({ skep }) => skep.volumes.map(({ Name }) => Name)))
  const ofSwarm = listSwarmDependents(objects, surveys, entries)
  for (const { survey, verdict } of hosts) {
    if (!survey) continue
    verdict.breaks.push(...listUnfinished(survey.entries), ...survey.facts.Breaks)
    const { Breaks, Unknown } = survey.facts.Jobs
    verdict.breaks.push(...Breaks)
    verdict.unknown.push(...Unknown)
    checkLeftInDocker(survey, entries, skepsVolumes, verdict)
    checkDependents(survey.facts.Dependents, survey, verdict)
    checkDependents(ofSwarm, survey, swarm)
  }
  swarm.breaks.push(...listUnfinished(entries))
  for (const { host } of listDockersManagers(surveys))
    await inTime(clock, checkDockersSwarm(host.docker, surveys, objects, entries, swarm)).catch((thrown: unknown) =>
      swarm.unknown.push(`Docker's swarm does not answer on ${host.name}. ${asSentence(messageOf(thrown))}`),
    )
  return { hosts: hosts.map(({ name, verdict }) => [name, verdict]), swarm }
}

function listUnfinished(entries: readonly Entry[]): string[] {
  return entries
    .filter(({ Phase }) => Phase !== 'in-skep' && Phase !== 'in-docker')
    .map((entry) => `The migration of ${entry.Names.join(', ')} is unfinished. ${asSentence(describeRecovery(entry))}`)
}

/** Returns one manager of each of Docker's swarms, because the hosts may be in several. */
function listDockersManagers(surveys: readonly HostSurvey[]): HostSurvey[] {
  const managers = surveys.filter(({ docker }) => docker?.info.Swarm?.ControlAvailable)
  return [...new Map(managers.map((one) => [one.docker?.info.Swarm?.Cluster?.ID, one])).values()]
}
