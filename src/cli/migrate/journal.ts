import { conflict, messageOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { Config } from '#model/engine-api/secret.js'
import { describeRecovery, journalName } from '#model/hosts/migration.js'
import { migrationEntries, type Entry, type MigrationPhase } from '#model/hosts/migration-entry.js'
import { inTime, onEach, type Member, type Swarms } from './hosts.js'

export type { Entry }

/**
 * The state of migrations. That of stacks is in a config of skep's swarm. It outlives any command and host there, and no
 * deployment to Docker can erase it. Each node gets the phases too, for its own checks. Containers that move without a
 * swarm are in the journal of their host.
 */
export class Journal {
  private constructor(
    private readonly swarms: Swarms,
    private config: Config | undefined,
    public entries: Entry[],
  ) {}

  static async read(swarms: Swarms): Promise<Journal> {
    if (swarms.isLocal) return new Journal(swarms, undefined, (await onEach(swarms.hosts, readHostJournal)).flat())
    const { config, entries } = await readSwarmJournal(swarms.skep)
    return new Journal(swarms, config, entries)
  }

  /** Undefined for a stack that is at home in Docker. */
  find(name: string): Entry | undefined {
    return this.entries.find(({ Names, Phase }) => Names.includes(name) && Phase !== 'in-docker')
  }

  /** Fails if another command has written since this one has read. */
  async write(entry: Entry, phase: MigrationPhase): Promise<void> {
    const { skep, hosts, isLocal } = this.swarms
    const others = this.entries.filter(({ Names }) => !Names.some((name) => entry.Names.includes(name)))
    const Entries = [...others, { ...entry, Phase: phase }]
    let configId: string | undefined
    if (isLocal) await onEach(hosts, (host) => host.run({ Kind: 'write-journal', Entries }))
    else configId = await this.writeConfig(Entries)
    entry.Phase = phase
    this.entries = [...others, entry]
    if (configId !== undefined) this.config = await skep.configs.inspect(configId)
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
    const { context, members, hosts, isLocal } = this.swarms
    if (isLocal) return
    const states = this.entries.map(({ Names, Services, Phase }) => ({ Names, Services, Phase }))
    await onEach(members, (member) => {
      const dockerNodeId = hosts.find(({ id }) => id === member.id)?.dockerNode.ID ?? ''
      return inTime(context.clock, member.run({ Kind: 'record', DockerNodeId: dockerNodeId, States: states }))
    })
  }

  private writeConfig(entries: readonly Entry[]): Promise<string> {
    const { configs } = this.swarms.skep
    const spec = { Name: journalName, Data: Buffer.from(JSON.stringify(entries)).toString('base64') }
    const { ID: id, Version: version } = this.config ?? {}
    return id === undefined ? configs.create(spec) : configs.change(id, version?.Index ?? 0, spec)
  }
}

/** The migrations of stacks, and the config that has them, if there were any. */
export async function readSwarmJournal(manager: EngineApi): Promise<{ config: Config | undefined; entries: Entry[] }> {
  const configs = await manager.configs.list({ name: [journalName] })
  const config = configs.find(({ Spec }) => Spec?.Name === journalName)
  try {
    const json: unknown = config ? JSON.parse(Buffer.from(config.Spec?.Data ?? '', 'base64').toString()) : []
    return { config, entries: migrationEntries(json, '') }
  } catch (thrown) {
    throw conflict(`the config ${journalName} is no record of migrations: ${messageOf(thrown)}`)
  }
}

/** The migrations of the host's own projects and containers. */
export async function readHostJournal(host: Member): Promise<Entry[]> {
  return (await host.run({ Kind: 'read-journal' })).Entries
}
