import { conflict, messageOf } from '#base/errors.js'
import {
  listStarted,
  originalSpec,
  preventRollback,
  releaseInDocker,
  restoreReplicas,
  startInDocker,
  stopInDocker,
} from './docker-services.js'
import { waitUntilHealthy } from './health.js'
import { onEach, type Swarms } from './hosts.js'
import { returnImages } from './images.js'
import type { Entry, Journal } from './journal.js'
import type { ReturnPlan } from './return-plan.js'
import type { Service } from './services.js'
import { listOwn } from './survey.js'
import { copyVolumes, setAside } from './volumes.js'
import { findRunning, findStoppingInDocker, stopTimeoutMs, waitWithProgress } from './wait.js'

/** Takes a group from its present phase to `in-docker`. Returns false if a service is as unhealthy there as it was before. */
export async function moveToDocker(
  swarms: Swarms,
  journal: Journal,
  plan: ReturnPlan,
  timeoutMs: number,
): Promise<boolean> {
  const { stdout, stderr } = swarms.context
  const { entry } = plan
  const title = entry.Names.join(', ')
  const hasData = entry.Phase === 'leaving-docker' || entry.Phase === 'starting-in-docker'
  const pausedAtMs = hasData ? undefined : await leaveSkep(swarms, journal, plan)
  await journal.write(entry, 'starting-in-docker')
  stdout.write(`Starting ${title} in Docker\n`)
  await restoreReplicas(swarms, await listOwn(swarms, 'docker', entry), entry.Places)
  const services = await listOwn(swarms, 'docker', entry)
  // Docker would start a new task beside one that an interrupted move has told to stop, on the same volume.
  if (hasData) await waitWithProgress(swarms, stopTimeoutMs(services), () => findStoppingInDocker(swarms, services))
  await startInDocker(swarms, services, entry.Places)
  stdout.write('Waiting until the services are healthy\n')
  const originals = services.map((service) => ({ ...service, Spec: originalSpec(service.Spec) }))
  const { sinceMs, trouble } = await waitUntilHealthy(swarms, 'docker', originals, entry.Places, timeoutMs)
  await releaseInDocker(swarms, services)
  // Under their own names, the outdated volumes would serve the next deployment to skep.
  await setAside(swarms, 'skep', entry.Volumes).catch((thrown: unknown) => {
    throw conflict(`Docker serves ${title}, but skep's volumes are not set aside yet: ${messageOf(thrown)}`)
  })
  await journal.write(entry, 'in-docker')
  if (trouble === undefined) stdout.write(`Returned ${title} to Docker${describePause(pausedAtMs, sinceMs)}\n`)
  else stderr.write(`Docker has ${title} again, but not all services are healthy there: ${trouble}\n`)
  return trouble === undefined
}

export function describePause(fromMs: number | undefined, toMs: number): string {
  return fromMs === undefined ? '' : ` after a pause of ${((toMs - fromMs) / 1000).toFixed(1)} s`
}

/** `services` are those of the entry in Docker. */
export async function ensureStoppedInDocker(swarms: Swarms, entry: Entry, services: readonly Service[]): Promise<void> {
  const started = listStarted(services, entry.Places)
  for (const { Spec } of entry.Phase === 'leaving-docker' ? [] : started)
    swarms.context.stderr.write(
      `Stopping ${Spec.Name} in Docker again. What it has written to volumes there is not copied\n`,
    )
  await stopInDocker(swarms, started)
  const ids = services.map(({ ID }) => ID)
  await waitWithProgress(swarms, stopTimeoutMs(services), () =>
    findRunning(swarms, 'docker', ids, entry.Services, services),
  )
  await preventRollback(swarms, services)
}

/** Returns when the pause began, if that was in this command. */
async function leaveSkep(swarms: Swarms, journal: Journal, { entry }: ReturnPlan): Promise<number | undefined> {
  const { stdout, clock } = swarms.context
  const wasServing = entry.Phase === 'in-skep'
  if (wasServing) await returnImages(swarms, await listOwn(swarms, 'docker', entry), entry.Places)
  if (!entry.KeepsDockersData) {
    await ensureStoppedInDocker(swarms, entry, await listOwn(swarms, 'docker', entry))
    stdout.write('Copying volumes\n')
    await copyVolumes(swarms, entry, 'docker', false)
  }
  const services = await listOwn(swarms, 'skep', entry)
  const ids = services.map(({ ID }) => ID)
  entry.Removed = [...new Set([...entry.Removed, ...ids])]
  // A volume that has moved to another node meanwhile fails here, while skep still serves.
  if (!entry.KeepsDockersData)
    await onEach(swarms.hosts, (host) =>
      host.run({ Kind: 'examine', Side: 'skep', Volumes: entry.Volumes[host.id] ?? [] }),
    )
  await journal.write(entry, 'leaving-skep')
  const pausedAtMs = clock.monotonicMs()
  stdout.write(`Stopping ${entry.Names.join(', ')} in skep\n`)
  if (ids.length > 0) await swarms.skep.plans.apply({ RemovedServices: ids })
  await waitWithProgress(swarms, stopTimeoutMs(services), () =>
    findRunning(swarms, 'skep', entry.Removed, entry.Services, services),
  )
  if (!entry.KeepsDockersData) {
    stdout.write('Copying the last changes\n')
    await copyVolumes(swarms, entry, 'docker', true)
    await setAside(swarms, 'docker', entry.Outdated ?? {})
  }
  const [again] = await listOwn(swarms, 'skep', entry)
  if (again) throw conflict(`${again.Spec.Name} was deployed to skep again meanwhile`)
  return wasServing ? pausedAtMs : undefined
}
