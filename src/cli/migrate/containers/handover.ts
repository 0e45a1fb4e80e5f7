/** The containers' part in the phases of a migration. Each function can be repeated after an interruption. */
import { conflict, messageOf } from '#base/errors.js'
import type { Side } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { dockerIdLabel, movedSuffix } from '#model/hosts/moved-containers.js'
import { labelOf } from '../../compose/names.js'
import { inOrder, reverseDependencies } from '../../compose/order.js'
import { waitUntil } from '../../wait-until.js'
import { onEach, type Swarms } from '../hosts.js'
import { findImage } from '../images.js'
import {
  findRecord,
  isInProject,
  isRenamed,
  isUp,
  labelsOf,
  listOwnContainers,
  networkNamesOf,
  onEachHost,
  type Container,
} from './containers.js'
import { copyOwnFiles, findOwnFiles } from './files.js'
import { orderOf } from './health.js'
import { imageNameOf } from './images.js'
import { createNetworks, reconnectInDocker, removeNetworks } from './networks.js'
import { containerRequest } from './request.js'

const detachMaxMs = 5_000

const isRecorded = (entry: Entry, one: Container): boolean => findRecord(entry, one)?.Id === one.id

/** Leaves the containers in Docker, where neither a reboot nor a script's `docker start` brings them back. */
export async function stopContainersInDocker(swarms: Swarms, entry: Entry): Promise<void> {
  const isLeaving = entry.Phase === 'leaving-docker'
  await onEachHost(swarms, 'docker', entry, async (all, { docker }) => {
    // A new container makes the move fail, and has to go on running then. One with `--rm` would lose its data.
    const containers = all.filter((one) => isRecorded(entry, one) || !(isLeaving || one.details.HostConfig?.AutoRemove))
    for (const { name } of isLeaving ? [] : containers.filter(isUp))
      swarms.context.stderr.write(
        `Stopping ${name} in Docker again. What it has written to volumes there is not copied\n`,
      )
    await stop('docker', containers, async (one) => {
      if ((one.details.HostConfig?.RestartPolicy?.Name || 'no') !== 'no')
        await docker.containers.update(one.id, { RestartPolicy: { Name: 'no' } })
    })
    for (const one of containers)
      if (isRecorded(entry, one) && !isRenamed(one)) await docker.containers.rename(one.id, one.name + movedSuffix)
  })
}

/** Copying may take hours, in which somebody can run `docker compose up`, or a container can end. */
export async function checkContainersUnchanged(swarms: Swarms, entry: Entry, mustBeStopped: boolean): Promise<void> {
  const present = await listOwnContainers(swarms, 'docker', entry)
  const hasChanged = (one: Container): boolean => {
    if (!isRecorded(entry, one)) return true
    if (mustBeStopped) return isUp(one)
    return entry.Phase === 'in-docker' && isUp(one) !== findRecord(entry, one)?.IsRunning
  }
  const changed =
    present.find(hasChanged)?.name ?? entry.Containers?.find(({ Id }) => !present.some(({ id }) => id === Id))?.Name
  if (changed !== undefined) throw conflict(`${changed} has changed in Docker during the copy: repeat the command`)
}

/** Docker's containers are stopped. Their settings on these networks stay, and a return creates the networks again. */
export async function removeNetworksFromDocker({ hosts }: Swarms, entry: Entry): Promise<void> {
  await onEach(hosts, (host) => removeNetworks(host, 'docker', entry))
}

/** Gives skep the networks, and creates the containers with their own files. Docker's are stopped. */
export async function createContainersInSkep(swarms: Swarms, entry: Entry): Promise<void> {
  await onEachHost(swarms, 'docker', entry, async (all, host) => {
    const { docker, skep } = host
    const containers = all.filter((one) => isRecorded(entry, one))
    const lost = entry.Containers?.find(({ Host, Id }) => Host === host.id && !containers.some(({ id }) => id === Id))
    if (lost) throw conflict(`Docker no longer has the container ${lost.Name}`)
    const takeNetworks = async (): Promise<void> => {
      // After an interruption, `docker compose up` may have created them again.
      await removeNetworks(host, 'docker', entry)
      await createNetworks(host, 'skep', entry)
    }
    const [files, present] = await Promise.all([
      Promise.all(containers.map((one) => findOwnFiles(docker, one))),
      skep.containers.list({ all: true, filters: { label: [dockerIdLabel] } }),
      takeNetworks(),
    ])
    await inOrder(orderOf(containers), async (id) => {
      const at = containers.findIndex((one) => one.id === id)
      const [one, own] = [containers[at], files[at]]
      const begun = present.find(({ Labels }) => Labels?.[dockerIdLabel] === id)
      if (!one || !own || (begun && begun.State !== 'created')) return
      await copyOwnFiles(
        { api: docker, id },
        { api: skep, id: begun?.Id ?? (await create(entry, containers, one)) },
        own,
      )
    })
  })
}

async function create(entry: Entry, all: readonly Container[], one: Container): Promise<string> {
  const { skep } = one.host
  const { Image: image = '', RestartPolicy = {} } = findRecord(entry, one) ?? {}
  const named = (await findImage(skep, imageNameOf(one)))?.Id
  const request = containerRequest(all, one)
  request.Image = named === image ? imageNameOf(one) : image
  request.HostConfig = { ...request.HostConfig, RestartPolicy }
  // `compose up` replaces the container once the name means another image than this.
  if (isInProject(one)) request.Labels = { ...request.Labels, [labelOf.image]: named ?? image }
  return (await skep.containers.create(request, { name: one.name })).Id ?? ''
}

export async function stopContainersInSkep(swarms: Swarms, entry: Entry): Promise<void> {
  await onEachHost(swarms, 'skep', entry, (containers) => stop('skep', containers))
}

/** Gives Docker's containers the files of skep's, and removes those with their networks. The volumes stay. */
export async function removeContainersFromSkep(swarms: Swarms, entry: Entry): Promise<void> {
  await onEachHost(swarms, 'skep', entry, async (containers, host) => {
    const { docker, skep } = host
    const inDocker = (await docker.containers.list({ all: true })).map(({ Id }) => Id)
    for (const one of containers) {
      const original = labelsOf(one)[dockerIdLabel] ?? ''
      if (!entry.KeepsDockersData && inDocker.includes(original) && one.details.State?.Status !== 'created')
        await copyOwnFiles({ api: skep, id: one.id }, { api: docker, id: original }, await findOwnFiles(skep, one))
      await skep.containers.remove(one.id)
    }
    await removeNetworks(host, 'skep', entry, ({ Scope }) => Scope !== 'swarm')
    // A stack has replaced the bridges by these. The managers hear of a container's end a moment later.
    const removeOverlays = (): Promise<string[]> => removeNetworks(host, 'skep', entry).then(() => [])
    await waitUntil(swarms.context, detachMaxMs, removeOverlays).catch((thrown: unknown) =>
      swarms.context.stderr.write(`Warning: skep keeps a network, which you have to remove: ${messageOf(thrown)}\n`),
    )
  })
}

/** Gives Docker's containers their networks, names and restart policies again. */
export async function restoreContainersInDocker(swarms: Swarms, entry: Entry): Promise<void> {
  await onEachHost(swarms, 'docker', entry, async (containers, host) => {
    const { docker } = host
    await createNetworks(host, 'docker', entry)
    await reconnectInDocker(host, containers.flatMap(networkNamesOf))
    for (const one of containers) {
      const record = findRecord(entry, one)
      if (!record) continue
      if (isRenamed(one)) await docker.containers.rename(one.id, one.name)
      await docker.containers.update(one.id, { RestartPolicy: record.RestartPolicy })
    }
  })
}

/** Each container stops after those that depend on it, with its own signal and grace period. */
function stop(
  side: Side,
  containers: readonly Container[],
  prepare?: (one: Container) => Promise<void>,
): Promise<void> {
  return inOrder(reverseDependencies(orderOf(containers)), async (id) => {
    const one = containers.find((other) => other.id === id)
    if (!one) return
    await prepare?.(one)
    await one.host[side].containers.stop(id)
  })
}
