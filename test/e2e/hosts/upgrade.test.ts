import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf } from '#base/errors.js'
import type * as clientLibrary from '#library/main.js'
import { currentRelease } from '#model/release.js'
import { allWell, leaderOf } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { containerIds, converged, printLogs, startSwarm, updateState } from '../../lab/swarm.js'
import { ReceiverServers } from '../../support/alerts/alert-receivers.js'
import { Writer } from '../../support/clusters/writer.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { KeptConnection } from '../../support/http/http-load.js'
import { PacketCapture } from '../../support/networks/packet-capture.js'
import { earlierCommand, earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { FailedUpdates } from '../../support/releases/failed-updates.js'
import { previousRelease as previous, tryEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'

/** A web server that appends the query of each request for /cgi-bin/add to /lines. */
const serveJournal = `mkdir -p /data/cgi-bin && cd /data && touch lines && cat > cgi-bin/add <<'END'
#!/bin/sh
echo "$$QUERY_STRING" >> /data/lines && printf 'Content-Type: text/plain\\r\\n\\r\\nwritten'
END
chmod +x cgi-bin/add && exec httpd -f -p 80`

const quick = { image: 'busybox', pull_policy: 'never', stop_signal: 'SIGKILL' }
const shopOf = (word: string): object => ({
  services: {
    journal: {
      ...quick,
      command: ['sh', '-c', serveJournal],
      ports: ['8090:80'],
      volumes: ['data:/data'],
      deploy: { labels: { 'skep.http': 'shop.localhost=80' }, placement: { constraints: ['node.role==worker'] } },
    },
    idle: {
      ...quick,
      command: 'sleep 10000',
      environment: { WORD: word },
      deploy: { update_config: { monitor: '100ms' } },
    },
  },
  volumes: { data: {} },
})

/** Each test goes on with the swarm of the one before. */
describe(`a stack under a writer, on two managers and a worker that are upgraded from ${previous}`, function () {
  this.timeout(240_000)
  this.bail(true)
  let lab: Lab
  let [leader, follower, worker] = [] as unknown as [LabHost, LabHost, LabHost]
  let receivers: ReceiverServers
  let failures: FailedUpdates
  let writer: Writer
  let visitors: KeptConnection[] = []
  const lostRequests: string[] = []

  function deployWords(word: string): string[] {
    const file = join(lab.folder, 'shop/compose.yml')
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, JSON.stringify(shopOf(word)))
    return ['deploy', '--yes', '-f', file, 'shop']
  }
  function assertEnds({ code, stdout, stderr }: Outcome, expected: number, text = /^/): void {
    assert.equal(code, expected, stdout + stderr)
    assert.match(stdout + stderr, text)
  }
  const listContainers = async (): Promise<string[]> =>
    (await Promise.all(lab.hosts.map((host) => containerIds(host)))).flat().sort()
  const readWord = (): Promise<string> => leader.skep('service', 'exec', 'shop_idle', 'sh', '-c', 'echo $WORD')
  const readWayBack = (): Promise<string> => follower.skep('info', '-f', '{{.Swarm.Skep.OldestRelease.Release}}')

  async function replaceDaemon(host: LabHost, daemon?: string[]): Promise<void> {
    const before = await listContainers()
    await (daemon ? host.downgrade(daemon) : host.upgrade())
    const release = daemon ? previous : currentRelease
    await eventually(
      `${host.name} reports ${release}`,
      async () =>
        (await follower.skep('node', 'inspect', '-f', '{{.Description.Engine.EngineVersion}}', host.name)) === release,
      { timeoutMs: 60_000 },
    )
    await allWell(follower, 60_000)
    await writer.waitForWrites(6)
    assert.deepEqual(await listContainers(), before)
  }

  /** Both commands and Docker's scale and restart a service, and none of them changes it. */
  async function assertOnlyKeepsRunning(through: LabHost, older: string, isUpgraded = true): Promise<void> {
    const refusal = new RegExp(`takes no new or changed service while ${older} still runs? skep ${previous}`)
    assertEnds(await through.tryDocker('service', 'update', '-d', '--env-add', 'A=b', 'shop_idle'), 1, refusal)
    assertEnds(await through.trySkep('service', 'create', '-d', '--no-resolve-image', 'busybox'), 1, refusal)
    // The previous daemon lets Docker's client drop the pull policy, which makes a new spec.
    if (isUpgraded) {
      await through.docker('service', 'update', '-q', '--force', 'shop_idle')
      await through.docker('service', 'scale', '-d', 'shop_idle=3')
    }
    assertEnds(await tryEarlier(previous, through, 'service', 'scale', '-d', 'shop_idle=2'), 0)
    await through.skep('service', 'scale', '-d', 'shop_idle=1')
    const [old] = await converged(through, 'shop_idle', 1)
    await through.skep('service', 'restart', 'shop_idle')
    await updateState(through, 'shop_idle', 'completed')
    assert.notEqual((await converged(through, 'shop_idle', 1))[0]?.ID, old?.ID)
    await eventually('the old tasks have ended', async () => {
      const names = await Promise.all(lab.hosts.map((host) => host.skep('ps', '-q', '--filter', 'name=shop_idle')))
      return names.join(' ').trim().split(/\s+/).length === 1
    })
  }

  before(async function () {
    if (!isInHistory(previous)) skipBecause(this, 'the previous release needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({
      hosts: 3,
      managers: 2,
      flags: ['--alert-delay=1s'],
      daemon: await earlierDaemon(previous),
    })
    leader = await leaderOf(lab, lab.host(1))
    follower = lab.host(leader === lab.host(1) ? 2 : 1)
    worker = lab.host(3)
    assertEnds(await tryEarlier(previous, leader, ...deployWords('first')), 0)
    receivers = new ReceiverServers(lab.outside)
    const mail = await receivers.startMail()
    await leader.skep('alert', 'add', 'ops', mail.url)
    failures = new FailedUpdates(await addLabUser(leader, 'guest', 'viewer'), mail)
    await failures.provoke(leader, worker, 'stored')
    visitors = lab.hosts.map((host) => new KeptConnection(lab.outside, host, 'shop.localhost'))
    for (const visitor of visitors) await eventually('the route answers', () => visitor.send('/lines').then(() => true))
    // Rows go through the published port and the route of each host in turn.
    const write = async (number: number): Promise<void> => {
      const [path, visitor] = [`/cgi-bin/add?${number}`, visitors[number % 3] as KeptConnection]
      const port = `http://${visitor.to.ipv4}:8090${path}`
      assert.equal(number % 2 === 0 ? await visitor.send(path, '') : (await lab.outside.http(port)).body, 'written')
    }
    writer = new Writer(
      (number) =>
        write(number).catch((thrown: unknown) => {
          lostRequests.push(`${number}: ${messageOf(thrown)}`)
          throw thrown
        }),
      50,
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await writer?.[Symbol.asyncDispose]()
    for (const visitor of visitors) visitor[Symbol.dispose]()
    await receivers?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  it('is shown by the new command, which deploys nothing before the upgrade', async () => {
    assert.match((await leader.trySkep('status', 'shop')).stdout, /shop/)
    assertEnds(await leader.trySkep(...deployWords('second')), 1, /Upgrade the swarm with "skep swarm upgrade"/)
  })

  it('keeps running under the previous leader, and takes no new spec through the upgraded manager', async () => {
    await replaceDaemon(follower)
    // Either manager may win the election after a restart.
    while ((await leaderOf(lab, follower)) !== leader) await replaceDaemon(follower)
    assertEnds(await follower.trySkep(...deployWords('second')), 1, /Finish the upgrade with "skep swarm upgrade"/)
    await assertOnlyKeepsRunning(follower, `${leader.name}.* h3`)
    await failures.assertToldBy(follower)
  })

  it('keeps running under a new leader, which stores nothing that rules out going back', async () => {
    const old = await earlierDaemon(previous)
    while ((await leaderOf(lab, follower)) !== follower) await replaceDaemon(leader, old)
    assertEnds(await tryEarlier(previous, leader, ...deployWords('second')), 1, /takes no new or changed service/)
    await assertOnlyKeepsRunning(leader, `${leader.name}.* h3`, false)
    for (const host of [leader, follower]) await failures.assertToldBy(host)
    assert.equal(await readWayBack(), previous)
    await replaceDaemon(follower, old)
    assert.equal(await readWord(), 'first')
    await replaceDaemon(follower)
  })

  it('cannot go back after the last manager, and still waits for the worker', async () => {
    await replaceDaemon(leader)
    await eventually('the way back is closed', async () => (await readWayBack()) === currentRelease)
    assertEnds(await leader.trySkep(...deployWords('second')), 1, /while h3 still runs skep/)
    await assertOnlyKeepsRunning(leader, 'h3')
    await leader.skep('stack', 'snapshot', 'shop')
  })

  it('is deployed by the new command once all nodes are upgraded, and not by the previous one', async () => {
    await replaceDaemon(worker)
    for (const words of [deployWords('second'), ['stack', 'deploy', '-c', deployWords('second')[3] ?? '', 'shop']])
      assertEnds(
        await tryEarlier(previous, leader, ...words),
        1,
        new RegExp(`Install skep ${currentRelease} on this computer`),
      )
    assertEnds(await tryEarlier(previous, leader, 'stack', 'ps', 'shop'), 0, /shop_idle/)
    assert.equal(await readWord(), 'first')
    assertEnds(await leader.trySkep(...deployWords('second')), 0)
    assert.equal(await readWord(), 'second')
  })

  it('has encrypted its networks with that deployment', async () => {
    for (const name of ['shop_default', 'ingress'])
      assert.equal(await leader.skep('network', 'inspect', '-f', '{{.Options.encrypted}}', name), 'by-default')
    using capture = new PacketCapture(worker.netns)
    await lab.outside.http(`http://${leader.ipv4}:8090/a-marked-request`)
    await leader.skep('service', 'exec', 'shop_idle', 'sh', '-c', 'wget -qO- http://journal/lines?a-marked"-"request')
    assert.equal(capture.holds('a-marked-request'), false)
  })

  it('has lost no request and no row', async () => {
    await writer[Symbol.asyncDispose]()
    console.log(`acknowledged writes: ${writer.acknowledged.size}`)
    assert.deepEqual(lostRequests, [])
    const { body } = await lab.outside.http(`http://${worker.ipv4}:8090/lines`)
    assert.deepEqual(body.trim().split('\n').map(Number), [...writer.acknowledged.keys()])
  })

  it('is rolled back to the revision of the previous release by a program with the previous library', async () => {
    const library = join(dirname((await earlierCommand(previous))[1] ?? ''), 'client.mjs')
    const { connect } = (await import(library)) as typeof clientLibrary
    await connect({ host: `unix://${leader.socketPath}` }).stacks.rollback('shop')
    await eventually('it runs', async () => (await readWord()) === 'first', { timeoutMs: 60_000 })
  })

  it('tells the failures that the previous release has stored, and resolves their alerts', async () => {
    await failures.assertToldBy(leader)
    await failures.resolve(leader)
  })
})
