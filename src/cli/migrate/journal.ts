import { conflict, messageOf } from '#base/errors.js'
import type { Config } from '#model/engine-api/secret.js'
import { complete, count, flag, listOf, mapOf, maybe, oneOf, text } from '#model/schema/json-check.js'
import {
  describeRecovery,
  journalName,
  migrationStateFields,
  type MigrationPhase,
  type MigrationState,
} from '#model/hosts/migration.js'
import { inTime, onEach, type Swarms } from './hosts.js'
import type { Place } from './services.js'

/** All that the next command needs to finish or undo a migration. Hosts are named by their ids in skep. */
export interface Entry extends MigrationState {
  /** Where the tasks were in the swarm that was left last. */
  Places: Place[]
  /** The copied volumes of each host. */
  Volumes: Record<string, string[]>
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

const place = complete<Place>({ Service: text, Slot: count, Host: text, State: oneOf('running', 'complete', 'down') })
const entries = listOf(
  complete<Entry>({
    ...migrationStateFields,
    Places: listOf(place),
    Volumes: mapOf(listOf(text)),
    Outdated: maybe(mapOf(listOf(text))),
    TakenAtMs: mapOf(count),
    Digests: mapOf(text),
    Removed: listOf(text),
    KeepsDockersData: maybe(flag),
  }),
)

/**
 * The state of all migrations, in a config of skep's swarm. It outlives any command and host there, and no deployment
 * to Docker can erase it. Each node gets the phases too, for its own checks.
 */
export class Journal {
  private constructor(
    private readonly swarms: Swarms,
    private config: Config | undefined,
    public entries: Entry[],
  ) {}

  static async read(swarms: Swarms): Promise<Journal> {
    const configs = await swarms.skep.configs.list({ name: [journalName] })
    const config = configs.find(({ Spec }) => Spec?.Name === journalName)
    try {
      const json: unknown = config ? JSON.parse(Buffer.from(config.Spec?.Data ?? '', 'base64').toString()) : []
      return new Journal(swarms, config, entries(json, ''))
    } catch (thrown) {
      throw conflict(`the config ${journalName} is no record of migrations: ${messageOf(thrown)}`)
    }
  }

  /** Undefined for a stack that is at home in Docker. */
  find(name: string): Entry | undefined {
    return this.entries.find(({ Names, Phase }) => Names.includes(name) && Phase !== 'in-docker')
  }

  /** Fails if another command has written since this one has read. */
  async write(entry: Entry, phase: MigrationPhase): Promise<void> {
    const { configs } = this.swarms.skep
    const others = this.entries.filter(({ Names }) => !Names.some((name) => entry.Names.includes(name)))
    const json = JSON.stringify([...others, { ...entry, Phase: phase }])
    const spec = { Name: journalName, Data: Buffer.from(json).toString('base64') }
    const { ID: id, Version: version } = this.config ?? {}
    const written = await (id === undefined ? configs.create(spec) : configs.change(id, version?.Index ?? 0, spec))
    entry.Phase = phase
    this.entries = [...others, entry]
    this.config = await configs.inspect(written)
    await this.sendPhasesToNodes().catch((thrown: unknown) => {
      // A host that has failed must not keep the others from serving.
      if (phase === 'leaving-docker' || phase === 'leaving-skep') throw thrown
      this.swarms.context.stderr.write(`Warning: ${messageOf(thrown)}\n`)
    })
  }

  /** Adds to an error how to end the migration that it has interrupted. */
  async withRecoveryAdvice<T>(names: readonly string[], work: Promise<T>): Promise<T> {
    try {
      return await work
    } catch (thrown) {
      const entry = this.find(names[0] ?? '')
      if (!entry || entry.Phase === 'in-skep') throw thrown
      throw conflict(`${messageOf(thrown)}\nThe migration is unfinished: ${describeRecovery(entry)}`, thrown)
    }
  }

  async sendPhasesToNodes(): Promise<void> {
    const { context, members, hosts } = this.swarms
    const states = this.entries.map(({ Names, Services, Phase }) => ({ Names, Services, Phase }))
    await onEach(members, (member) => {
      const dockerNodeId = hosts.find(({ id }) => id === member.id)?.dockerNode.ID ?? ''
      return inTime(context.clock, member.run({ Kind: 'record', DockerNodeId: dockerNodeId, States: states }))
    })
  }
}
