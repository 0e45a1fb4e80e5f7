import { strict as assert } from 'node:assert'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nullLogger } from '#base/log.js'
import type { Engine } from '#engine/containers/engine.js'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import { VolumeMoments, type Moment } from '#engine/volume/volume-moments.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { mountDisk } from '../lab/lab-disk.js'
import { limitWrites } from '../lab/slow-disk.js'
import { dataName, endEngine, makeEngineFolder, openEngine, type EngineHost } from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'

const never = new AbortController().signal
const writer =
  'until test -e /data/go; do sleep 0.01; done; dd if=/dev/zero of=/data/file bs=1M count=1 conv=fsync; sleep 1d'

describe('freezing a container that waits for a slow disk', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost
  let engine: Engine
  let volumes: VolumeStore
  let limit: Disposable | undefined

  async function open(): Promise<void> {
    host = await openEngine(folder)
    engine = host.engine
    volumes = engine.context.volumes as VolumeStore
  }

  before(async () => {
    folder = makeEngineFolder()
    mountDisk(join(folder, 'disk'), join(folder, dataName, 'volumes'), { fileSystem: 'ext4', bytes: 320 * 2 ** 20 })
    await open()
  })
  beforeEach(async () => {
    await volumes.ensure({ name: 'data', labels: { 'skep.max-pause-seconds': '600' } })
    const HostConfig = { NetworkMode: 'none', Binds: ['data:/data'] }
    await engine.create('db', { Image: 'busybox', Cmd: ['sh', '-c', writer], HostConfig })
    await engine.start('db')
    limit = limitWrites(group(), volumes.root, 1_000)
    writeFileSync(join(volumes.folder('data'), 'go'), '')
    await eventually('it waits in fsync', isSyncing)
  })
  afterEach(async () => {
    speedUpDisk()
    await engine.remove('db', { force: true, volumes: true, link: false })
    await volumes.remove('data', false)
  })
  after(() => endEngine(folder, host))

  const group = (): string => cgroupPath(engine.context, engine.find('db'))
  const isThawed = (): boolean => engine.context.cgroups.isThawed(group())
  const isSyncing = (): boolean =>
    statSync(join(volumes.folder('data'), 'file')).size === 2 ** 20 &&
    engine.context.cgroups.processes(group()).some((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') D '))
  const speedUpDisk = (): void => limit?.[Symbol.dispose]()

  /** Lets time pass for a freeze that waits, and lets it see that. */
  async function waitInFreeze(ms: number): Promise<void> {
    await eventually('the freeze has begun', () => !isThawed())
    host.clock.skip(ms)
    await host.clock.expire(10)
  }

  function capture(signal = never): Promise<Moment> {
    const { clock, ids } = engine.context
    const moments = new VolumeMoments({ volumes, engine, clock, ids, environment: process.env, log: nullLogger })
    return moments.capture('data', signal)
  }

  it("makes the copy if the fsync ends within the volume's limit, and counts the wait as pause", async () => {
    const captured = capture()
    await waitInFreeze(500_000)
    speedUpDisk()
    await using moment = await captured
    assert.ok(moment.pauseMs >= 500_000)
    assert.equal(isThawed(), true)
  })

  it("thaws and names the container once the volume's limit is reached", async () => {
    const failed = assert.rejects(capture(), {
      errorCode: 'pause-limit',
      message: /given up after a pause of 10m0s: container db did not freeze .*skep.max-pause-seconds/,
    })
    const skipping = setInterval(() => isThawed() || host.clock.skip(600_000), 20)
    await failed.finally(() => clearInterval(skipping))
    assert.equal(isThawed(), true)
  })

  it('thaws when the copy is cancelled during the wait', async () => {
    const cancel = new AbortController()
    const failed = assert.rejects(capture(cancel.signal), /no longer wanted/)
    await waitInFreeze(0)
    cancel.abort(new Error('no longer wanted'))
    await failed
    assert.equal(isThawed(), true)
  })

  it('leaves the container running after a pause that fails', async () => {
    const failed = assert.rejects(engine.pause('db'), /container db did not freeze within 30s, and keeps running/)
    await eventually('the freeze has begun', () => !isThawed())
    host.clock.skip(30_000)
    await failed
    assert.deepEqual([engine.find('db').status, isThawed()], ['running', true])
  })

  it('pauses once the fsync has ended, and stays paused under the next daemon', async () => {
    const paused = engine.pause('db')
    await waitInFreeze(5_000)
    speedUpDisk()
    await paused
    await host.close()
    await open()
    assert.deepEqual([engine.find('db').status, isThawed()], ['paused', false])
  })

  it('removes the cgroup of frozen processes, as after the loss of their supervisor', async () => {
    speedUpDisk()
    await engine.pause('db')
    await engine.context.cgroups.remove(group())
    await eventually('it has ended', () => !engine.find('db').isUp)
  })

  it('takes a container for running that was thawed when its daemon died during a pause', async () => {
    speedUpDisk()
    await engine.pause('db')
    engine.context.cgroups.thaw(group())
    await host.close()
    await open()
    assert.equal(engine.find('db').status, 'running')
  })
})
