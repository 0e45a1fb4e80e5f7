import { conflict, invalid } from '#base/errors.js'
import { asideName } from '#model/data/kept-volume.js'
import type { MigrationAnswers, MigrationStep, Side } from '#model/hosts/migration.js'
import { noAnswer } from '#model/hosts/migration-sites.js'
import type { Connection } from './fake-engine-api.js'
import type { FakeSwarm } from './fake-swarm.js'
import type { FakeVolume, Ledger } from './ledger.js'

interface Surroundings extends Record<Side, FakeSwarm> {
  ledger: Ledger
  /** The swarm whose tasks run, but do not answer at their ports. */
  silentSide: Side | undefined
}

/** Does a host's steps with fake volumes, by the rules of `NodeMigration` and `VolumeHandover`. */
export class FakeNodeSteps {
  constructor(
    private readonly swarms: Surroundings,
    private readonly host: string,
    private readonly connection: Connection,
  ) {}

  async run(step: MigrationStep): Promise<MigrationAnswers[MigrationStep['Kind']]> {
    const { connection, host, swarms } = this
    if (step.Kind === 'record') return connection(`record on ${host}`, () => ({}))
    if (step.Kind !== 'copy-volumes' && step.Kind !== 'set-aside') return connection(undefined, () => this.read(step))
    const kept: string[] = []
    for (const name of step.Volumes) {
      const work = (): string[] =>
        step.Kind === 'set-aside' ? this.setAside(step.Side, name) : this.copy(step.To, name, step.IsLast)
      kept.push(...(await connection(`${step.Kind} of ${name} on ${host}`, work)))
    }
    return connection(undefined, () => ({ Kept: kept, TimeMs: swarms.ledger.nowMs }))
  }

  private read(step: MigrationStep): MigrationAnswers[MigrationStep['Kind']] {
    if (step.Kind === 'compare-settings') return { Missing: {}, ConfigFile: '', Notes: [] }
    if (step.Kind === 'copy-image') return { Id: step.Id }
    if (step.Kind === 'probe') return { Answers: step.Sites.map(({ Port }) => (this.serves(Port) ? 200 : noAnswer)) }
    if (step.Kind !== 'examine') throw new Error(`the fake node lacks the step ${step.Kind}`)
    const Volumes = step.Volumes.flatMap((Name) => {
      const { rows, changedAtMs } = this.findVolume(step.Side, Name)
      return rows === 0 ? [] : { Name, Bytes: rows, ChangedAtMs: changedAtMs }
    })
    return { Volumes, ProgramFolders: [] }
  }

  private serves(port: number): boolean {
    const { docker, skep, silentSide } = this.swarms
    return [docker, skep]
      .flatMap((swarm) => (swarm.side === silentSide ? [] : swarm.listRunning(this.host)))
      .some(({ service }) => service.Spec.EndpointSpec?.Ports?.some(({ PublishedPort }) => PublishedPort === port))
  }

  private copy(to: Side, name: string, isLast: boolean): string[] {
    const source = this.findVolume(to === 'skep' ? 'docker' : 'skep', name)
    if (!this.volumesOf('docker').has(name)) this.volumesOf('docker').set(name, { rows: 0, changedAtMs: 0 })
    if (!isLast) return []
    for (const side of ['docker', 'skep'] as const) this.checkUnused(side, name)
    const kept = this.setAside(to, name)
    this.volumesOf(to).set(name, { ...source, changedAtMs: this.swarms.ledger.nowMs })
    return kept
  }

  private setAside(side: Side, name: string): string[] {
    const volumes = this.volumesOf(side)
    const volume = volumes.get(name)
    if (!volume) return []
    this.checkUnused('skep', name)
    this.checkUnused(side, name)
    if (side === 'docker' && volume.rows === 0) return []
    const kept = asideName(name, this.swarms[side].newId())
    volumes.set(kept, volume)
    if (side === 'docker') volumes.set(name, { rows: 0, changedAtMs: 0 })
    else volumes.delete(name)
    return [kept]
  }

  private checkUnused(side: Side, name: string): void {
    if (this.swarms[side].listRunning(this.host).some(({ volumes }) => volumes.includes(name)))
      throw conflict(`a container of ${side} uses the volume ${name}`)
  }

  private findVolume(side: Side, name: string): FakeVolume {
    const volume = this.volumesOf(side).get(name)
    if (!volume) throw invalid(`${side} has no volume ${name} on this host`)
    return volume
  }

  private volumesOf(side: Side): Map<string, FakeVolume> {
    return this.swarms[side].nodeOn(this.host).volumes
  }
}
