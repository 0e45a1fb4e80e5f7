/** The messages between `skep migrate` and the nodes. */
import { complete, flag, listOf, oneOf, text, variants } from '../schema/json-check.js'

export type Side = 'docker' | 'skep'

/**
 * The way of a stack to skep and back. Each phase is stored before its work begins, and that work can be repeated.
 * Docker has the current data until `starting-in-skep`, and again from `starting-in-docker` on.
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

/** Stacks and hand-made services that move together. */
export interface MigrationState {
  Names: string[]
  Services: string[]
  Phase: MigrationPhase
}

export type MigrationStep =
  /** Changes nothing. `Side` has the data. */
  | { Kind: 'examine'; Side: Side; Volumes: string[] }
  | { Kind: 'copy-image'; Id: string; Name: string }
  /** The last pass needs the volumes unused, and puts the copies in their place. */
  | { Kind: 'copy-volumes'; To: Side; Volumes: string[]; IsLast: boolean }
  /** Turns volumes into old copies. */
  | { Kind: 'set-aside'; Side: Side; Volumes: string[] }
  | { Kind: 'record'; DockerNodeId: string; States: MigrationState[] }

export interface MigrationAnswers {
  examine: {
    /** Only those that are not empty. */
    Volumes: { Name: string; Bytes: number; ChangedAtMs: number }[]
    /** Why the other side has no room for them. */
    NoRoom?: string
    /** The host's directories with programs and their libraries. */
    ProgramFolders: string[]
  }
  'copy-image': object
  /** `Kept` names the old copies of what was replaced. The time is the host's. */
  'copy-volumes': { Kept: string[]; TimeMs: number }
  'set-aside': { Kept: string[] }
  record: object
}

const side = oneOf('docker', 'skep')
const names = listOf(text)
export const migrationStateFields = { Names: names, Services: names, Phase: oneOf(...migrationPhases) }
export const migrationStates = listOf(complete<MigrationState>(migrationStateFields))

export const migrationStep = variants<MigrationStep, 'Kind'>('Kind', {
  examine: { Side: side, Volumes: names },
  'copy-image': { Id: text, Name: text },
  'copy-volumes': { To: side, Volumes: names, IsLast: flag },
  'set-aside': { Side: side, Volumes: names },
  record: { DockerNodeId: text, States: migrationStates },
})

/** The config of skep's swarm that has the state of all migrations. */
export const journalName = 'skep-migration'

/** A node ends the session of a command that has sent nothing for so long, such as one on a sleeping laptop. */
export const migrationSilenceMaxMs = 60_000

/** Both engines set it on the containers of tasks. */
export const serviceNameLabel = 'com.docker.swarm.service.name'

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

/** The commands that end an interrupted migration. */
export function describeRecovery({ Names, Phase }: MigrationState): string {
  const back = `"skep migrate back ${Names.join(' ')}"`
  return Phase === 'leaving-skep' || Phase === 'starting-in-docker'
    ? `go on with ${back}`
    : `go on with "skep migrate stack ${Names.join(' ')}", or return to Docker with ${back}`
}
