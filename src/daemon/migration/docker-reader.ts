import { setMaxListeners } from 'node:events'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { TimeLimit, type Clock } from '#base/clock.js'
import { kindOf, unavailable } from '#base/errors.js'
import type { KeyValueStore } from '#base/key-value.js'
import { Semaphore } from '#base/semaphore.js'
import { Client } from '#client/client.js'
import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { Volume } from '#model/engine-api/volume.js'
import type { DockerContainer, DockerContents } from '#model/hosts/docker-contents.js'
import { listDataRoots, listDockerds, readDataRoot } from '#node/beside-docker/dockerd.js'
import { isDockerEnabled, readStoredContainers } from '#node/beside-docker/stored-containers.js'
import { readDockerRoot, readHostJournal, readMigrationRecord } from '#node/migration-record.js'

interface DockerReaderDeps {
  db: KeyValueStore
  /** The addresses of skepd, which may have Docker's usual socket among them. */
  ownHosts: readonly string[]
  clock: Clock
  /** The root directory of the host's file system. */
  root?: string
}

type Get = <T>(path: string) => Promise<T>

const timeoutMs = 5_000
/** A container's start waits for this, and a manager's question for not much longer. */
const shortTimeoutMs = 1_500
const inspectionsAtOnce = 8

/** Tells what Docker runs and holds on this host. It never starts dockerd, and a host without Docker pays a look for three files. */
export class DockerReader {
  private readonly root: string

  constructor(private readonly deps: DockerReaderDeps) {
    this.root = deps.root ?? '/'
  }

  /** Never rejects. By default the socket is the one of the last migration, or the usual one. */
  read(socket?: string): Promise<DockerContents> {
    return this.ask(socket, timeoutMs, async (get, signal) => ({
      ...(await readData(get, signal, () => true)),
      ...(await readSwarm(get)),
    }))
  }

  /**
   * As `read`, but with only the wanted containers, and no swarm. Unless dockerd answers, its files tell which of them
   * run or are about to.
   */
  async readSome(isWanted: (container: ContainerSummary) => boolean): Promise<DockerContents> {
    const contents = await this.ask(undefined, shortTimeoutMs, (get, signal) => readData(get, signal, isWanted))
    if (contents.State === 'running') return contents
    const willStart = (): boolean => contents.State === 'silent' || isDockerEnabled(this.root)
    const stored = await readStoredContainers(this.root, await this.findDataRoot(), willStart)
    return { ...contents, ...stored, Containers: stored.Containers.filter(isWanted) }
  }

  /** Returns the path that a local volume of this name would have in Docker. It also works while dockerd is stopped. */
  async locateVolume(name: string): Promise<string> {
    return join(this.root, await this.findDataRoot(), 'volumes', name, '_data')
  }

  async findDataRoot(): Promise<string> {
    const { root } = this
    const [dockerd] = this.isDockers(this.usualSocket) ? listDockerds(root) : []
    return dockerd ? readDataRoot(dockerd) : (await listDataRoots(root, readDockerRoot(this.deps.db)))[0]
  }

  private get usualSocket(): string {
    const { db } = this.deps
    return (readMigrationRecord(db) ?? readHostJournal(db))?.dockerSocket ?? join(this.root, 'var/run/docker.sock')
  }

  private isDockers(socket: string): boolean {
    const id = fileIdOf(socket)
    return id !== undefined && !this.deps.ownHosts.some((host) => fileIdOf(host.replace(/^unix:\/\//, '')) === id)
  }

  private async ask(
    socket = this.usualSocket,
    limitMs: number,
    read: (get: Get, signal: AbortSignal) => Promise<Omit<DockerContents, 'State'>>,
  ): Promise<DockerContents> {
    const stopped: DockerContents = { State: 'stopped', Containers: [], Volumes: [] }
    // While dockerd is stopped, systemd listens on its socket, and would start it for the first connection.
    if (!this.isDockers(socket) || listDockerds(this.root).length === 0) return stopped
    using limit = new TimeLimit(this.deps.clock, limitMs, () => unavailable('Docker does not answer'))
    const { signal } = limit
    const { http } = new Client({ host: `unix://${socket}` })
    try {
      const ping = await http.send('GET', '/_ping', { signal })
      if (String(ping.resume().headers['server']).startsWith('Skep/')) return stopped
      return { State: 'running', ...(await read((path) => http.json('GET', path, { signal }), signal)) }
    } catch {
      return { ...stopped, State: 'silent' }
    }
  }
}

async function readData(
  get: Get,
  signal: AbortSignal,
  isWanted: (container: ContainerSummary) => boolean,
): Promise<Pick<DockerContents, 'Containers' | 'Volumes'>> {
  const slots = new Semaphore(inspectionsAtOnce)
  // Each container that waits for a slot listens to the signal.
  setMaxListeners(0, signal)
  const withPolicy = async (container: ContainerSummary): Promise<DockerContainer[]> => {
    try {
      const { HostConfig: config } = await get<ContainerInspectResponse>(`/containers/${container.Id}/json`)
      return [{ ...container, RestartPolicy: config?.RestartPolicy?.Name || 'no' }]
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return []
      throw thrown
    }
  }
  const wanted = (await get<ContainerSummary[]>('/containers/json?all=1')).filter(isWanted)
  const containers = await Promise.all(wanted.map((one) => slots.run(() => withPolicy(one), signal)))
  const { Volumes: volumes } = await get<{ Volumes: Volume[] | null }>('/volumes')
  return { Containers: containers.flat(), Volumes: volumes ?? [] }
}

async function readSwarm(get: Get): Promise<Pick<DockerContents, 'Swarm'>> {
  const { Swarm: swarm } = await get<SystemInfo>('/info')
  if (!swarm?.NodeID) return {}
  const IsManager = swarm.ControlAvailable === true
  // A manager without a quorum lists no nodes.
  const nodes = IsManager ? await get<Node[]>('/nodes').catch(() => []) : []
  const managers = nodes.flatMap(({ ManagerStatus: status }) => status ?? [])
  const ReachableManagers = managers.filter(({ Reachability }) => Reachability === 'reachable').length
  return { Swarm: { IsManager, Managers: managers.length, ReachableManagers } }
}

function fileIdOf(path: string): string | undefined {
  try {
    const stat = statSync(path, { throwIfNoEntry: false })
    return stat && `${stat.dev}:${stat.ino}`
  } catch {
    return undefined
  }
}
