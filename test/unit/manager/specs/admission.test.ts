import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { defaultIngressNetwork, ensurePredefinedNetworks } from '#manager/allocator/initial-networks.js'
import { faultsOf } from '#manager/specs/admit.js'
import { scaleService } from '#manager/specs/scale-service.js'
import type { Labels } from '#model/data/backup-labels.js'
import { serviceSpec as serviceSpecType, type Service, type ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { FakeDaemon } from '#test/support/api/fake-backends.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { runLine } from '../../cli/support/run-line.js'
import { refused } from '../control/fixture.js'

const dependingOn = (...names: string[]): Partial<ServiceSpec> => ({
  before: {
    dependsOn: names.map((service) => ({ service, condition: 'service_started', restart: false, optional: false })),
    preStart: [],
  },
})
const publishing = (...numbers: number[]): Partial<ServiceSpec> => ({
  endpoint: {
    mode: 'vip',
    ports: numbers.map((publishedPort) => ({
      name: '',
      protocol: 'tcp',
      targetPort: 80,
      publishedPort,
      publishMode: 'ingress',
    })),
  },
})
function mounting(labels: Labels): Partial<ServiceSpec> {
  const volume = { noCopy: false, subpath: '', labels }
  const mounts = [
    { type: 'volume' as const, source: 'data', target: '/data', readOnly: false, consistency: '', volume },
  ]
  return { task: taskSpec({ container: containerSpec({ mounts }) }) }
}
const backedUpWith = (secret: string): Partial<ServiceSpec> =>
  mounting({ 'skep.backup.schedule': '@daily', 'skep.backup.to': '/backups', 'skep.backup.secret': secret })

describe('the admission of specs', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => {
    daemon = await startManagerDaemon(2)
    const { store, ids, agent } = daemon.manager
    await store.update((tx) => {
      tx.create('network', defaultIngressNetwork(ids))
      ensurePredefinedNetworks(tx, ids)
    })
    agent.behave = ({ spec }) => (spec.container?.image === 'broken:1' ? 'fail' : 'run')
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  const settle = () => daemon.manager.pass(12_000, 1_000)
  const run = (line: string, stdin = '') => runLine(line, { host: daemon.host, stdin })
  /** Returns the warnings. */
  const succeed = async (line: string, stdin = ''): Promise<string> => {
    const { code, stderr } = await run(line, stdin)
    assert.equal(code, 0, stderr)
    await settle()
    return stderr
  }
  const create = (flags: string) => succeed(`service create -d --no-resolve-image ${flags} app:1`)
  const stored = (name: string): Service => must(daemon.manager.store.view().byName('service', name), `${name} exists`)
  const running = (name: string): number => daemon.manager.running(stored(name).id).length
  const update = (name: string, over: Partial<ServiceSpec>) =>
    daemon.control.updateService(name, stored(name).meta.version, { ...stored(name).spec, ...over }, false)
  const faults = (): string[] => {
    const view = daemon.manager.store.view()
    return view.list('service').flatMap((service) => faultsOf(view, service, daemon.manager.clock.nowMs()))
  }

  it('pauses an automatic rollback to a port that another service has taken', async () => {
    await create('--name a -p 8080:80 --update-failure-action rollback --update-monitor 10m')
    await succeed('service update -d --publish-rm 80 --publish-add 8081:80 a')
    await create('--name b -p 8080:80')
    const taken = /cannot be rolled back: port '8080' is already in use by service 'b'/
    assert.match((await run('service rollback -d a')).stderr, taken)
    await daemon.manager.agent.end(must(daemon.manager.running(stored('a').id)[0], 'a runs').id, TaskState.failed)
    await settle()
    assert.equal(stored('a').updateStatus?.state, 'paused')
    assert.match(stored('a').updateStatus?.message ?? '', taken)
    await succeed('service scale -d b=2')
    assert.deepEqual([running('a'), running('b'), faults()], [1, 2, []])
  })

  it('refuses a new repository of a volume, and lets a service that has one be updated and rolled back', async () => {
    const replacement =
      /volume data: skep makes no scheduled backups to \/backups, .* Remove skep.backup.to, skep.backup.secret, .*"skep backup setup /
    await refused('invalid', replacement, daemon.control.createService(serviceSpec('new', backedUpWith('restic'))))
    await daemon.manager.create('db', backedUpWith('restic'))
    assert.match(await succeed('service update -d --env-add A=1 db'), replacement)
    await settle()
    await update('db', mounting({ 'skep.backup.schedule': '@hourly' }))
    await refused('invalid', replacement, update('db', backedUpWith('restic')))
    assert.match(await succeed('service rollback -d db'), replacement)
  })

  it('warns of a rollback that closes a cycle of dependencies, and still scales the other service', async () => {
    await daemon.control.createService(serviceSpec('b'))
    await daemon.control.createService(serviceSpec('a', dependingOn('b')))
    await settle()
    await update('a', dependingOn())
    await update('b', dependingOn('a'))
    assert.match(await succeed('service rollback -d a'), /fault after the rollback: dependency cycle .*a -> b -> a/)
    await succeed('service scale -d b=2')
    assert.deepEqual([running('a'), running('b')], [1, 2])
  })

  it('lets a fault of the stored spec block nothing else, and names it', async () => {
    const { manager } = daemon
    await manager.create('a', { ...publishing(8080), ...dependingOn('b') })
    await manager.create('b', { ...publishing(8080), ...dependingOn('a'), ...backedUpWith('gone') })
    await manager.create('c', { labels: { 'skep.schedule': 'often', 'skep.canary': 'x' } })
    const said = await succeed('service update -d --no-resolve-image --image app:2 b')
    assert.match(said, /b keeps a fault that it had before: port '8080' is already in use by service 'a'/)
    assert.match(said, /b keeps a fault that it had before: volume data: skep makes no scheduled backups/)
    assert.match(said, /b keeps a fault that it had before: dependency cycle/)
    assert.match(await succeed('service scale -d c=2'), /c keeps a fault that it had before: .*schedule/)
    assert.equal(running('c'), 2)
    assert.doesNotMatch(await succeed('service restart -d c'), /keeps a fault/)
  })

  it('lets no old fault hide a new one of its kind', async () => {
    await daemon.manager.create('a', publishing(8080, 9090))
    await daemon.manager.create('b', publishing(8080))
    await refused('invalid', "port '9090' is already in use", update('b', publishing(8080, 9090)))
    await daemon.manager.create('c', { labels: { 'skep.rebalance': 'x' } })
    await refused('invalid', 'canary', update('c', { labels: { 'skep.rebalance': 'x', 'skep.canary': 'x' } }))
  })

  it('rolls back to a spec whose form an older release has accepted, with a warning', async () => {
    await daemon.manager.create('web', { labels: { 'skep.canary': 'x' } })
    await succeed('service update -d --label-rm skep.canary web')
    assert.match(await succeed('service rollback -d web'), /keeps a fault that it had before: .*canary/)
  })

  it('runs pre_start for a service with the longest name, and with a fault from before', async () => {
    const name = 'x'.repeat(63)
    const preStart = [
      { command: ['migrate'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false },
    ]
    await daemon.manager.create(name, { ...backedUpWith('gone'), before: { dependsOn: [], preStart } })
    assert.equal(stored(name).startOrder?.waitsFor, 'waits until its pre_start has completed')
    assert.equal(running(`${name}_pre-start`), 1)
  })

  it('says once why a loop cannot scale a service', async () => {
    await daemon.manager.create('db', mounting({ 'skep.copies': '2' }))
    const decision = { timeMs: 0, kind: 'scale-up', reason: 'load' }
    const scale = () => daemon.manager.store.update((tx) => scaleService(tx, 'db', 2, decision))
    assert.deepEqual([await scale(), await scale(), running('db')], [false, false, 1])
    const [only, second] = stored('db').decisions?.recent ?? []
    assert.match(`${only?.kind}: ${only?.reason}`, /^scale-held: cannot scale to 2: volume data: 2 replicas/)
    assert.equal(second, undefined)
  })

  it('warns when a cause appears, and not with later plans, updates or scaling', async () => {
    const mounts = '--mount src=uploads,dst=/up --mount src=own{{.Task.Slot}},dst=/own'
    const risks = `${mounts} --update-order start-first --replicas 2 --replicas-max-per-node 3 --label skep.ourown=1`
    const said = await create(`--name web ${risks}`)
    for (const warning of [/start-first, two tasks/, /not shared between nodes/, /skep.ourown/])
      assert.match(said, warning)
    assert.match(said, /such as uploads, use one replica, an NFS volume or object storage/)
    assert.doesNotMatch(said, /the volume uploads open/)
    for (const command of ['scale -d web=3', 'update -d --env-add A=1 web', 'restart -d web']) {
      await settle()
      assert.doesNotMatch(await succeed(`service ${command}`), /uploads|ourown|start-first/)
    }
    await settle()
    const added = await succeed('service update -d --mount-add src=db{{.Task.Slot}},dst=/db web')
    assert.match(added, /will have the volume db1 open/)
    assert.doesNotMatch(added, /uploads/)
  })

  it('names a setting that has no effect', async () => {
    assert.match(await create('--name web --container-label skep.ours=1'), /no such setting/)
  })

  describe('with a change that takes something away', () => {
    const lostRoute = /a\.test/

    it("warns Docker's client, and records who asked", async () => {
      await create('--name web --http a.test=80 --http b.test=80')
      const { id, meta, spec } = stored('web')
      const api = new EngineApi(new Client({ host: daemon.host }))
      const sent = serviceSpecType.toJson({ ...spec, labels: { 'skep.http': 'b.test=80' } })
      const { Warnings: warnings } = await api.services.update(id, meta.version, sent as never)
      assert.equal(warnings?.length, 1)
      assert.match(warnings[0] ?? '', lostRoute)
      assert.doesNotMatch(warnings[0] ?? '', /b\.test/)
      const { kind, reason } = must(stored('web').decisions?.recent.at(-1), 'it is recorded')
      assert.equal(kind, 'setting-removed')
      assert.match(reason, /^update by a client of the daemon's socket: service web loses the HTTP route a\.test/)
      assert.doesNotMatch(await succeed('service update -d --http-add c.test=80 web'), /loses/)
    })

    it('records the name of a TLS client', async () => {
      await create('--name web --http a.test=80')
      const ca = await issueCertificate('ca')
      const [own, ofClient] = [await issueCertificate('127.0.0.1', ca), await issueCertificate('deployer', ca)]
      await using served = await FakeDaemon.start(daemon.backends)
      const files = { cert: own.pem, key: own.keyPem, clientCa: ca.pem }
      const port = await served.server.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 }, files)
      const tls = { ca: ca.pem, cert: ofClient.pem, key: ofClient.keyPem, verify: true }
      const { id, meta, spec } = stored('web')
      const api = new EngineApi(new Client({ host: `tcp://127.0.0.1:${port}`, tls }))
      await api.services.update(id, meta.version, serviceSpecType.toJson({ ...spec, labels: {} }) as never)
      assert.match(stored('web').decisions?.recent.at(-1)?.reason ?? '', /^update by TLS client deployer: /)
    })

    it('warns of a standby copy that ends', async () => {
      await daemon.control.createService(serviceSpec('db', mounting({ 'skep.copies': '2' })))
      assert.match((await update('db', mounting({}))).warnings?.join() ?? '', /loses the standby copy of volume data/)
    })

    it('does not warn of a standby copy that x-failover keeps', async () => {
      const labels = { 'skep.failover': 'manual' }
      const labelled = mounting({ 'skep.copies': '2', 'skep.copy-every': '10s' })
      await daemon.control.createService(serviceSpec('db', { ...labelled, labels }))
      assert.doesNotMatch((await update('db', mounting({}))).warnings?.join() ?? '', /loses/)
    })

    it('warns of a route that loses its password or its list of clients', async () => {
      await succeed('secret create users -', `ann:$2y$05$${'a'.repeat(53)}`)
      await create('--name web --http "a.test=80 basic-auth=users allow=10.0.0.0/8"')
      const said = (await update('web', { labels: { 'skep.http': 'a.test=80' } })).warnings?.join() ?? ''
      for (const word of [lostRoute, /basic-auth/, /allow/]) assert.match(said, word)
    })

    it('warns in the plan of a rollback, and in its answer', async () => {
      await create('--name web')
      await succeed('service update -d --http-add a.test=80 web')
      const plan = await run('service update --rollback --plan web')
      const said = await succeed('service rollback -d web')
      assert.match(said, lostRoute)
      assert.match(plan.stdout + plan.stderr, /web loses the HTTP route a\.test/)
    })

    it('warns in the status of an automatic rollback, also after its end', async () => {
      await create('--name web --update-failure-action rollback')
      await succeed('service update -d --no-resolve-image --image broken:1 --http-add a.test=80 web')
      const { updateStatus, decisions } = stored('web')
      assert.equal(updateStatus?.state, 'rollback_completed')
      assert.match(updateStatus.message, /^rollback completed\. Warning: .*a\.test/)
      assert.match(decisions?.recent.at(-1)?.reason ?? '', /^rollback by the leader \(updates\): .*a\.test/)
    })
  })
})
