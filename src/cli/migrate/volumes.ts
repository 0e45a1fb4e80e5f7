import { messageOf } from '#base/errors.js'
import type { Volume } from '#model/engine-api/volume.js'
import { serviceNameLabel, type MigrationAnswers, type Side } from '#model/hosts/migration.js'
import type { AnonymousVolume } from '#model/hosts/migration-entry.js'
import { onEach, type Member, type Swarms } from './hosts.js'
import type { Entry } from './journal.js'
import { isGlobal, placesOf, volumeNamesAt, type Place, type Service } from './services.js'
import type { Survey } from './survey.js'

/** The findings of a check. A fault keeps a stack from moving. */
export interface Remarks {
  faults: string[]
  notes: string[]
}

export interface HostVolume {
  name: string
  volume: Volume
  host: Member
  /** False for what a single replica has left on a host where it ran earlier. */
  isCurrent: boolean
}

/** Scaling down keeps the volumes of slots. So many are looked for. */
const slotsMax = 100

/** Only these have their data in the engine's directory. */
export const isPlain = ({ Driver, Options }: Volume): boolean => Driver === 'local' && !Options?.['device']

/** The volumes of the services on all hosts of one swarm. */
export function findVolumes(
  hosts: readonly Member[],
  { volumes }: Pick<Survey, 'volumes'>,
  services: readonly Service[],
  places: readonly Place[],
): HostVolume[] {
  return hosts.flatMap((host) => {
    const [current, all] = [new Set<string>(), new Set<string>()]
    for (const service of services) {
      const own = placesOf(places, service)
      const namesAt = (slot: number): string[] => volumeNamesAt(service, slot, host.name)
      const slots = Math.max(slotsMax, ...own.map(({ Slot }) => Slot))
      const used = own.map((place) => ({ place, names: namesAt(place.Slot) }))
      for (const name of new Set(Array.from({ length: slots + 1 }, (_, slot) => namesAt(slot)).flat())) {
        const [only, second] = used.filter(({ names }) => names.includes(name))
        all.add(name)
        if (!only || second || isGlobal(service) || only.place.Host === host.id) current.add(name)
      }
    }
    return (volumes.get(host.id) ?? []).flatMap((volume) => {
      const { Name: name = '' } = volume
      return all.has(name) ? { name, volume, host, isCurrent: current.has(name) || !isPlain(volume) } : []
    })
  })
}

/** The names of the volumes to copy, by host. */
export function listCopied(volumes: readonly HostVolume[]): Entry['Volumes'] {
  const byHost: Entry['Volumes'] = {}
  for (const { name, volume, host, isCurrent } of volumes)
    if (isCurrent && isPlain(volume)) (byHost[host.id] ??= []).push(name)
  for (const names of Object.values(byHost)) names.sort()
  return byHost
}

/** The names that a host's anonymous volumes have before the pause, by their new ones. */
export function formerNamesOf({ Anonymous = [] }: Entry, { id }: Member): Record<string, string> {
  const renamed = Anonymous.filter(({ Host, From, Name }) => Host === id && From !== Name)
  return Object.fromEntries(renamed.map(({ Name, From }) => [Name, From]))
}

/** Anonymous volumes under their new names. */
export function asHostVolumes(hosts: readonly Member[], anonymous: readonly AnonymousVolume[]): HostVolume[] {
  return hosts.flatMap((host) =>
    anonymous
      .filter(({ Host }) => Host === host.id)
      .map(({ Name }) => ({ name: Name, volume: { Name, Driver: 'local' }, host, isCurrent: true })),
  )
}

/** Measures the volumes that `side` has on a host, and checks that they can be copied. */
export async function checkSources(
  host: Member,
  side: Side,
  { containers, volumes }: Survey,
  entry: Entry,
  { faults }: Remarks,
): Promise<MigrationAnswers['examine']['Volumes']> {
  const former = formerNamesOf(entry, host)
  const present = volumes.get(host.id)?.map(({ Name }) => Name) ?? []
  // After an interruption, an anonymous volume may have either name.
  const names = (entry.Volumes[host.id] ?? []).flatMap((name) =>
    former[name] === undefined ? name : [name, former[name]].filter((one) => present.includes(one)),
  )
  for (const { Names, Labels, Mounts = [] } of containers.get(host.id) ?? []) {
    const used = Mounts.find(({ Name = '' }) => names.includes(Name))
    if (used && !entry.Services.includes(Labels?.[serviceNameLabel] ?? ''))
      faults.push(`${host.name}: the container ${Names?.[0]?.slice(1)} uses the volume ${used.Name} too: stop it`)
  }
  if (names.length === 0) return []
  try {
    const { Volumes: measured, NoRoom: noRoom } = await host.run({ Kind: 'examine', Side: side, Volumes: names })
    const what = `${names.join(', ')}${side === 'docker' ? ', with the way back' : ''}`
    if (noRoom !== undefined) faults.push(`${host.name}: ${what}: ${noRoom}`)
    const ownNames = new Map(Object.entries(former).map(([name, from]) => [from, name]))
    return measured.map((one) => ({ ...one, Name: ownNames.get(one.Name) ?? one.Name }))
  } catch (thrown) {
    faults.push(`${host.name}: ${messageOf(thrown)}`)
    return []
  }
}

/** Makes one pass on all hosts at once. Returns when each has ended it, by its own clock. */
export async function copyVolumes(
  swarms: Swarms,
  entry: Entry,
  to: Side,
  isLast: boolean,
): Promise<Entry['TakenAtMs']> {
  const lost = Object.keys(entry.Volumes).find((id) => !swarms.hosts.some((host) => host.id === id))
  if (lost !== undefined)
    throw new Error(`the node ${lost} has volumes of the stack, and is unreachable. Bring it back`)
  const times = await onEach(swarms.hosts, async (host) => {
    const names = entry.Volumes[host.id] ?? []
    const { Kept, TimeMs } = await host.run({
      Kind: 'copy-volumes',
      To: to,
      Volumes: names,
      IsLast: isLast,
      From: formerNamesOf(entry, host),
    })
    printKept(swarms, to, host, Kept)
    return [host.id, Math.ceil(TimeMs)] as const
  })
  return Object.fromEntries(times)
}

/** Turns volumes of one swarm into old copies, so that no task starts on their data. */
export async function setAside(swarms: Swarms, side: Side, volumes: Entry['Volumes']): Promise<void> {
  await onEach(swarms.members, async (host) => {
    const names = volumes[host.id]
    if (names) printKept(swarms, side, host, (await host.run({ Kind: 'set-aside', Side: side, Volumes: names })).Kept)
  })
}

function printKept({ context }: Swarms, side: Side, host: Member, kept: readonly string[]): void {
  for (const name of kept)
    context.stdout.write(`${side === 'docker' ? 'Docker' : 'skep'} keeps the old copy ${name} on ${host.name}\n`)
}
