import { conflict, messageOf } from '#base/errors.js'
import { holdAnonymous, nameInDocker, removeHolders, renameAnonymous } from './anonymous-handover.js'
import { listCarriedMounts } from './carried-mounts.js'
import {
  removeContainersFromSkep,
  restoreContainersInDocker,
  stopContainersInDocker,
  stopContainersInSkep,
} from './containers/handover.js'
import { startContainers } from './containers/health.js'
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
import { findSites, waitForSites } from './sites.js'
import { listOwn } from './survey.js'
import { copyVolumes, formerNamesOf, setAside } from './volumes.js'
import { findRunning, findStoppingInDocker, stopTimeoutMs, waitForBoth, waitWithProgress } from './wait.js'

/** Takes a group from its present phase to `in-docker`. Returns false if a service is as unhealthy there as it was before. */
export async function moveToDocker(
  swarms: Swarms,
  journal: Journal,
  plan: ReturnPlan,
  timeoutMs: number | undefined,
): Promise<boolean> {
  const { stdout, stderr } = swarms.context
  const { entry } = plan
  const title = entry.Names.join(', ')
  const hasData = entry.Phase === 'leaving-docker' || entry.Phase === 'starting-in-docker'
  const pausedAtMs = hasData ? undefined : await leaveSkep(swarms, journal, plan)
  // Docker goes on with a stop whose command has died, and would end a container that has just been found running.
  if (entry.Phase === 'leaving-docker')
    await stopContainersInDocker(swarms, entry).catch((thrown: unknown) =>
      stderr.write(`Warning: ${messageOf(thrown)}\n`),
    )
  await journal.write(entry, 'starting-in-docker')
  stdout.write(`Starting ${title} in Docker\n`)
  await restoreReplicas(swarms, await listOwn(swarms, 'docker', entry), entry.Places)
  const stopped = await listOwn(swarms, 'docker', entry)
  // Docker would start a new task beside one that an interrupted move has told to stop, on the same volume.
  if (hasData) await waitWithProgress(swarms, stopTimeoutMs(stopped), () => findStoppingInDocker(swarms, stopped))
  // The mounts come with the start. Docker may wait a minute between two updates that both replace a task.
  const services = await nameInDocker(swarms, entry)
  for (const { Spec } of services)
    for (const { Path } of listCarriedMounts(Spec))
      stderr.write(
        `Note: ${Spec.Name} keeps its files at ${Path} in a named volume. Add that volume to its file, or the next deployment to Docker drops it\n`,
      )
  await startInDocker(swarms, services, entry.Places)
  await restoreContainersInDocker(swarms, entry)
  stdout.write('Waiting until the services are healthy\n')
  const originals = services.map((service) => ({ ...service, Spec: originalSpec(service.Spec) }))
  const [health, containersSinceMs] = await waitForBoth(
    waitUntilHealthy(swarms, 'docker', originals, entry.Places, timeoutMs),
    startContainers(swarms, 'docker', entry, timeoutMs),
  )
  const healthyAtMs = Math.max(health.sinceMs, containersSinceMs)
  await releaseInDocker(swarms, services)
  const trouble = health.trouble ?? (await waitForSites(swarms, entry.Sites, timeoutMs))
  await removeHolders(swarms, entry).catch((thrown: unknown) => stderr.write(`Warning: ${messageOf(thrown)}\n`))
  // Under their own names, the outdated volumes would serve the next deployment to skep.
  await setAside(swarms, 'skep', entry.Volumes).catch((thrown: unknown) => {
    throw conflict(`Docker serves ${title}, but skep's volumes are not set aside yet: ${messageOf(thrown)}`)
  })
  entry.Sites = []
  await journal.write(entry, 'in-docker')
  if (trouble === undefined) stdout.write(`Returned ${title} to Docker${describePause(pausedAtMs, healthyAtMs)}\n`)
  else stderr.write(`Docker has ${title} again, but not all services are healthy there: ${trouble}\n`)
  return trouble === undefined
}

/** `toMs` is 0 if nothing has run. */
export function describePause(fromMs: number | undefined, toMs: number): string {
  return fromMs === undefined || toMs < fromMs ? '' : ` after a pause of ${((toMs - fromMs) / 1000).toFixed(1)} s`
}

/** `services` are those of the entry in Docker. */
export async function ensureStoppedInDocker(swarms: Swarms, entry: Entry, services: readonly Service[]): Promise<void> {
  await waitForBoth(stopServicesInDocker(swarms, entry, services), stopContainersInDocker(swarms, entry))
}

async function stopServicesInDocker(swarms: Swarms, entry: Entry, services: readonly Service[]): Promise<void> {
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
    await onEach(swarms.hosts, (host) => {
      const named = entry.Volumes[host.id]?.filter((name) => formerNamesOf(entry, host)[name] === undefined)
      return host.run({ Kind: 'examine', Side: 'skep', Volumes: named ?? [] })
    })
  if (wasServing) entry.Sites = await findSites(swarms, 'skep', services, entry.Names)
  if (!entry.KeepsDockersData && entry.Phase !== 'leaving-skep') await holdAnonymous(swarms, entry, 'skep')
  await journal.write(entry, 'leaving-skep')
  const pausedAtMs = clock.monotonicMs()
  stdout.write(`Stopping ${entry.Names.join(', ')} in skep\n`)
  if (ids.length > 0) await swarms.skep.plans.apply({ RemovedServices: ids })
  await stopContainersInSkep(swarms, entry)
  await removeContainersFromSkep(swarms, entry)
  await waitWithProgress(swarms, stopTimeoutMs(services), () =>
    findRunning(swarms, 'skep', entry.Removed, entry.Services, services),
  )
  if (!entry.KeepsDockersData) {
    await renameAnonymous(swarms, entry, 'skep')
    stdout.write('Copying the last changes\n')
    await copyVolumes(swarms, entry, 'docker', true)
    await setAside(swarms, 'docker', entry.Outdated ?? {})
  }
  const [again] = await listOwn(swarms, 'skep', entry)
  if (again) throw conflict(`${again.Spec.Name} was deployed to skep again meanwhile`)
  return wasServing ? pausedAtMs : undefined
}
