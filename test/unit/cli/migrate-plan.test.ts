import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net'
import { planAnonymousReturn } from '#cli/migrate/anonymous-return.js'
import { findAnonymous, nameAnonymous } from '#cli/migrate/anonymous-volumes.js'
import { withCarriedMounts } from '#cli/migrate/carried-mounts.js'
import { originalSpec } from '#cli/migrate/docker-services.js'
import { checkServing } from '#cli/migrate/health.js'
import type { Host, Swarms } from '#cli/migrate/hosts.js'
import { checkObjects, copyObjects } from '#cli/migrate/objects.js'
import { translateSpec } from '#cli/migrate/requests.js'
import { checkPlacement } from '#cli/migrate/service-checks.js'
import type { Place, Service } from '#cli/migrate/services.js'
import { findSites, waitForSites } from '#cli/migrate/sites.js'
import type { Survey } from '#cli/migrate/survey.js'
import { firstCheckMs, healthTimeoutMs, mergeHealthChecks } from '#cli/migrate/time-limits.js'
import type { Remarks } from '#cli/migrate/volumes.js'
import { findRunning } from '#cli/migrate/wait.js'
import { checkWorkload } from '#cli/migrate/workload-checks.js'
import { pinImage } from '#client/service-images.js'
import { probeSites } from '#daemon/migration/site-probe.js'
import type { ContainerSummary, HealthConfig } from '#model/engine-api/container.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import type { SiteProbe } from '#model/hosts/migration-sites.js'
import { QuickClock } from '#test/support/clocks/quick-clock.js'

const service = (spec: ServiceSpec = {}): Service => ({
  ID: 'db',
  Spec: { Mode: { Replicated: { Replicas: 1 } }, ...spec, Name: 'db' },
})
const place = (Slot: number, Host: string): Place => ({ Service: 'db', Slot, Host, State: 'running' })
const { signal } = new AbortController()
const quickContext = (): object => ({ clock: new QuickClock(), signal, stderr: { write: () => true } })

describe('the time limit of a migration', () => {
  const ofImage = { Test: ['CMD', 'true'], Interval: 300e9 }
  const checksOf = (own: HealthConfig) => [mergeHealthChecks(ofImage, own) ?? assert.fail('it has no check')]

  it('lasts until the engine would give up on a check', () => {
    assert.equal(healthTimeoutMs([], undefined), 120_000)
    assert.equal(healthTimeoutMs(checksOf({ Interval: 0 }), undefined), 960_000)
    assert.equal(healthTimeoutMs(checksOf({ Interval: 1e9, StartPeriod: 600e9 }), undefined), 663_000)
    assert.equal(mergeHealthChecks(ofImage, { Test: ['NONE'] }), undefined)
  })

  it("is the user's, unless that ends before the first check", () => {
    assert.equal(healthTimeoutMs(checksOf({}), 15_000), 330_000)
    assert.equal(healthTimeoutMs(checksOf({ Interval: 1e9, StartPeriod: 600e9 }), 60_000), 60_000)
    assert.deepEqual([...checksOf({}), ...checksOf({ StartPeriod: 60e9 })].map(firstCheckMs), [300_000, 5_000])
  })
})

describe('what a plan says of a host', () => {
  function check(image: string, ...binds: string[]): Remarks {
    const remarks: Remarks = { faults: [], notes: [] }
    const host = { name: 'h1', socket: '/var/run/docker.sock', dockerInfo: { DockerRootDir: '/var/lib/docker' } }
    checkWorkload({ name: 'tool', image, binds }, host, { DockerRootDir: '/srv/skep' }, remarks)
    return remarks
  }

  it("gives Portainer and log collectors skep's paths", () => {
    assert.match(check('portainer/agent', '/var/lib/docker/volumes').notes.join(), /Bind \/srv\/skep\/volumes instead/)
    assert.match(check('promtail', '/var/lib/docker/containers/').notes.join(), /\/srv\/skep\/containers instead.*CRI/)
    assert.deepEqual(check('promtail', '/var/lib/docker-backups').notes, [])
  })

  it('refuses a proxy that would go on asking Docker for its sites', () => {
    assert.match(check('traefik:3', '/run').faults.join(), /would lose its sites/)
    assert.deepEqual(check('traefik:3', '/run', '/run/docker.sock').faults, [])
  })

  it('refuses a reserved resource that skepd does not offer', () => {
    const GenericResources = [{ DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } }]
    const faultsWith = (Resources: object): string[] => {
      const remarks: Remarks = { faults: [], notes: [] }
      const host = { id: 'n1', name: 'h1', node: { Spec: { Availability: 'active' }, Description: { Resources } } }
      const db = service({ TaskTemplate: { Resources: { Reservations: { GenericResources } } } })
      checkPlacement(db, [place(1, 'n1')], [host as Host], remarks)
      return remarks.faults
    }
    assert.match(faultsWith({}).join(), /db reserves gpu, which skepd does not offer on h1/)
    assert.deepEqual(faultsWith({ GenericResources }), [])
  })
})

describe("objects that skep's managers refuse", () => {
  it('are in the plan, and no later refusal claims that nothing was changed', async () => {
    const plans = { make: () => Promise.resolve({ Errors: ['network lan: no such driver'], Changes: [] }) }
    const swarms = { hosts: [], skep: { plans } } as unknown as Swarms
    const objects = { networks: [{ Name: 'lan' }], secrets: [], configs: [] }
    const skep = { networks: [] } as unknown as Survey
    const remarks: Remarks = { faults: [], notes: [] }
    await checkObjects(swarms, objects, [], skep, remarks)
    assert.deepEqual(remarks.faults, ['network lan: no such driver'])
    await assert.rejects(copyObjects(swarms, objects, skep), { message: 'network lan: no such driver' })
  })
})

describe('the wait for tasks to stop', () => {
  it('has one sentence for all tasks of removed services', async () => {
    const list = () => ['a', 'b', 'c'].map((ID) => ({ ID, ServiceID: 'gone', Status: { State: 'running' } }))
    assert.deepEqual(await findRunning({ skep: { tasks: { list } } } as unknown as Swarms, 'skep', ['gone'], [], []), [
      'tasks of removed services have not stopped: see "skep inspect a"',
    ])
  })
})

describe('the platforms of a moved service', () => {
  it('stay as they are when its image is looked up again', async () => {
    const digest = `sha256:${'a'.repeat(64)}`
    const specOf = (Image: string, ...Platforms: object[]): ServiceSpec => ({
      TaskTemplate: { ContainerSpec: { Image }, Placement: { Platforms } },
    })
    // Docker's client leaves out the architecture arm.
    const inDocker = specOf(`app:1@${digest}`, { OS: 'linux' }, { OS: 'unknown', Architecture: 'unknown' })
    const moved = translateSpec(service(inDocker), [])
    assert.deepEqual(moved.TaskTemplate?.Placement?.Platforms, [{ OS: 'linux' }])
    const ofFile = specOf('app:1')
    const found = { Descriptor: { digest }, Platforms: [{ os: 'linux', architecture: 'arm' }] }
    await pinImage({} as never, ofFile, moved, () => Promise.resolve(found))
    assert.deepEqual(ofFile.TaskTemplate, moved.TaskTemplate)
  })
})

describe('the anonymous volumes of a moving service', () => {
  const [first, second] = ['a', 'b'].map((letter) => letter.repeat(64)) as [string, string]
  const declared = service({ TaskTemplate: { ContainerSpec: { Mounts: [{ Type: 'volume', Target: '/data/' }] } } })

  /** Each task is a slot, a host and its volume at /data. */
  function surveyOf(...tasks: [number, string, string][]): Survey {
    const [containers, volumes] = [new Map(), new Map()]
    for (const [slot, host, Name] of tasks) {
      const Labels = { 'com.docker.swarm.service.name': 'db', 'com.docker.swarm.task.name': `db.${slot}.id` }
      containers.set(host, [...(containers.get(host) ?? []), { Labels, Mounts: [{ Name, Destination: '/data' }] }])
      volumes.set(host, [...(volumes.get(host) ?? []), { Name, Driver: 'local' }])
    }
    return { containers, volumes } as Survey
  }

  function namesOf(inDocker: Place[] | undefined, ...tasks: [number, string, string][]): string[] {
    const places = tasks.map(([slot, host]) => place(slot, host))
    const found = findAnonymous('skep', surveyOf(...tasks), declared, places)
    return nameAnonymous(declared, found, places, inDocker ?? places).map(({ Name }) => Name)
  }

  it('are named after the slots that Docker will give their tasks', () => {
    const slotsOf = (names: string[]): unknown[] => names.map((name) => name.split('.').at(-1))
    assert.deepEqual(slotsOf(namesOf(undefined, [1, 'n1', first], [3, 'n1', second])), ['1', '3'])
    assert.deepEqual(slotsOf(namesOf(undefined, [1, 'n1', first], [3, 'n2', second])), ['1', '2'])
    assert.deepEqual(slotsOf(namesOf([place(2, 'n1')], [1, 'n1', first], [5, 'n1', second])), ['2', '3'])
  })

  it('keep their names only while no task has been replaced', () => {
    const [one = '', two = ''] = namesOf(undefined, [1, 'n1', first], [2, 'n1', second])
    assert.deepEqual(namesOf(undefined, [1, 'n1', one], [2, 'n1', two]), [one, two])
    const renamed = namesOf(undefined, [1, 'n1', one], [2, 'n1', second])
    assert.equal(new Set([one, two, ...renamed]).size, 4)
  })

  it("are mounted in Docker's spec, and are no part of the original one", () => {
    for (const db of [declared, service({ TaskTemplate: { ContainerSpec: { Image: 'redis' } } })]) {
      const places = [place(1, 'n1')]
      const found = findAnonymous('docker', surveyOf([1, 'n1', first]), db, places)
      const spec = withCarriedMounts(db.Spec, nameAnonymous(db, found, places, places))
      const sources = spec.TaskTemplate?.ContainerSpec?.Mounts?.map(({ Source }) => Source)
      assert.match(sources?.join() ?? '', /^db\.\w+-\w{12}\.\{\{\.Task\.Slot\}\}$/)
      assert.deepEqual(originalSpec(spec), db.Spec)
    }
  })

  async function planReturn(skep: Survey, places: Place[], stored: object) {
    const run = (): Promise<object> => Promise.resolve({ Volumes: [{}] })
    const hosts = ['n1', 'n2'].map((id) => ({ id, name: id, dockerNode: { Spec: { Availability: 'active' } }, run }))
    const returning = {
      services: [declared],
      inDocker: [declared],
      places,
      stored: { Places: [], ...stored } as unknown as Entry,
    }
    const remarks: Remarks = { faults: [], notes: [] }
    const options = { skipsAnonymousVolumes: false, discardsChanges: false }
    const swarms = { hosts, members: hosts } as unknown as Swarms
    return { volumes: await planAnonymousReturn(swarms, skep, returning, options, remarks), ...remarks }
  }

  it('return from a failed move on the host of their copy, also if the task has gone elsewhere', async () => {
    const [Name = ''] = namesOf(undefined, [1, 'n1', first])
    const skep = surveyOf([1, 'n2', second])
    skep.volumes.set('n1', [{ Name, Driver: 'local' }] as never)
    const places = [place(1, 'n2')]
    const copy = { Service: 'db', Slot: 1, Host: 'n1', Path: '/data', Side: 'docker', From: first, Name }
    const { volumes } = await planReturn(skep, places, { Phase: 'starting-in-skep', Anonymous: [copy] })
    assert.deepEqual([volumes, places], [[{ ...copy, Side: 'skep', From: Name }], [place(1, 'n1')]])
  })
})

describe('the sites of a migration', () => {
  let statuses: Record<string, number>
  let isDatabaseUp: boolean
  let inDocker: ContainerSummary[]
  const proxy = createServer(({ headers }, response) => response.writeHead(statuses[headers.host ?? ''] ?? 404).end())
  // Like Docker's userland proxy, it accepts connections also without a container.
  const database = createTcpServer((socket) => (isDatabaseUp ? socket.end('hello') : socket.end()))
  const portOf = (server: Server): number => (server.address() as AddressInfo).port

  before(() => Promise.all([proxy, database].map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))))
  after(() => [proxy, database].forEach((server) => server.close()))

  async function findLostAfter(change: () => void, units = ['shop']): Promise<string | undefined> {
    ;[statuses, isDatabaseUp] = [{ 'shop.test': 200, 'broken.test': 502 }, true]
    const Labels = { 'traefik.http.routers.a.rule': 'Host(`shop.test`) || Host(`broken.test`)' }
    const Ports = [80, 5432].map((port) => ({ PublicPort: port, PrivatePort: port, Type: 'tcp' as const }))
    inDocker = [{ Id: 'c1', Names: ['/shop'], Labels, Ports }]
    const toServer = (site: SiteProbe): SiteProbe => ({ ...site, Port: portOf(site.Port === 80 ? proxy : database) })
    const host = {
      id: 'n1',
      name: 'h1',
      node: {},
      docker: { containers: { list: () => inDocker } },
      run: async ({ Sites }: { Sites: SiteProbe[] }) => ({ Answers: await probeSites(Sites.map(toServer), signal) }),
    }
    const swarms = { context: quickContext(), isLocal: true, hosts: [host] } as unknown as Swarms
    const sites = await findSites(swarms, 'docker', [], units)
    change()
    const run = async (step: { Sites: SiteProbe[] }) => ({
      Answers: step.Sites.map((one) => answers.get(one.Name + one.Port)),
    })
    const { Answers } = await host.run({ Sites: sites })
    const answers = new Map(sites.map((one, at) => [one.Name + one.Port, Answers[at]]))
    // The quick clock would not wait for real connections.
    return waitForSites({ ...swarms, hosts: [{ ...host, run }] } as unknown as Swarms, sites, 1)
  }

  it('have to answer as before, unless they were broken', async () => {
    assert.equal(await findLostAfter(() => undefined), undefined)
    assert.match(
      (await findLostAfter(() => (statuses = {}))) ?? '',
      /s, http:\/\/shop.test at port 80 of h1 answers with 404 instead of 200\./,
    )
    assert.match((await findLostAfter(() => (isDatabaseUp = false))) ?? '', /s, port 5432 of h1 no longer answers\./)
  })

  it('may end if they stay in Docker and somebody stops them there, but not if they crash', async () => {
    const endAs = (Status?: string) => (): void => {
      ;[statuses, isDatabaseUp, inDocker] = [{}, false, Status === undefined ? [] : [{ Id: 'c1', Status }]]
    }
    for (const status of [undefined, 'Exited (0) 1 second ago']) {
      assert.equal(await findLostAfter(endAs(status), ['other']), undefined)
      assert.match((await findLostAfter(endAs(status), ['shop'])) ?? '', /no longer answers/)
    }
    for (const status of ['Exited (1) 1 second ago', 'Restarting (0) 1 second ago', 'Up 2 days'])
      assert.match((await findLostAfter(endAs(status), ['other'])) ?? '', /no longer answers/)
  })

  it('fail a repeated command if a service that has moved earlier is down', async () => {
    const swarms = {
      context: quickContext(),
      hosts: [],
      skep: { services: { list: () => [] }, tasks: { list: () => [] } },
    } as unknown as Swarms
    await assert.rejects(checkServing(swarms, 'skep', [service()], 1), /in skep, db has 0 of 1 healthy tasks/)
  })
})
