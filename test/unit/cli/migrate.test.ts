import { strict as assert } from 'node:assert'
import { StatusError } from '#base/errors.js'
import { isStopped, originalSpec, restoreReplicas } from '#cli/migrate/docker-services.js'
import { movedLabelsOf, type Host, type Swarms } from '#cli/migrate/hosts.js'
import { returnImages } from '#cli/migrate/images.js'
import type { Entry } from '#cli/migrate/journal.js'
import { networkRequest, translateSpec } from '#cli/migrate/requests.js'
import { findPruned } from '#cli/migrate/return-plan.js'
import { findLeftBehind } from '#cli/migrate/selection.js'
import { checkOnHost, checkService, findUnfinishedUpdate, findUnmetInDocker } from '#cli/migrate/service-checks.js'
import { findGroups, findPlaces, networkIdsOf, type Service } from '#cli/migrate/services.js'
import { listShareable, type Survey } from '#cli/migrate/survey.js'
import type { Remarks } from '#cli/migrate/volumes.js'
import { keepEquivalents } from '#cli/stack/equivalents.js'
import { matches, parseConstraints } from '#model/services/constraint.js'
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
const ofImage = (Image: string): ServiceSpec => ({ TaskTemplate: { ContainerSpec: { Image } } })
const surveyOf = (...services: Service[]): Survey => ({
  services,
  tasks: [],
  networks: [],
  secrets: [],
  configs: [],
  volumes: new Map(),
  containers: new Map(),
  standalone: [],
})
const entry: Entry = {
  Names: ['shop'],
  Services: ['db'],
  Phase: 'in-skep',
  Places: [{ Service: 'db', Slot: 1, Host: 'skep1', State: 'running' }],
  Volumes: { skep1: ['data', 'logs'] },
  TakenAtMs: {},
  Digests: {},
  Removed: [],
}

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

  it('keeps a port that Docker has chosen, also when the file is deployed', () => {
    const ports = [
      { TargetPort: 80, PublishedPort: 8080 },
      { TargetPort: 80, PublishedPort: 30_000 },
    ]
    const given = service('web', {
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }, { TargetPort: 80 }] },
      TaskTemplate: { Placement: { Constraints: ['node.id != docker1', 'node.labels.a==docker1'] } },
    })
    const spec = translateSpec({ ...given, Endpoint: { Ports: ports } }, [])
    assert.deepEqual(spec.EndpointSpec?.Ports, ports)
    const file = structuredClone(given.Spec)
    keepEquivalents(file, spec)
    assert.deepEqual(file, spec)
    const edited = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 30_000 }, { TargetPort: 80 }] } }
    const wanted = structuredClone(edited)
    keepEquivalents(edited, spec)
    assert.deepEqual(edited, wanted)
  })

  it('names a host port that Docker has chosen, and leaves it open', () => {
    const open = { TargetPort: 80, PublishMode: 'host' } as const
    const db = {
      ...service('db', { EndpointSpec: { Ports: [open, { TargetPort: 80 }] } }),
      Endpoint: { Ports: [{ TargetPort: 80, PublishedPort: 30_000 }] },
    }
    const running = task(1, 'n1', 'running', 'running')
    running.Status = { ...running.Status, PortStatus: { Ports: [{ ...open, PublishedPort: 32_768 }] } }
    const remarks: Remarks = { faults: [], notes: [] }
    checkService(db, [], [running], remarks)
    assert.match(remarks.notes.join('\n'), /^db gets another host port for 80 \(now 32768\).*$/)
    assert.deepEqual(translateSpec(db, []).EndpointSpec?.Ports, [open, ...db.Endpoint.Ports])
  })

  it("names a constraint of Docker that excludes the data's new host", () => {
    const host = { ...worker, dockerNode: { ID: 'docker1', Spec: { Role: 'manager' } } } as Host
    const Constraints = ['node.role==manager', 'node.id==docker1', 'node.hostname==h2']
    const faults = findUnmetInDocker(service('db', { TaskTemplate: { Placement: { Constraints } } }), host)
    assert.match(faults.join('\n'), /^db has to return on h1, which in Docker does not meet node.hostname==h2.*$/)
  })

  it('matches a node by its id in either swarm', () => {
    const node = {
      id: 'skep1',
      spec: { role: 'worker', labels: movedLabelsOf(worker) },
      status: { address: '' },
    } as const
    const all = ['skep1', 'Docker1', 'docker2'].flatMap((id) => [`node.id==${id}`, `node.id!=${id}`])
    assert.deepEqual(
      all.filter((one) => matches(parseConstraints([one]), node)),
      ['node.id==skep1', 'node.id==Docker1', 'node.id!=docker2'],
    )
  })

  it('refuses a paused update only while the older version serves', () => {
    const db: Service = { ...service('db', ofImage('db:2')), UpdateStatus: { State: 'paused' } }
    const faultsWith = (Image: string): string[] =>
      findUnfinishedUpdate(db, [{ ...task(1, 'n1', 'running', 'running'), Spec: { ContainerSpec: { Image } } }])
    assert.match(faultsWith('db:1').join(), /unfinished update/)
    assert.deepEqual(faultsWith('db:2'), [])
  })

  it('groups swarm-cronjob with its jobs', () => {
    const docker = surveyOf(
      service('cron', ofImage('crazymax/swarm-cronjob')),
      service('dump', { Labels: { 'swarm.cronjob.enable': 'true' } }),
      service('web'),
    )
    const groups = findGroups(docker.services, (one) => listShareable(docker, one))
    assert.deepEqual(
      groups.map(({ names }) => names),
      [['cron', 'dump'], ['web']],
    )
  })

  it('names a service that only Docker has of a moved stack', () => {
    const inShop = (name: string): Service => service(name, { Labels: { 'com.docker.stack.namespace': 'shop' } })
    const docker = surveyOf(inShop('db'), inShop('cache'), inShop('queue'), service('other'))
    assert.match(findLeftBehind({ docker, skep: surveyOf(inShop('cache')) }, entry).join('\n'), /^queue was added.*$/)
  })

  it("names an add-on that binds the directory of Docker's socket", () => {
    const remarks: Remarks = { faults: [], notes: [] }
    const spec: ServiceSpec = { TaskTemplate: { ContainerSpec: { Mounts: [{ Type: 'bind', Source: '/run/' }] } } }
    checkOnHost(service('cadvisor', spec), worker, {}, remarks)
    assert.match(remarks.notes.join(), /keeps talking to Docker/)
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

describe('returning to a Docker that was cleaned up', () => {
  it('names the volumes that are gone', () => {
    const docker = { ...surveyOf(), volumes: new Map([['skep1', [{ Name: 'logs' }]]]) } as Survey
    assert.match(findPruned([worker], docker, entry).join('\n'), /^h1: Docker no longer has the volume data.*$/)
  })

  it('scales up only a service that has served, and leaves it stopped', async () => {
    const all = ['db', 'idle'].map((name) => service(name, { Mode: { Replicated: { Replicas: 0 } } }))
    const updated: Service[] = []
    const services = {
      inspect: (id: string) => all.find(({ ID }) => ID === id),
      update: (ID: string, _: number, Spec: Service['Spec']) => updated.push({ ID, Spec }),
    }
    await restoreReplicas({ docker: { services } } as unknown as Swarms, all, entry.Places)
    assert.deepEqual(
      updated.map((one) => [one.ID, originalSpec(one.Spec).Mode?.Replicated?.Replicas, isStopped(one)]),
      [['db', 1, true]],
    )
  })

  it("loads a missing image from skep's manager, and reports a failure", async () => {
    const images = {
      inspect: () => Promise.reject(new StatusError('notFound', 'no such image')),
      load: (archive: string) => [{ error: `no room for ${archive}` }],
    }
    const skep = { images: { inspect: () => ({ Id: 'id' }), save: ([name]: string[]) => `${name}.tar` } }
    const swarms = { skep, hosts: [{ ...worker, docker: { images } }] } as unknown as Swarms
    await assert.rejects(
      returnImages(swarms, [service('db', ofImage('db:1'))], entry.Places),
      /h1: Docker lacks the image db:1.*no room for db:1.tar/,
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
