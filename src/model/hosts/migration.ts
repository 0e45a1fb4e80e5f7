/** The messages between `skep migrate` and the nodes. */
import { flag, listOf, mapOf, maybe, oneOf, text, variants } from '../schema/json-check.js'
import type { RemovalFacts, RemovalQuestion } from './docker-removal.js'
import {
  anonymousVolume,
  migrationEntries,
  migrationStates,
  type AnonymousVolume,
  type Entry,
  type MigrationState,
} from './migration-entry.js'
import { siteProbe, type SiteProbe } from './migration-sites.js'

export type Side = 'docker' | 'skep'

export type MigrationStep =
  /** Changes nothing. `Side` has the data. */
  | { Kind: 'examine'; Side: Side; Volumes: string[] }
  | { Kind: 'copy-image'; Id: string; Name: string }
  /** The last pass needs the volumes unused, and puts the copies in their place. `From` has the earlier names of anonymous ones. */
  | { Kind: 'copy-volumes'; To: Side; Volumes: string[]; IsLast: boolean; From?: Record<string, string> }
  /** Renames those of the volumes that `Side` has. After Docker's turn, the node gives their copies to the new tasks. */
  | { Kind: 'name-volumes'; Side: Side; Volumes: AnonymousVolume[] }
  /** These two change nothing. */
  | { Kind: 'compare-settings' }
  | { Kind: 'probe'; Sites: SiteProbe[] }
  /** Turns volumes into old copies. */
  | { Kind: 'set-aside'; Side: Side; Volumes: string[] }
  | { Kind: 'record'; DockerNodeId: string; States: MigrationState[] }
  /** Changes nothing, and needs no dockerd. */
  | ({ Kind: 'check-removal' } & RemovalQuestion)
  /** The host's own journal, of the containers that move without a swarm. */
  | { Kind: 'read-journal' }
  | { Kind: 'write-journal'; Entries: Entry[] }

export interface MigrationAnswers {
  examine: {
    /** Only those that are not empty. */
    Volumes: { Name: string; Bytes: number; ChangedAtMs: number }[]
    /** Why the other side has no room for them. */
    NoRoom?: string
    /** The host's directories with programs and their libraries. */
    ProgramFolders: string[]
  }
  /** The image's id in skep. */
  'copy-image': { Id: string }
  /** `Kept` names the old copies of what was replaced. The time is the host's. */
  'copy-volumes': { Kept: string[]; TimeMs: number }
  'set-aside': { Kept: string[] }
  /** The new names of the volumes that have files in Docker. */
  'name-volumes': { Filled: string[] }
  /** `Missing` has dockerd's settings that skepd lacks, in the form of its `ConfigFile`. */
  'compare-settings': { Missing: Record<string, unknown>; ConfigFile: string; Notes: string[] }
  probe: { Answers: number[] }
  record: object
  'read-journal': { Entries: Entry[] }
  'write-journal': object
  'check-removal': RemovalFacts
}

const side = oneOf('docker', 'skep')
const names = listOf(text)

export const migrationStep = variants<MigrationStep, 'Kind'>('Kind', {
  examine: { Side: side, Volumes: names },
  'copy-image': { Id: text, Name: text },
  'copy-volumes': { To: side, Volumes: names, IsLast: flag, From: maybe(mapOf(text)) },
  'name-volumes': { Side: side, Volumes: listOf(anonymousVolume) },
  'compare-settings': {},
  probe: { Sites: listOf(siteProbe) },
  'set-aside': { Side: side, Volumes: names },
  record: { DockerNodeId: text, States: migrationStates },
  'read-journal': {},
  'write-journal': { Entries: migrationEntries },
  'check-removal': { DockerRoot: maybe(text), Volumes: maybe(names) },
})

/** The config of skep's swarm that has the state of all migrations of stacks. */
export const journalName = 'skep-migration'

/** A node ends the session of a command that has sent nothing for so long, such as one on a sleeping laptop. */
export const migrationSilenceMaxMs = 60_000

/** Both engines set it on the containers of tasks. */
export const serviceNameLabel = 'com.docker.swarm.service.name'

/** On a container that only keeps an anonymous volume during a pause: the name of the volume's service. */
export const holderLabel = 'skep.migration.holder'

/** On a node: the id of its host in Docker's swarm, which Compose files go on naming in constraints. */
export const dockerNodeIdLabel = 'skep.migration.node-id'

/** On a service: the published ports that its owner has left to Docker to choose, separated by commas. */
export const chosenPortsLabel = 'skep.migration.chosen-ports'

/** On a service of a moved stack: `skep stack deploy` ignores the keys of its file that Docker has ignored. */
export const ignoreKeysLabel = 'skep.migration.ignore-keys'

/** `/var/run` is a link to `/run`. */
export function isSameSocket(a: string, b: string): boolean {
  return a.replace(/^\/var\/run\//, '/run/') === b.replace(/^\/var\/run\//, '/run/')
}

/** The command that moves these names to skep, in quotes. */
export function describeMove({ Names, IsLocal }: Pick<MigrationState, 'Names' | 'IsLocal'>): string {
  return `"skep migrate ${IsLocal ? 'compose' : 'stack'} ${Names.join(' ')}"`
}

/** The commands that end an interrupted migration. */
export function describeRecovery(state: MigrationState): string {
  const { Names, Phase } = state
  const back = `"skep migrate back ${Names.join(' ')}"`
  return Phase === 'leaving-skep' || Phase === 'starting-in-docker'
    ? `go on with ${back}`
    : `go on with ${describeMove(state)}, or return to Docker with ${back}`
}
