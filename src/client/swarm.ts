import type { ReadmitRequest, ReadmitResult } from '#model/hosts/readmission.js'
import type { NodeMembersJson } from '#model/hosts/node-members.js'
import type { LeftDataJson } from '#model/data/node-data-json.js'
import type { Swarm, SwarmInitRequest, SwarmJoinRequest, SwarmSpec, Node, NodeSpec } from '#model/engine-api/swarm.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import type { UsageJson, UsageQuery } from '#model/monitoring/usage.js'
import type { WeekJson, WeekQuery } from '#model/monitoring/usage-week.js'
import type { PathState } from '#model/data/path-gap.js'
import type { Client } from './client.js'
import { filterText, type FilterValues } from './filters.js'
import type { LogsQuery } from './containers.js'
import { jsonLines, outputOf, type Output } from './streams.js'

/** The swarm, and this daemon's part in it. */
export class SwarmClient {
  constructor(private readonly client: Client) {}

  inspect(): Promise<Swarm> {
    return this.client.json('GET', '/swarm')
  }

  /** Not in Docker's API: what services, tasks or nodes use. */
  usage({ scope, services, nodes, history }: UsageQuery, signal?: AbortSignal): Promise<UsageJson> {
    const query = { service: services, node: nodes, history }
    return this.client.json<UsageJson>('GET', `/skep/v1/stats/${scope}`, { query, signal })
  }

  /** Not in Docker's API: what services or nodes have used in the last week. */
  usageWeek({ scope, names, sinceMs, untilMs, history }: WeekQuery, signal?: AbortSignal): Promise<WeekJson> {
    const toSeconds = (ms: number | undefined): string | undefined => (ms === undefined ? ms : (ms / 1_000).toFixed(3))
    const query = { name: names, since: toSeconds(sinceMs), until: toSeconds(untilMs), history }
    return this.client.json<WeekJson>('GET', `/skep/v1/stats/${scope}/week`, { query, signal })
  }

  /** Not in Docker's API: all nodes, services and tasks, and then their changes. */
  async watch(signal: AbortSignal): Promise<AsyncIterable<SwarmChanges>> {
    return jsonLines(await this.client.send('GET', '/skep/v1/watch', { signal }))
  }

  /** Returns the node's id. */
  init(options: SwarmInitRequest): Promise<string> {
    return this.client.json('POST', '/swarm/init', { body: options })
  }

  join(options: SwarmJoinRequest): Promise<void> {
    return this.client.json('POST', '/swarm/join', { body: options })
  }

  leave(force = false): Promise<void> {
    return this.client.json('POST', '/swarm/leave', { query: { force } })
  }

  update(
    version: number,
    spec: SwarmSpec,
    rotate: { rotateWorkerToken?: boolean; rotateManagerToken?: boolean; rotateManagerUnlockKey?: boolean } = {},
  ): Promise<void> {
    return this.client.json('POST', '/swarm/update', { query: { version, ...rotate }, body: spec })
  }

  /** Not in Docker's API: lets a swarm that was restored from a backup run its schedules. */
  resume(): Promise<void> {
    return this.client.json('POST', '/skep/v1/swarm/resume')
  }

  /** Not in Docker's API: lets nodes return whose certificates expired too long ago. */
  readmit(request: ReadmitRequest): Promise<ReadmitResult> {
    return this.client.json('POST', '/skep/v1/swarm/readmit', { body: request })
  }

  async unlockKey(): Promise<string> {
    return (await this.client.json<{ UnlockKey: string }>('GET', '/swarm/unlockkey')).UnlockKey
  }

  unlock(key: string): Promise<void> {
    return this.client.json('POST', '/swarm/unlock', { body: { UnlockKey: key } })
  }
}

/** Nodes of the swarm. Needs a manager. */
export class NodesClient {
  constructor(private readonly client: Client) {}

  list(filters: FilterValues = {}): Promise<Node[]> {
    return this.client.json('GET', '/nodes', { query: { filters: filterText(filters) } })
  }

  /** `ref` is an id, a unique prefix of one, a host name, or `self`. */
  inspect(ref: string): Promise<Node> {
    return this.client.json('GET', at(ref))
  }

  update(id: string, version: number, spec: NodeSpec): Promise<void> {
    return this.client.json('POST', `${at(id)}/update`, { query: { version }, body: spec })
  }

  /** Updates the node with its current spec, as `edit` leaves it. Returns the node's id. */
  async change(ref: string, edit: (spec: NodeSpec) => void): Promise<string> {
    const { ID: id = ref, Version: version, Spec: spec = {} } = await this.inspect(ref)
    edit(spec)
    await this.update(id, version?.Index ?? 0, spec)
    return id
  }

  remove(ref: string, force = false): Promise<void> {
    return this.client.json('DELETE', at(ref), { query: { force } })
  }

  /** All data on the node's own disk. */
  data(ref: string): Promise<LeftDataJson> {
    return this.client.json('GET', `/skep/v1${at(ref)}/data`)
  }

  /** What the node has at this absolute path. */
  async examinePath(ref: string, path: string): Promise<PathState> {
    return (await this.client.json<{ State: PathState }>('GET', `/skep/v1${at(ref)}/path`, { query: { path } })).State
  }

  /** What the members of clusters mean for a drain or a reboot of the node. */
  members(ref: string): Promise<NodeMembersJson> {
    return this.client.json('GET', `/skep/v1${at(ref)}/members`)
  }

  /** Says which tasks wait for the node because it holds their volumes. */
  async warnings(id: string): Promise<string[]> {
    return (await this.client.json<{ Warnings: string[] }>('GET', `/skep/v1${at(id)}/warnings`)).Warnings
  }
}

const at = (ref: string) => `/nodes/${encodeURIComponent(ref)}`

/** Tasks. Needs a manager. */
export class TasksClient {
  constructor(private readonly client: Client) {}

  /** Filters: desired-state, id, label, name, node, service. */
  list(filters: FilterValues = {}): Promise<SwarmTask[]> {
    return this.client.json('GET', '/tasks', { query: { filters: filterText(filters) } })
  }

  inspect(ref: string): Promise<SwarmTask> {
    return this.client.json('GET', `/tasks/${encodeURIComponent(ref)}`)
  }

  async logs(ref: string, tty: boolean, query: LogsQuery = {}, signal?: AbortSignal): Promise<AsyncIterable<Output>> {
    const path = `/tasks/${encodeURIComponent(ref)}/logs`
    return outputOf(await this.client.send('GET', path, { query: { ...query }, ...(signal && { signal }) }), tty)
  }
}
