import { strict as assert } from 'node:assert'
import type { Host } from '#cli/migrate/hosts.js'
import { networkRequest, translateSpec } from '#cli/migrate/requests.js'
import { checkOnHost, checkService } from '#cli/migrate/service-checks.js'
import { findGroups, findPlaces, networkIdsOf, type Service } from '#cli/migrate/services.js'
import type { Remarks } from '#cli/migrate/volumes.js'
import { keepEquivalents } from '#cli/stack/equivalents.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'

const service = (Name: string, spec: ServiceSpec = {}): Service => ({
  ID: Name,
  Spec: { Mode: { Replicated: { Replicas: 1 } }, ...spec, Name },
})
const task = (second: number, NodeID: string, State: string, DesiredState = 'shutdown'): SwarmTask =>
  ({
    ServiceID: 'db',
    Slot: 1,
    CreatedAt: new Date(second * 1000).toISOString(),
    NodeID,
    Status: { State },
    DesiredState,
  }) as SwarmTask
const worker = {
  id: 'skep1',
  name: 'h1',
  socket: '/var/run/docker.sock',
  node: { Spec: { Role: 'worker', Availability: 'active' } },
  dockerNode: { ID: 'docker1', ManagerStatus: {} },
  dockerInfo: { DockerRootDir: '/var/lib/docker' },
} as Host

describe("reading Docker's swarm for a migration", () => {
  it('groups stacks that are connected through a third', () => {
    const on = (name: string, ...ids: string[]): Service =>
      service(name, { TaskTemplate: { Networks: ids.map((Target) => ({ Target })) } })
    assert.deepEqual(findGroups([on('a', 'x'), on('b', 'y'), on('c', 'x', 'y'), on('d', 'z')], networkIdsOf), [
      { names: ['a', 'b', 'c'], shared: ['x', 'y'] },
      { names: ['d'], shared: [] },
    ])
  })

  it('looks for the data of a service that is down where it has last started', () => {
    const tasks = [
      task(1, 'n1', 'failed'),
      task(2, 'n2', 'complete'),
      task(3, 'n3', 'rejected'),
      task(4, 'n1', 'ready', 'ready'),
    ]
    assert.deepEqual(
      findPlaces(service('db'), tasks, (id) => id),
      [{ Service: 'db', Slot: 1, Host: 'n2', State: 'down' }],
    )
  })

  it('takes an ended task for complete only if it does not restart', () => {
    const stateWith = (Condition: 'any' | 'none'): unknown =>
      findPlaces(
        service('db', { TaskTemplate: { RestartPolicy: { Condition } } }),
        [task(1, 'n1', 'complete')],
        (id) => id,
      )[0]?.State
    assert.deepEqual([stateWith('any'), stateWith('none')], ['down', 'complete'])
  })

  it('keeps a port that Docker has chosen, and replaces the id of a node', () => {
    const ports = [
      { TargetPort: 80, PublishedPort: 8080 },
      { TargetPort: 80, PublishedPort: 30_000 },
    ]
    const given = service('web', {
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }, { TargetPort: 80 }] },
      TaskTemplate: { Placement: { Constraints: ['node.id != docker1', 'node.labels.a==docker1'] } },
    })
    const spec = translateSpec({ ...given, Endpoint: { Ports: ports } }, [], [worker])
    assert.deepEqual(spec.EndpointSpec?.Ports, ports)
    assert.deepEqual(spec.TaskTemplate?.Placement?.Constraints, ['node.id != skep1', 'node.labels.a==docker1'])
  })

  it('keeps a subnet only if it is free', () => {
    const network = { Name: 'front', IPAM: { Config: [{ Subnet: '10.0.1.0/24' }] } }
    assert.deepEqual(networkRequest(network, [{ IPAM: { Config: [{ Subnet: '10.0.2.0/24' }] } }]).IPAM, network.IPAM)
    assert.equal(networkRequest(network, [{ IPAM: { Config: [{ Subnet: '10.0.0.0/16' }] } }]).IPAM, undefined)
  })

  it('refuses a running job, an id in the name of a volume, and a proxy whose host is only a worker in skep', () => {
    const remarks: Remarks = { faults: [], notes: [] }
    checkService(service('db', { Mode: { ReplicatedJob: {} } }), [], [task(1, 'n1', 'running', 'complete')], remarks)
    const Mounts = [
      { Type: 'volume', Source: 'v-{{.Node.ID}}' },
      { Type: 'bind', Source: '/run/docker.sock' },
    ] as const
    const proxy = service('proxy', {
      TaskTemplate: { ContainerSpec: { Mounts: [...Mounts] }, Placement: { Constraints: ['node.role==manager'] } },
    })
    checkService(proxy, [], [], remarks)
    assert.equal(checkOnHost(proxy, worker, {}, remarks), false)
    assert.match(
      remarks.faults.join('\n'),
      /has not ended.*\n.*another name in skep.*\n.*does not meet node.role==manager.*\n.*skep node promote h1/,
    )
  })
})

describe("deploying a file over a service that Docker's client has made", () => {
  const specOf = (secrets: string[], RestartPolicy?: { Condition: 'any'; MaxAttempts: number }): ServiceSpec => ({
    TaskTemplate: {
      ContainerSpec: { Secrets: secrets.map((Name) => ({ File: { Name } })) },
      ...(RestartPolicy && { RestartPolicy }),
    },
  })

  it('keeps the order of its lists and its default restart policy', () => {
    const [spec, present] = [specOf(['z', 'a']), specOf(['a', 'z'], { Condition: 'any', MaxAttempts: 0 })]
    keepEquivalents(spec, present)
    assert.deepEqual(spec, present)
  })

  it('keeps nothing that the file has dropped', () => {
    const spec = specOf(['z'])
    keepEquivalents(spec, specOf(['a', 'z'], { Condition: 'any', MaxAttempts: 3 }))
    assert.deepEqual(spec, specOf(['z']))
  })
})
