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

/** A node of skep's swarm, with which the command has a session. */
export interface Member {
  /** The node's id in skep. */
  id: string
  name: string
  node: Node
  socket: string
  skep: EngineApi
  docker: EngineApi
  run<Step extends MigrationStep>(step: Step): Promise<MigrationAnswers[Step['Kind']]>
}

/** A host that is in both swarms. */
export interface Host extends Member {
  dockerNode: Node
  dockerInfo: SystemInfo
}

/** The labels that the host's node in skep gets from Docker. */
export function movedLabelsOf({ dockerNode }: Host): Record<string, string> {
  return { ...dockerNode.Spec?.Labels, [dockerNodeIdLabel]: dockerNode.ID ?? '' }
}

export interface Swarms {
  context: Context
  /** A manager of each. */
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
    // Sessions are exclusive. With a fixed order, two commands cannot each lock some of the nodes.
    const nodes = (await context.api.nodes.list()).sort((a, b) => ((a.ID ?? '') < (b.ID ?? '') ? -1 : 1))
    const sockets = parseSockets(from, nodes.map(nameOf))
    const members: Member[] = []
    const reasons: string[] = []
    for (const node of nodes) {
      try {
        members.push(
          await inTime(context.clock, this.open(node, sockets.get(nameOf(node)) ?? sockets.get('') ?? usualSocket)),
        )
      } catch (thrown) {
        if (kindOf(thrown) === 'conflict' || kindOf(thrown) === 'forbidden') throw thrown
        const reason = kindOf(thrown) === 'notFound' ? 'its skepd is too old: upgrade it' : messageOf(thrown)
        reasons.push(`${nameOf(node)}: ${reason}`)
      }
    }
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
          `${subject} is down, and may still run tasks or hold data: bring it back, or switch it off for good and run "docker node rm ${dockerNode.ID}"`,
        )
      else if (!engine) faults.push(`${subject} is not reached through skep: its host has to be a node of both swarms`)
      else if (second) faults.push(`${engine.name} and ${second.name} both reach ${subject}: check --from`)
    }
    for (const { id, name } of engines)
      if (!hosts.some((host) => host.id === id))
        faults.push(`${name} is in another Docker swarm than ${manager.name}: move one swarm at a time`)
    if (hosts.length < dockerNodes.length) faults.push(...reasons.sort())
    hosts.sort((a, b) => a.name.localeCompare(b.name))
    return { context, skep: context.api, docker, members, hosts, faults }
  }

  [Symbol.dispose](): void {
    this.heartbeat?.cancel()
    for (const connection of this.connections) connection.destroy()
  }

  private async open(node: Node, socket: string): Promise<Member> {
    if (node.Status?.State !== 'ready') throw unavailable('it is down in skep: start skepd there')
    const { ID: id = '' } = node
    const skep = this.context.api.onNode(id)
    const connection = await skep.migration.open(this.id, { socket, exclusive: this.isExclusive })
    // The node refuses the next step of a session that has ended.
    this.connections.push(connection.on('error', () => undefined).resume())
    const dial = (): Promise<Duplex> => skep.migration.connectDocker(this.id)
    const docker = new EngineApi(new Client({ host: `unix://${socket}`, dial }))
    return { id, name: nameOf(node), node, socket, skep, docker, run: (step) => skep.migration.runStep(this.id, step) }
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
function parseSockets(from: readonly string[], nodes: readonly string[]): Map<string, string> {
  return new Map(
    from.map((given) => {
      const [, node = '', path] = /^(?:([^=/]+)=)?(?:unix:\/\/)?(\/.+)$/.exec(given) ?? []
      const subject = `invalid --from ${JSON.stringify(given)}`
      if (path === undefined)
        throw invalid(`${subject}: give the path of Docker's socket on the hosts, or NODE=PATH for one of them`)
      if (node !== '' && !nodes.includes(node)) throw invalid(`${subject}: "skep node ls" has no node ${node}`)
      return [node, path]
    }),
  )
}

async function readDockerInfo({ id, docker, socket }: Member): Promise<SystemInfo> {
  const info = await docker.system.info()
  const { NodeID: nodeId, LocalNodeState: state, Error: error } = info.Swarm ?? {}
  if (nodeId === id) throw invalid(`${socket} is skep's own socket: name Docker's with --from`)
  if (state === 'locked') throw conflict('Docker\'s swarm is locked: run "docker swarm unlock" there')
  if (state !== 'active' || error) throw conflict(`Docker is not active in a swarm: ${error || state}`)
  return info
}
