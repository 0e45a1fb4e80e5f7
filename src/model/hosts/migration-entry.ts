/** The journal of `skep migrate`. The swarm stores it for stacks, and a host for its Compose projects and containers. */
import type { RestartPolicy } from '../engine-api/container.js'
import type { Network } from '../engine-api/network.js'
import { anyObject, complete, count, flag, listOf, mapOf, maybe, oneOf, text } from '../schema/json-check.js'
import { site, type Site } from './migration-sites.js'

/**
 * The way of a stack or project to skep and back. Each phase is stored before its work begins, and that work can be
 * repeated. Docker has the current data until `starting-in-skep`, and again from `starting-in-docker` on.
 */
export const migrationPhases = [
  'leaving-docker',
  'starting-in-skep',
  'in-skep',
  'leaving-skep',
  'starting-in-docker',
  'in-docker',
] as const
export type MigrationPhase = (typeof migrationPhases)[number]

/** Stacks, hand-made services, Compose projects and plain containers that move together. */
export interface MigrationState {
  Names: string[]
  Services: string[]
  Phase: MigrationPhase
  /** Set if they are containers of one host, which share nothing with a swarm. */
  IsLocal?: boolean
}

/** The host of a slot's last task, by its id in skep. A global service has slot 0 on each. */
export interface Place {
  Service: string
  Slot: number
  Host: string
  State: 'running' | 'complete' | 'down'
}

/** A container that is no task, as Docker had it before the move. */
export interface MovedContainer {
  Host: string
  /** Its id in Docker. */
  Id: string
  Name: string
  /** The name that selects it for a move: its project's name, or its own. */
  Unit: string
  RestartPolicy: RestartPolicy
  IsRunning: boolean
  /** The id of its image in skep, once that is copied. */
  Image?: string
}

/** A network of one host. Only one engine has it at a time, because the host can route its subnet only to one. */
export interface MovedNetwork {
  Host: string
  /** As Docker had it. */
  Network: Network
}

/** An anonymous volume of a task. It gets a name in the pause, and is then copied like any other. */
export interface AnonymousVolume {
  Service: string
  Slot: number
  Host: string
  /** The mount path in the container. */
  Path: string
  /** The engine that the task leaves, and the volume's name there before the pause. */
  Side: 'docker' | 'skep'
  From: string
  Name: string
}

/** All that the next command needs to finish or undo a migration. Hosts are named by their ids in skep. */
export interface Entry extends MigrationState {
  /** The hosts that ran the tasks in the swarm that they left last. */
  Places: Place[]
  Containers?: MovedContainer[]
  Networks?: MovedNetwork[]
  /** The copied volumes of each host. */
  Volumes: Record<string, string[]>
  /** The anonymous volumes, whose new names are also in `Volumes`. */
  Anonymous?: AnonymousVolume[]
  /** The sites that answered before the current pause, and must answer after it. */
  Sites?: Site[]
  /** Set by a return: Docker's volumes of each host whose data is on another host by now. */
  Outdated?: Record<string, string[]>
  /** When each host took Docker's volumes, by its own clock. */
  TakenAtMs: Record<string, number>
  /** By the names of services: a digest of what skep was given to run. */
  Digests: Record<string, string>
  /** The ids of the services that are being removed from skep. */
  Removed: string[]
  /** Set if the user has chosen to return without skep's data. */
  KeepsDockersData?: boolean
}

const names = listOf(text)
const stateFields = { Names: names, Services: names, Phase: oneOf(...migrationPhases), IsLocal: maybe(flag) }
const place = complete<Place>({ Service: text, Slot: count, Host: text, State: oneOf('running', 'complete', 'down') })
const container = complete<MovedContainer>({
  Host: text,
  Id: text,
  Name: text,
  Unit: text,
  RestartPolicy: anyObject,
  IsRunning: flag,
  Image: maybe(text),
})

export const anonymousVolume = complete<AnonymousVolume>({
  Service: text,
  Slot: count,
  Host: text,
  Path: text,
  Side: oneOf('docker', 'skep'),
  From: text,
  Name: text,
})

export const migrationStates = listOf(complete<MigrationState>(stateFields))

/** Reads the data of the journal's config. A user's own config may have its name, and has no states. */
export function parseJournalStates(data: Uint8Array): MigrationState[] {
  try {
    return migrationStates(JSON.parse(new TextDecoder().decode(data)), '')
  } catch {
    return []
  }
}

export const migrationEntries = listOf(
  complete<Entry>({
    ...stateFields,
    Places: listOf(place),
    Containers: maybe(listOf(container)),
    Networks: maybe(listOf(complete<MovedNetwork>({ Host: text, Network: anyObject }))),
    Volumes: mapOf(names),
    Anonymous: maybe(listOf(anonymousVolume)),
    Sites: maybe(listOf(site)),
    Outdated: maybe(mapOf(names)),
    TakenAtMs: mapOf(count),
    Digests: mapOf(text),
    Removed: names,
    KeepsDockersData: maybe(flag),
  }),
)
