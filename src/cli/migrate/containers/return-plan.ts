/** The containers' part in the plan of a return to Docker. */
import { listSome } from '#base/list-some.js'
import { isRunning, nameOfContainer } from '#model/hosts/docker-contents.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { dockerIdLabel, movedSuffix } from '#model/hosts/moved-containers.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Host, Swarms } from '../hosts.js'
import { findOverlap } from '../requests.js'
import type { Survey } from '../survey.js'
import { isPlain, type HostVolume } from '../volumes.js'
import {
  findLost,
  findRecord,
  isUp,
  labelsOf,
  listContainers,
  listSuccessors,
  networkNamesOf,
  onEachHost,
  volumeNamesOf,
  type Container,
} from './containers.js'
import { findOwnFiles, findRevived } from './files.js'
import { isPlaceholder, networksOn } from './networks.js'
import { listWritten } from './sharing.js'

export interface ContainerReturn {
  /** skep's containers. */
  containers: Container[]
  /** skep's volumes that these use, or that Docker's will use again. */
  volumes: HostVolume[]
  faults: string[]
  /** Losses that the user can accept with `--force`. */
  losses: string[]
  notes: string[]
}

export async function planContainerReturn(swarms: Swarms, entry: Entry, skep: Survey): Promise<ContainerReturn> {
  const plan: ContainerReturn = { containers: [], volumes: [], faults: [], losses: [], notes: [] }
  const describeStack = (name: string): string =>
    `${name} has become a stack: run "skep stack rm ${name}" first. It keeps the volumes, and may fail to remove a network, which the return then does`
  // A move that has failed returns also if an unrelated stack has the project's name.
  if (entry.Phase === 'in-skep') plan.faults.push(...(await listSuccessors(swarms, entry)).map(describeStack))
  await onEachHost(swarms, 'skep', entry, async (inSkep, host) => {
    const inDocker = await listContainers(host, 'docker', entry.Names)
    const names = [...inSkep, ...inDocker].flatMap(volumeNamesOf)
    const volumes = (skep.volumes.get(host.id) ?? []).filter(({ Name = '' }) => names.includes(Name))
    plan.containers.push(...inSkep)
    plan.volumes.push(...volumes.map((volume) => ({ name: volume.Name ?? '', volume, host, isCurrent: true })))
    compare(host, entry, inDocker, inSkep, plan)
    plan.faults.push(...findLost(host, entry, inDocker), ...(await findMissingNetworks(host, entry, inDocker)))
    if (entry.Phase === 'in-skep' && !entry.KeepsDockersData)
      plan.notes.push(...(await describeDeleted(inDocker, inSkep)))
    const copied = volumes.filter(isPlain).map(({ Name }) => Name)
    const written = inDocker.flatMap(({ details }) => listWritten(details.Mounts))
    for (const other of await host.skep.containers.list({ all: true })) {
      const { Id: id, Mounts: mounts = [], NetworkSettings: settings, Labels: labels } = other
      if (inSkep.some((one) => one.id === id) || entry.Services.includes(labels?.[serviceNameLabel] ?? '')) continue
      const stack = labels?.[stackLabel] ?? ''
      if (entry.IsLocal && entry.Names.includes(stack)) {
        if (isRunning(other)) plan.faults.push(describeStack(stack))
        continue
      }
      const subject = `${host.name}: skep's container ${nameOfContainer(other)}`
      const volume = mounts.find(({ Name }) => copied.includes(Name))
      const network = networksOn(host, entry).find(({ Name = '' }) => settings?.Networks?.[Name])
      const path = listWritten(mounts).find((one) => written.includes(one))
      // `checkSources` names the running users of a volume.
      if (!isRunning(other)) {
        if (volume && !labels?.[serviceNameLabel])
          plan.faults.push(`${subject} has the volume ${volume.Name} too: remove it`)
      } else if (network) plan.faults.push(`${subject} is on the network ${network.Name}, which returns: stop it`)
      else if (path !== undefined) plan.losses.push(`${subject} keeps writing to ${path}, beside Docker's`)
    }
  })
  return plan
}

/** The records, in which a container that was started in skep starts in Docker too. */
export function withStarted(entry: Entry, inSkep: readonly Container[]): NonNullable<Entry['Containers']> {
  const started = inSkep.filter(isUp).map((one) => findRecord(entry, one))
  return (entry.Containers ?? []).map((record) => ({
    ...record,
    IsRunning: record.IsRunning || started.includes(record),
  }))
}

function compare(
  host: Host,
  entry: Entry,
  inDocker: readonly Container[],
  inSkep: readonly Container[],
  { faults, losses }: ContainerReturn,
): void {
  for (const { Name: name, Id: id, IsRunning } of entry.Containers?.filter(({ Host }) => Host === host.id) ?? []) {
    if (IsRunning && entry.Phase === 'in-skep' && !inSkep.some((other) => other.name === name))
      losses.push(`${name} is gone from skep, and Docker would run what it had on the new data`)
    const [one, second] = inDocker.filter((other) => other.name === name)
    if (second) faults.push(`Docker has both ${name} and ${name}${movedSuffix}: remove one`)
    else if (one && one.id !== id) {
      const now = inSkep.filter((other) => other.name === name).flatMap(volumeNamesOf)
      for (const volume of now.filter((other) => !volumeNamesOf(one).includes(other)))
        losses.push(`${name} was created again in Docker, and starts there without the volume ${volume}`)
    }
  }
  for (const { name } of inSkep.filter((one) => labelsOf(one)[dockerIdLabel] === undefined))
    losses.push(`${name} was added or replaced in skep, and Docker would run what it had on the new data`)
}

async function describeDeleted(inDocker: readonly Container[], inSkep: readonly Container[]): Promise<string[]> {
  const notes: string[] = []
  for (const one of inSkep) {
    const { name, id, host, details } = one
    const original = inDocker.find((other) => other.id === labelsOf(one)[dockerIdLabel])
    if (!original || details.State?.Status === 'created') continue
    const [before, now] = await Promise.all([
      host.docker.containers.changes(original.id),
      host.skep.containers.changes(id),
    ])
    const paths = findRevived(before, now, await findOwnFiles(host.docker, original))
    if (paths.length > 0) notes.push(`${name} has deleted ${listSome(paths)} in skep, and has them again in Docker`)
  }
  return notes
}

async function findMissingNetworks(host: Host, entry: Entry, inDocker: readonly Container[]): Promise<string[]> {
  const present = (await host.docker.networks.list()).filter((one) => !isPlaceholder(one))
  const isMissing = (name?: string): boolean => !present.some(({ Name }) => Name === name)
  const returning = networksOn(host, entry).filter(({ Name }) => isMissing(Name))
  const displaced = returning.flatMap((network) => {
    const other = findOverlap(network, present)
    const hasFixed = inDocker.some(
      ({ details }) => details.NetworkSettings?.Networks?.[network.Name ?? '']?.IPAMConfig?.IPv4Address,
    )
    return other && hasFixed ? `Docker's network ${other.Name} has the addresses of ${network.Name}: remove it` : []
  })
  // A worker of Docker's swarm lists an overlay network only while it uses it.
  const needed = entry.IsLocal
    ? inDocker.filter((one) => findRecord(entry, one)?.IsRunning).flatMap(networkNamesOf)
    : []
  const lost = needed.filter((name) => isMissing(name) && !returning.some(({ Name }) => Name === name))
  return [...displaced, ...lost.map((name) => `Docker no longer has the network ${name}: create it there`)]
}
