import { randomUUID } from 'node:crypto'
import type { Duplex } from 'node:stream'
import { withTimeout, type Clock, type Timer } from '#base/clock.js'
import { conflict, invalid, kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { refusedChanges } from '#model/stacks/change-plan.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import {
  dockerNodeIdLabel,
  migrationSilenceMaxMs,
  type MigrationAnswers,
  type MigrationStep,
} from '#model/hosts/migration.js'
import type { Context } from '../context.js'
import { DockerManagers } from './docker-managers.js'

export const usualSocket = '/var/run/docker.sock'
const answerTimeoutMs = 20_000
/** Stands for a host in its own journal, which stays valid when the host joins or leaves a swarm. */
const localId = 'local'

/** A host with skepd, with which the command has a session. */
export interface Member {
  /** The node's id in skep. */
  id: string
  name: string
  /** Empty in a local session. */
  node: Node
  socket: string
  skep: EngineApi
  docker: EngineApi
  run<Step extends MigrationStep>(step: Step): Promise<MigrationAnswers[Step['Kind']]>
}

/** A host with both engines. It is in both swarms, unless the session is local. */
export interface Host extends Member {
  /** Empty in a local session. */
  dockerNode: Node
  dockerInfo: SystemInfo
}

/** The labels that the host's node in skep gets from Docker. */
export function movedLabelsOf({ dockerNode }: Host): Record<string, string> {
  return { ...dockerNode.Spec?.Labels, [dockerNodeIdLabel]: dockerNode.ID ?? '' }
}

export interface Swarms {
  context: Context
  /** Whether the session is with one host and its two engines. It then sees no swarm, even if the host is in one. */
  isLocal: boolean
  /** A manager of each swarm, or the engines of the one host. */
  skep: EngineApi
  docker: EngineApi
  members: Member[]
  hosts: Host[]
  /** Why some hosts cannot take part. */
  faults: string[]
}

/** The sessions of one command. Exclusive ones keep a second command away, until this one ends in any way. */
export class Sessions implements Disposable {
  private readonly id = randomUUID()
  private readonly connections: Duplex[] = []
  private heartbeat: Timer | undefined

  constructor(
    private readonly context: Context,
    private readonly isExclusive: boolean,
  ) {
    this.sendHeartbeats()
  }

  /** `from` has the values of `--from`. Throws if no manager of Docker's swarm answers. */
  async connect(from: readonly string[]): Promise<Swarms> {
    const { context } = this
    const { members, reasons } = await this.openMembers(from)
    const asked = await Promise.all(
      members.map((member) =>
        inTime(context.clock, readDockerInfo(member)).then(
          (dockerInfo) => ({ ...member, dockerInfo }),
          (thrown: unknown) => void reasons.push(`${member.name}: ${messageOf(thrown)}`),
        ),
      ),
    )
    const engines = asked.filter((one) => one !== undefined)
    const managers = engines.filter(({ dockerInfo }) => dockerInfo.Swarm?.ControlAvailable)
    const [manager] = managers
    if (!manager) throw refusedChanges(["no node of skep is a working manager of Docker's swarm", ...reasons.sort()])
    const dials = managers.map((one) => () => one.skep.migration.connectDocker(this.id))
    const docker = new EngineApi(new DockerManagers(context, manager.socket, dials))
    const dockerNodes = await docker.nodes.list()
    const hosts: Host[] = []
    const faults: string[] = []
    for (const dockerNode of dockerNodes) {
      const [engine, second] = engines.filter(({ dockerInfo }) => dockerInfo.Swarm?.NodeID === dockerNode.ID)
      const subject = `Docker's node ${nameOf(dockerNode)} (${dockerNode.Status?.Addr})`
      if (engine) hosts.push({ ...engine, dockerNode })
      if (dockerNode.Status?.State !== 'ready')
        faults.push(
          `${subject} is down, and may still run tasks or have data: bring it back, or switch it off for good and run "docker node rm ${dockerNode.ID}"`,
        )
      else if (!engine) faults.push(`${subject} is not reached through skep: its host has to be a node of both swarms`)
      else if (second) faults.push(`${engine.name} and ${second.name} both reach ${subject}: check --from`)
    }
    for (const { id, name } of engines)
      if (!hosts.some((host) => host.id === id))
        faults.push(`${name} is in another Docker swarm than ${manager.name}: move one swarm at a time`)
    if (hosts.length < dockerNodes.length) faults.push(...reasons.sort())
    hosts.sort((a, b) => a.name.localeCompare(b.name))
    return { context, isLocal: false, skep: context.api, docker, members, hosts, faults }
  }

  /** Opens a local session with the daemon of the command. Throws if Docker does not answer on its host. */
  async connectHost(from: readonly string[]): Promise<Swarms> {
    const { context } = this
    const member = await this.openLocal(from)
    const dockerInfo = await inTime(context.clock, readEngineInfo(member))
    const hosts = [{ ...member, dockerNode: {}, dockerInfo }]
    return { context, isLocal: true, skep: member.skep, docker: member.docker, members: hosts, hosts, faults: [] }
  }

  /** Opens a session with the daemon of the command. It needs no swarm, and does not ask Docker. */
  async openLocal(from: readonly string[]): Promise<Member> {
    const { api: skep, clock } = this.context
    const { Name: name = '' } = await skep.system.info()
    const sockets = parseSockets(from)
    const socket = sockets.get(name) ?? sockets.get('')
    if (socket === undefined && from.length > 0)
      throw invalid(`invalid --from: it has no path for this host, whose name is ${name}`)
    return inTime(clock, this.open({ id: localId, name, node: {}, socket: socket ?? usualSocket, skep }))
  }

  /** Opens a session with each node of skep's swarm, and does not ask Docker. `reasons` name the nodes that have none. */
  async openMembers(from: readonly string[]): Promise<{ members: Member[]; reasons: string[] }> {
    const { api, clock } = this.context
    // Sessions are exclusive. With a fixed order, two commands cannot each lock some of the nodes.
    const nodes = (await api.nodes.list()).sort((a, b) => ((a.ID ?? '') < (b.ID ?? '') ? -1 : 1))
    const sockets = parseSockets(from, nodes.map(nameOf))
    const members: Member[] = []
    const reasons: string[] = []
    for (const node of nodes) {
      const [id, name] = [node.ID ?? '', nameOf(node)]
      const socket = sockets.get(name) ?? sockets.get('') ?? usualSocket
      try {
        if (node.Status?.State !== 'ready') throw unavailable('it is down in skep: start skepd there')
        members.push(await inTime(clock, this.open({ id, name, node, socket, skep: api.onNode(id) })))
      } catch (thrown) {
        if (kindOf(thrown) === 'conflict' || kindOf(thrown) === 'forbidden') throw thrown
        reasons.push(`${name}: ${messageOf(thrown)}`)
      }
    }
    return { members, reasons }
  }

  [Symbol.dispose](): void {
    this.heartbeat?.cancel()
    for (const connection of this.connections) connection.destroy()
  }

  private async open(host: Omit<Member, 'docker' | 'run'>): Promise<Member> {
    const { skep, socket } = host
    const connection = await skep.migration.open(this.id, { socket, exclusive: this.isExclusive })
    // The node refuses the next step of a session that has ended.
    this.connections.push(connection.on('error', () => undefined).resume())
    const dial = (): Promise<Duplex> => skep.migration.connectDocker(this.id)
    const docker = new EngineApi(new Client({ host: `unix://${socket}`, dial }))
    return { ...host, docker, run: (step) => skep.migration.runStep(this.id, step) }
  }

  private sendHeartbeats(): void {
    for (const connection of this.connections) connection.write('\n')
    this.heartbeat = this.context.clock.setTimer(migrationSilenceMaxMs / 6, () => this.sendHeartbeats())
  }
}

/** For short requests, which a frozen daemon would leave open for ever. */
export function inTime<T>(clock: Clock, work: Promise<T>): Promise<T> {
  return withTimeout(clock, answerTimeoutMs, work, () => unavailable(`no answer within ${answerTimeoutMs / 1000} s`))
}

/** Works on all hosts at once, and waits for each before it throws the errors, with the names of their hosts. */
export async function onEach<H extends Member, T>(hosts: readonly H[], work: (host: H) => Promise<T>): Promise<T[]> {
  const results = await Promise.allSettled(hosts.map(work))
  const errors = results.flatMap((result, at) =>
    result.status === 'rejected' ? `${hosts[at]?.name}: ${messageOf(result.reason)}` : [],
  )
  if (errors.length > 0) throw new StatusError('unavailable', errors.join('\n'))
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
}

const nameOf = (node: Node): string => node.Description?.Hostname ?? node.ID ?? ''

/** The paths by the names of nodes. The empty name stands for all others. */
function parseSockets(from: readonly string[], nodes?: readonly string[]): Map<string, string> {
  return new Map(
    from.map((given) => {
      const [, node = '', path] = /^(?:([^=/]+)=)?(?:unix:\/\/)?(\/.+)$/.exec(given) ?? []
      const subject = `invalid --from ${JSON.stringify(given)}`
      if (path === undefined)
        throw invalid(`${subject}: give the path of Docker's socket on the hosts, or NODE=PATH for one of them`)
      if (node !== '' && nodes?.includes(node) === false)
        throw invalid(`${subject}: "skep node ls" has no node ${node}`)
      return [node, path]
    }),
  )
}

async function readEngineInfo({ skep, docker, socket }: Member): Promise<SystemInfo> {
  const [own, info] = await Promise.all([skep.system.info(), docker.system.info()])
  if (own.DockerRootDir === info.DockerRootDir) throw ownSocketError(socket)
  return info
}

const ownSocketError = (socket: string): Error => invalid(`${socket} is skep's own socket: name Docker's with --from`)

async function readDockerInfo({ id, docker, socket }: Member): Promise<SystemInfo> {
  const info = await docker.system.info()
  const { NodeID: nodeId, LocalNodeState: state, Error: error } = info.Swarm ?? {}
  if (nodeId === id) throw ownSocketError(socket)
  if (state === 'locked') throw conflict('Docker\'s swarm is locked: run "docker swarm unlock" there')
  if (state !== 'active' || error) throw conflict(`Docker is not active in a swarm: ${error || state}`)
  return info
}
