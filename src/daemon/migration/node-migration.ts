import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import type { MigrationBackend, MigrationRequest } from '#api/migration/backend.js'
import { conflict, internal, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { RecentEntries } from '#base/recent-entries.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { isRunning, nameOfContainer } from '#model/hosts/docker-contents.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { parseReference } from '#model/images/image-reference.js'
import { serviceNameLabel, type MigrationAnswers, type MigrationStep } from '#model/hosts/migration.js'
import { addCarriedVolumes, dropCarriedVolumes } from '#node/carried-volumes.js'
import {
  readHostJournal,
  readMigrationRecord,
  writeDockerRoot,
  writeHostJournal,
  writeMigrationRecord,
} from '#node/migration-record.js'
import { movedSuffix, unitOfContainer } from '#model/hosts/moved-containers.js'
import { removeTree } from '#sys/remove-tree.js'
import type { DaemonConfig } from '../config.js'
import { migrationFindings } from '../doctor/migration-findings.js'
import type { HostParts } from '../host-parts.js'
import { compareSettings } from './dockerd-settings.js'
import type { DockerReader } from './docker-reader.js'
import { LocalDocker } from './local-docker.js'
import { readRemovalFacts } from './removal/removal-facts.js'
import { probeSites } from './site-probe.js'
import { stagingFolder, VolumeHandover, type HandoverDeps } from './volume-handover.js'

interface NodeMigrationDeps extends HandoverDeps {
  parts: Pick<HostParts, 'volumes' | 'engine' | 'images' | 'db' | 'networks' | 'programs'>
  config: DaemonConfig
  docker: Pick<DockerReader, 'readSome'>
  /** The path of skepd's socket. */
  ownSocket: string
  /** Always false on a worker. */
  hasService(name: string): boolean
}

interface Session {
  isExclusive: boolean
  docker: LocalDocker
  volumes: VolumeHandover
  signal: AbortSignal
}

const copiedImagesMax = 1_000
const programFolders = ['/bin', '/lib', '/lib64', '/usr']

/** This host's part in `skep migrate`. The command decides, and this does the steps that need the host's files. */
export class NodeMigration implements MigrationBackend {
  private readonly sessions = new Map<string, Session>()
  /** A new session's steps wait until those of the last one have ended. */
  private readonly turns = new KeyedSequencer()
  private readonly paused: Bucket<string>
  /** skep's ids by Docker's, which differ with containerd's image store. */
  private readonly copiedImages: RecentEntries<string>

  constructor(private readonly deps: NodeMigrationDeps) {
    this.paused = deps.parts.db.bucket('migration-pauses')
    this.copiedImages = new RecentEntries(deps.parts.db.bucket('migration-images'), copiedImagesMax)
  }

  /** Cleans up in the background after a daemon that has died during a copy. */
  recover(): void {
    this.turns
      .run('volumes', async () => {
        for (const { key, value } of this.paused.list()) await new LocalDocker(value, this.paused).resume(key)
        await removeTree(join(this.deps.parts.volumes.root, stagingFolder))
      })
      .catch((err: unknown) => this.deps.log.warn('cannot clean up after an interrupted migration', { err }))
  }

  open({ id, socket, isExclusive }: MigrationRequest): AsyncDisposable {
    if (this.sessions.has(id) || (isExclusive && this.isBusy))
      throw conflict('another "skep migrate" is running: wait for its end. If its machine was cut off, wait a minute')
    const ending = new AbortController()
    const docker = new LocalDocker(socket, this.paused)
    const volumes = new VolumeHandover(this.deps, docker, ending.signal)
    this.sessions.set(id, { isExclusive, docker, volumes, signal: ending.signal })
    return {
      [Symbol.asyncDispose]: () => {
        this.sessions.delete(id)
        ending.abort(lostSession())
        return this.turns.run('volumes', () => volumes[Symbol.asyncDispose]())
      },
    }
  }

  async connectDocker(id: string): Promise<Duplex> {
    const { docker } = this.findSession(id)
    return docker.client.http.connection().catch((thrown: unknown) => {
      throw unavailable(`Docker does not answer at ${docker.socket}: start it, or name its socket with --from`, thrown)
    })
  }

  async runStep(id: string, step: MigrationStep): Promise<MigrationAnswers[MigrationStep['Kind']]> {
    const { parts, clock, ownSocket } = this.deps
    const session = this.findSession(id)
    const { volumes, docker, signal } = session
    if (step.Kind === 'examine')
      return { ...(await volumes.examine(step.Side, step.Volumes)), ProgramFolders: programFolders.filter(existsSync) }
    if (step.Kind === 'read-journal') return { Entries: readHostJournal(parts.db)?.states ?? [] }
    if (step.Kind === 'compare-settings') return compareSettings(await this.readInfo(session), this.deps.config)
    if (step.Kind === 'probe') return { Answers: await probeSites(step.Sites, signal) }
    if (step.Kind === 'check-removal') return readRemovalFacts(this.deps, step, { socket: docker.socket, signal })
    if (!session.isExclusive) throw conflict(`the step ${step.Kind} needs an exclusive session`)
    if (step.Kind === 'copy-image') return { Id: await this.copyImage(session, step.Id, step.Name) }
    if (step.Kind === 'write-journal') {
      await writeHostJournal(parts.db, { dockerSocket: docker.socket, ownSocket, states: step.Entries })
      return {}
    }
    if (step.Kind === 'record') {
      const { DockerNodeId: dockerNodeId, States: states } = step
      // A Docker that is down at the moment has to be watched again when it is back.
      const earlier = dockerNodeId === '' ? readMigrationRecord(parts.db) : undefined
      await writeMigrationRecord(parts.db, { dockerSocket: docker.socket, dockerNodeId, ...earlier, ownSocket, states })
      await dropCarriedVolumes(parts.db, states)
      return {}
    }
    if (step.Kind === 'name-volumes')
      return this.turns.run('volumes', async () => {
        const filled = await volumes.nameAnonymous(step.Side, step.Volumes)
        if (step.Side === 'docker') await addCarriedVolumes(parts.db, step.Volumes)
        return { Filled: filled }
      })
    return this.turns.run('volumes', async () => {
      const kept: string[] = []
      for (const name of step.Volumes) {
        signal.throwIfAborted()
        const work =
          step.Kind === 'set-aside'
            ? volumes.setAside(step.Side, name)
            : volumes.copy(step.To, name, step.IsLast, step.From?.[name])
        kept.push(...(await work))
      }
      return { Kept: kept, TimeMs: clock.nowMs() }
    })
  }

  async listFindings(): Promise<Finding[]> {
    const { db, engine } = this.deps.parts
    const [record, journal] = [readMigrationRecord(db), readHostJournal(db)]
    const states = [...(record?.dockerNodeId ? record.states : []), ...(journal?.states ?? [])]
    if (states.length === 0 || this.isBusy) return []
    const nameOf = (container: ContainerSummary): string | undefined => {
      const [name, labels] = [nameOfContainer(container), container.Labels]
      if (labels?.[serviceNameLabel]) return labels[serviceNameLabel]
      const unit = unitOfContainer(name, labels)
      // The swarm's states do not tell on which host a project was, and another host may have one of the same name.
      return name.endsWith(movedSuffix) || journal?.states.some(({ Names }) => Names.includes(unit)) ? unit : undefined
    }
    const isMoved = (name = ''): boolean => states.some(({ Names, Services }) => [...Names, ...Services].includes(name))
    const { Containers: running } = await this.deps.docker.readSome((one) => isRunning(one) && isMoved(nameOf(one)))
    const isInSkep = (name: string): boolean =>
      this.deps.hasService(name) ||
      engine.all().some(
        ({
          status,
          record: {
            name: own,
            config: { Labels: labels },
          },
        }) => status === 'running' && (labels?.[serviceNameLabel] ?? unitOfContainer(own, labels)) === name,
      )
    return migrationFindings(
      states,
      running.flatMap((one) => nameOf(one) ?? []),
      isInSkep,
    )
  }

  /** Each migration asks for this. A stopped Docker does not tell where its data is, so that is recorded. */
  private async readInfo({ docker, signal }: Session): Promise<SystemInfo> {
    const info = await docker.client.json<SystemInfo>('GET', '/info', { signal })
    if (info.DockerRootDir) await writeDockerRoot(this.deps.parts.db, info.DockerRootDir)
    return info
  }

  private get isBusy(): boolean {
    return [...this.sessions.values()].some(({ isExclusive }) => isExclusive)
  }

  private findSession(id: string): Session {
    const session = this.sessions.get(id)
    if (!session) throw lostSession()
    return session
  }

  /** Docker saves an image that it has pulled by digest only under its id, so the name is set here. Returns skep's id. */
  private async copyImage({ docker, signal }: Session, id: string, name: string): Promise<string> {
    const { images } = this.deps.parts
    let ownId = [id, this.copiedImages.get(id)].find((one) => one !== undefined && images.has(one))
    if (ownId === undefined) {
      const noteId = ({ stream = '' }: { stream?: string }): void => void (ownId ??= /sha256:\w{64}/.exec(stream)?.[0])
      await images.load(await docker.images.save([id]), { quiet: true }, noteId, signal)
      if (ownId !== undefined) await this.copiedImages.put(id, ownId)
    }
    if (ownId === undefined) throw internal(`Docker's archive of ${name} has no image`)
    if (name !== id && !images.store.isIdReference(name) && images.store.lookUp(name)?.id !== ownId)
      await images.store.setName(parseReference(name.replace(/:[^:/@]+@/, '@')), images.store.target(ownId))
    return ownId
  }
}

const lostSession = (): Error =>
  conflict('the command has lost its session with this node, as after a restart of skepd')
