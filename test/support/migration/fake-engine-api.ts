import { conflict, notFound } from '#base/errors.js'
import type { Service } from '#cli/migrate/services.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { FilterValues } from '#client/filters.js'
import type { CallOptions } from '#client/http.js'
import type { Changes } from '#client/plans.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Config, ConfigSpec } from '#model/engine-api/secret.js'
import type { Node, NodeSpec } from '#model/engine-api/swarm.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import type { FakeNode, FakeSwarm, FakeTask } from './fake-swarm.js'

/** Every request of a command goes through this. `change` describes one that changes something. */
export type Connection = <T>(change: string | undefined, answer: () => T) => Promise<T>

interface Request {
  swarm: FakeSwarm
  node: FakeNode
  /** The part of the path at the route's `*`. */
  ref: string
  filters: FilterValues
  version: number
  body: unknown
}

/** All engines have every image, and no network, secret or plugin. */
const reads: Record<string, (request: Request) => unknown> = {
  'GET /info': () => ({ Plugins: { Volume: ['local'] } }),
  'GET /plugins': () => [],
  'GET /networks': () => [],
  'GET /secrets': () => [],
  'GET /images/*/json': () => ({ Id: 'sha256:1' }),
  'GET /configs': ({ swarm }) => swarm.configs,
  'GET /configs/*': ({ swarm, ref }) => findConfig(swarm, ref),
  'GET /nodes': ({ swarm }) => swarm.nodes.map(describeNode),
  'GET /nodes/*': ({ swarm, ref }) => swarm.nodes.map(describeNode).find(({ ID }) => ID === ref),
  'GET /services': ({ swarm, filters }) =>
    swarm.services.filter(({ ID }) => filters['id']?.includes(ID) ?? true).map((one) => withVerdict(swarm, one)),
  'GET /services/*': ({ swarm, ref }) => withVerdict(swarm, swarm.findService(ref)),
  'GET /tasks': ({ swarm, filters }) =>
    swarm.tasks
      .filter(({ service }) => filters['service']?.includes(service.ID) ?? true)
      .filter(({ DesiredState }) => filters['desired-state']?.includes(DesiredState) ?? true)
      .map(describeTask),
  'GET /containers/json': ({ swarm, node, filters }) =>
    swarm
      .listRunning(node.host)
      .map(describeContainer)
      .filter(({ Labels = {} }) => filters['label']?.every((label) => label in Labels) ?? true),
  'GET /volumes': ({ node }) => ({ Volumes: [...node.volumes.keys()].map((Name) => ({ Name, Driver: 'local' })) }),
  'GET /skep/v1/stacks/*/removal': () => ({}),
  'POST /skep/v1/plan': () => ({ Id: '', Changes: [], Errors: [] }),
  // These two look for what the reading of secrets has left.
  'DELETE /services/*': ({ ref }) => fail(notFound(`service ${ref} not found`)),
  'DELETE /images/*': ({ ref }) => fail(notFound(`no such image: ${ref}`)),
  'POST /images/*/tag': () => ({}),
}

const changes: Record<string, (request: Request) => unknown> = {
  'POST /skep/v1/apply': ({ swarm, body }) => swarm.apply(body as Changes),
  'POST /services/*/update': ({ swarm, ref, version, body }) => swarm.update(ref, version, body as Service['Spec']),
  'POST /nodes/*/update'({ swarm, ref, body }) {
    for (const node of swarm.nodes) if (node.ID === ref) node.Spec = body as NodeSpec
  },
  'POST /configs/create': ({ swarm, body }) => addConfig(swarm, body as ConfigSpec),
  'POST /skep/v1/configs/*/content'({ swarm, ref, body }) {
    const old = findConfig(swarm, ref)
    swarm.configs = swarm.configs.filter((one) => one !== old)
    return addConfig(swarm, (body as { Spec: ConfigSpec }).Spec)
  },
}

const routes = Object.entries({ ...reads, ...changes }).map(([route, answer]) => ({
  pattern: new RegExp(`^${route.replace('*', '([^/]+)')}$`),
  isChange: route in changes,
  answer,
}))

/** The real client's typed calls for one host's engine, with the fake swarm in place of HTTP. */
export function fakeEngineApi(swarm: FakeSwarm, node: FakeNode, connection: Connection): EngineApi {
  const client = new Client({ host: 'unix:///nowhere' })
  client.json = <T>(method: string, path: string, { query = {}, body }: CallOptions = {}): Promise<T> => {
    const line = `${method} ${path}`
    const route = routes.find(({ pattern }) => pattern.test(line))
    if (!route) throw new Error(`the fake engine lacks the route ${line}`)
    const request: Request = {
      swarm,
      node,
      ref: route.pattern.exec(line)?.[1] ?? '',
      filters: JSON.parse(String(query['filters'] ?? '{}')) as FilterValues,
      version: Number(query['version']),
      body: throughJson(body),
    }
    return connection(
      route.isChange ? `${line} to ${swarm.side}` : undefined,
      () => throughJson(route.answer(request)) as T,
    )
  }
  return new EngineApi(client)
}

export function describeNode({ ID, Spec, host }: FakeNode): Node {
  return { ID, Spec, Description: { Hostname: host }, Status: { State: 'ready', Addr: host } }
}

/** Neither side may keep an object of the other. */
const throughJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? {}))

function fail(error: Error): never {
  throw error
}

function findConfig({ configs }: FakeSwarm, id: string): Config {
  return configs.find(({ ID }) => ID === id) ?? fail(notFound(`config ${id} not found`))
}

function addConfig(swarm: FakeSwarm, spec: ConfigSpec): Config {
  if (swarm.configs.some(({ Spec }) => Spec?.Name === spec.Name)) throw conflict(`config ${spec.Name} exists already`)
  const config = { ID: swarm.newId(), Spec: spec }
  swarm.configs.push(config)
  return config
}

/** skep's leader gives its verdict once a task has failed, or none is on its way. */
function withVerdict({ side, tasks }: FakeSwarm, service: Service): object {
  if (side === 'docker') return service
  const states = tasks.filter((task) => task.service === service).map(({ Status }) => Status.State)
  const isOpen = states.includes('pending') || states.includes('starting')
  const Outcome = states.includes('failed') ? 'failed' : isOpen ? 'running' : 'completed'
  return { ...service, Skep: { Rollouts: [{ Outcome }] } }
}

function describeTask({ ID, service, Slot, node, DesiredState, Status, createdAtMs, volumes }: FakeTask): SwarmTask {
  return {
    ID,
    ServiceID: service.ID,
    Slot,
    NodeID: node?.ID ?? '',
    DesiredState,
    Status: { ...Status, ContainerStatus: { ContainerID: volumes.length > 0 ? ID : '' } },
    CreatedAt: new Date(createdAtMs).toISOString(),
  }
}

function describeContainer({ ID, service: { Spec }, Slot, volumes }: FakeTask): ContainerSummary {
  const name = `${Spec.Name}.${Slot}.${ID}`
  return {
    Id: ID,
    Names: [`/${name}`],
    ImageID: 'sha256:1',
    State: 'running',
    Labels: { [serviceNameLabel]: Spec.Name, 'com.docker.swarm.task.name': name },
    Mounts: volumes.map((Name) => ({ Type: 'volume', Name })),
    Ports: (Spec.EndpointSpec?.Ports ?? []).map(({ TargetPort = 0, PublishedPort = 0 }) => ({
      Type: 'tcp',
      PrivatePort: TargetPort,
      PublicPort: PublishedPort,
    })),
  }
}
