import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { CopyLabel } from '#model/data/copy-labels.js'
import { lostSecondsOf, type VolumeMove } from '#model/data/volume-move.js'
import { formatRebootMark, rebootGraceMs, rebootLabel } from '#model/hosts/reboot.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'
import { lifeTimeoutMs } from './life.js'

/** Longer than any wait of a failover. */
const longMs = 150_000
const seedCount = Number(process.env['SHUTDOWN_SEEDS'] ?? 1)

/** Three managers, and a database with automatic failover whose standby copy lacks its latest write. */
class Swarm implements Disposable {
  readonly cluster: SimCluster
  home!: SimHost

  constructor(seed: number) {
    this.cluster = new SimCluster(seed)
  }

  async start(place: 'leader' | 'follower' = 'follower'): Promise<this> {
    const { cluster } = this
    await cluster.found(3, 0)
    this.home = must(
      cluster.hosts.find(({ manager }) => manager?.isLeader === (place === 'leader')),
      'there are both',
    )
    const labels = { [CopyLabel.copies]: '2', [CopyLabel.promote]: 'auto', [CopyLabel.every]: '1h' }
    const volume = { noCopy: false, subpath: '', labels }
    const container = containerSpec({
      image: 'app:1',
      labels: { [stopOnDisconnectLabel]: '30s' },
      mounts: [{ type: 'volume', source: 'db-1', target: '/data', readOnly: false, consistency: '', volume }],
    })
    await this.setOthers('pause')
    void cluster.leader?.control.createService(serviceSpec('db', { task: taskSpec({ container }) }))
    await cluster.until('the task runs', 20_000, () => this.runsOn === this.home)
    await this.setOthers('active')
    await cluster.until('the first copy', 60_000, () => this.view?.list('volumeStandby')[0]?.last !== undefined)
    await cluster.run(2_000)
    this.home.volumes.write('db-1', -1)
    return this
  }

  [Symbol.dispose](): void {
    this.cluster.end()
  }

  get view() {
    return this.cluster.leader?.store.view()
  }

  get others(): SimHost[] {
    return this.cluster.hosts.filter((host) => host !== this.home)
  }

  get standby(): SimHost {
    const id = this.view?.list('volumeStandby')[0]?.targetId
    return must(
      this.others.find(({ name }) => name === id),
      'a node has the copy',
    )
  }

  get runsOn(): SimHost | undefined {
    return this.cluster.hosts.find(({ name }) => name === this.cluster.containers.all[0]?.host)
  }

  get moves(): VolumeMove[] {
    return this.view?.list('volumeMove') ?? []
  }

  async finish(...work: Promise<unknown>[]): Promise<void> {
    let isDone = false
    void Promise.all(work).then(() => (isDone = true))
    await this.cluster.until('the work ends', 200_000, () => isDone)
  }

  /** The database runs on some host with all that `home` has ever written. */
  async assertRunsWithAllWrites(withinMs: number): Promise<SimHost> {
    const written = [...(this.home.volumes.volumes.get('db-1') ?? [])]
    assert.ok(written.includes(-1))
    await this.cluster.until('the database runs', withinMs, () => this.runsOn !== undefined)
    const host = must(this.runsOn, 'it runs')
    assert.deepEqual(
      written.filter((write) => !host.volumes.volumes.get('db-1')?.includes(write)),
      [],
    )
    return host
  }

  /** Nothing is promoted, the task says why, and it goes on when its host is back. */
  async assertWaitsForHost(reason: RegExp): Promise<void> {
    await this.cluster.run(longMs)
    assert.deepEqual(this.moves, [])
    const waiting = this.view?.list('task').find(({ nodeId }) => nodeId === '')
    assert.match(waiting?.status.err ?? '', /Bring n\d back\. Or run "skep volume promote db-1"/)
    assert.match(waiting?.status.err ?? '', reason)
    this.home.start()
    assert.equal(await this.assertRunsWithAllWrites(60_000), this.home)
  }

  private setOthers(availability: 'active' | 'pause'): Promise<void> {
    return this.changeNodes(this.others, { availability })
  }

  changeNodes(hosts: SimHost[], spec: { availability: 'active' | 'pause'; labels?: Record<string, string> }) {
    const { store } = must(this.cluster.leader, 'a manager leads')
    return this.finish(
      store.update((tx) => {
        for (const node of hosts.flatMap(({ name }) => tx.get('node', name) ?? []))
          tx.update('node', { ...node, spec: { ...node.spec, ...spec } })
      }),
    )
  }
}

for (let seed = 1; seed <= seedCount; seed++)
  describe(`a simulated host with a database that is shut down in order, seed ${seed}`, function () {
    this.timeout(lifeTimeoutMs)

    for (const place of ['follower', 'leader'] as const)
      it(`hands its last writes over as a ${place}, and the database goes on elsewhere without waiting for the fence or a heartbeat`, async () => {
        using swarm = await new Swarm(seed).start(place)
        await swarm.finish(swarm.home.powerOffInOrder())
        assert.notEqual(await swarm.assertRunsWithAllWrites(8_000), swarm.home)
        assert.deepEqual(swarm.moves.map(lostSecondsOf), [0])
      })

    it('hands them over through a change of the leader', async () => {
      using swarm = await new Swarm(seed).start()
      const { cluster, home } = swarm
      const stopping = home.powerOffInOrder()
      await cluster.until('the containers stop', 30_000, () => swarm.runsOn === undefined)
      cluster.hosts.find(({ manager }) => manager?.isLeader)?.kill()
      await swarm.finish(stopping)
      assert.notEqual(await swarm.assertRunsWithAllWrites(longMs), home)
    })

    it('is waited for if its power goes before the last copy is complete', async () => {
      using swarm = await new Swarm(seed).start()
      void swarm.home.powerOffInOrder()
      await swarm.cluster.until('the containers stop', 30_000, () => swarm.runsOn === undefined)
      swarm.home.kill(true)
      await swarm.assertWaitsForHost(/was shut down before its last writes were copied/)
    })

    it('is waited for if the standby node was away', async () => {
      using swarm = await new Swarm(seed).start()
      const { standby } = swarm
      const third = swarm.others.filter((host) => host !== standby)
      await swarm.changeNodes(third, { availability: 'pause' })
      standby.kill(true)
      await swarm.cluster.run(30_000)
      await swarm.finish(swarm.home.powerOffInOrder())
      standby.start()
      await swarm.assertWaitsForHost(/was shut down before its last writes were copied/)
    })

    it('is waited for if its daemon was stopped first', async () => {
      using swarm = await new Swarm(seed).start()
      await swarm.finish(swarm.home.stopDaemon())
      await swarm.finish(swarm.home.powerOffInOrder())
      await swarm.assertWaitsForHost(/skepd was stopped on n\d/)
    })

    it('is waited for if the other hosts were shut down first, so that it found no quorum', async () => {
      using swarm = await new Swarm(seed).start()
      for (const host of [...swarm.others, swarm.home]) await swarm.finish(host.powerOffInOrder())
      for (const host of swarm.others) host.start()
      await swarm.assertWaitsForHost(/may have been shut down while the managers were off/)
    })

    it('loses nothing if all hosts are shut down at once, and it returns last', async () => {
      using swarm = await new Swarm(seed).start()
      await swarm.finish(...swarm.cluster.hosts.map((host) => host.powerOffInOrder()))
      for (const host of swarm.others) host.start()
      await swarm.cluster.run(longMs)
      if (!swarm.runsOn) swarm.home.start()
      await swarm.assertRunsWithAllWrites(60_000)
    })

    it('keeps its volume during "skep node reboot", until it has stayed away for too long', async () => {
      using swarm = await new Swarm(seed).start()
      const labels = { [rebootLabel]: formatRebootMark({ startedAtMs: 0, restore: 'active' }) }
      await swarm.changeNodes([swarm.home], { availability: 'pause', labels })
      await swarm.finish(swarm.home.powerOffInOrder())
      await swarm.cluster.run(longMs)
      assert.deepEqual(swarm.moves, [])
      assert.notEqual(await swarm.assertRunsWithAllWrites(rebootGraceMs), swarm.home)
    })

    it('fails over after a later power cut like any other host', async () => {
      using swarm = await new Swarm(seed).start()
      const labels = { [rebootLabel]: formatRebootMark({ startedAtMs: 0, restore: 'active' }) }
      await swarm.changeNodes([swarm.home], { availability: 'pause', labels })
      await swarm.finish(swarm.home.powerOffInOrder())
      swarm.home.start()
      await swarm.cluster.run(15_000)
      await swarm.changeNodes([swarm.home], { availability: 'active', labels: {} })
      assert.equal(await swarm.assertRunsWithAllWrites(45_000), swarm.home)
      await swarm.cluster.run(5_000)
      swarm.home.kill(true)
      await swarm.cluster.until('the database runs elsewhere', longMs, () => swarm.runsOn !== undefined)
      assert.ok(lostSecondsOf(must(swarm.moves[0], 'it was promoted')) > 0)
    })
  })
