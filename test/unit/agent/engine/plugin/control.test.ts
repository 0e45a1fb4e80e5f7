import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parsePluginConfig } from '#engine/plugin/plugin-config.js'
import { PluginControl, type PluginRuns, type Run } from '#engine/plugin/plugin-control.js'
import { PluginPaths, type PluginRecord } from '#engine/plugin/plugin-record.js'
import type { PluginRunDeps } from '#engine/plugin/plugin-run.js'
import { PluginStore } from '#engine/plugin/plugin-store.js'
import { initialSettings } from '#engine/plugin/settings.js'
import { restartDelay } from '#engine/runtime/restart-delay.js'
import { nullLogger } from '#base/log.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { volumePluginConfig } from '#test/support/data/volume-plugin.js'

function recordOf(over: Partial<PluginRecord> = {}): PluginRecord {
  const config = parsePluginConfig(Buffer.from(JSON.stringify(volumePluginConfig())))
  const digest = `sha256:${'1'.repeat(64)}`
  const content = { manifest: { mediaType: '', digest, size: 1 }, config: digest, layers: [], chainId: digest }
  return {
    id: 'a'.repeat(64),
    name: 'folders:1',
    reference: '',
    enabled: true,
    timeoutSeconds: 0,
    config,
    settings: initialSettings(config),
    content,
    rootfs: 'plugin-a',
    ...over,
  }
}

/** A run that ends when the test calls `ended`. */
class FakeRun implements Run {
  hasEnded = false
  stopped = false
  private readonly listeners: (() => void)[] = []
  constructor(readonly startedMs: number) {}

  onEnd(listener: () => void): void {
    this.listeners.push(listener)
  }
  onExit(): void {
    this.hasEnded = true
    for (const listener of this.listeners.splice(0)) listener()
  }
  checkSupervisor(): void {}
  releaseOutput(): void {}
  async stop(): Promise<void> {
    this.stopped = true
    this.hasEnded = true
  }
}

describe('the control of a plugin', () => {
  let folder: string
  let clock: ManualClock
  let removeCgroup: () => Promise<void>
  let startedMs: number[]
  let start: () => Promise<FakeRun>
  let keep: (record: PluginRecord) => Promise<void>
  let found: FakeRun | undefined
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-plugin-'))
    clock = new ManualClock()
    removeCgroup = () => Promise.resolve()
    startedMs = []
    start = () => Promise.reject(new Error('no such program'))
    keep = (record) => {
      control.record = record
      return Promise.resolve()
    }
    found = undefined
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  let control: PluginControl
  function make(record = recordOf()): PluginControl {
    const deps = {
      paths: new PluginPaths(folder, folder),
      cgroupParent: 'c',
      cgroups: { remove: () => removeCgroup() },
      runtime: { root: folder },
      exitWatch: { forget: () => undefined, read: () => undefined },
      snapshots: { unmount: () => undefined },
      clock,
      log: nullLogger,
    } as unknown as PluginRunDeps
    const runs: PluginRuns = {
      start: () => {
        startedMs.push(clock.monotonicMs())
        return start()
      },
      find: () => Promise.resolve(found),
    }
    return (control = new PluginControl(deps, record, (changed) => keep(changed), runs))
  }
  const waits = (): number[] => startedMs.slice(1).map((atMs, i) => atMs - (startedMs[i] ?? 0))

  it('retries a failed start with doubling delays, up to a minute', async () => {
    await make().recover()
    await clock.advance(5 * 60_000)
    assert.deepEqual(waits(), [100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600, 51_200, 60_000, 60_000, 60_000])
  })

  it('keeps the reason of a failed start until the plugin runs or is disabled', async () => {
    await make().recover()
    assert.equal(control.withInterface('VolumeDriver')?.startFailure?.(), 'no such program')
    await control.disable()
    assert.equal(control.startFailure, undefined)
    await make().recover()
    start = () => Promise.resolve(new FakeRun(0))
    await clock.advance(100)
    assert.equal(control.startFailure, undefined)
  })

  it('restarts a plugin after the shortest delay if it ran for a while, and later if it did not', async () => {
    const runs: FakeRun[] = []
    start = async () => {
      const run = new FakeRun(clock.monotonicMs())
      runs.push(run)
      return run
    }
    await make().recover()
    const waited: number[] = []
    for (const ranMs of [0, 9_000, 10_000, 0]) {
      await clock.advance(ranMs)
      const endedMs = clock.monotonicMs()
      runs.at(-1)?.onExit()
      while (runs.at(-1)?.hasEnded) await clock.advance(100)
      waited.push((startedMs.at(-1) ?? 0) - endedMs)
    }
    assert.deepEqual(waited, [100, 200, 100, 200])
  })

  it('starts nothing after it is closed or disabled', async () => {
    await make().recover()
    assert.equal(clock.pendingTimers, 1)
    await control.disable()
    assert.deepEqual([clock.pendingTimers, control.record.enabled], [0, false])
    await make().recover()
    await control.close(false)
    await clock.advance(60_000)
    assert.equal(startedMs.length, 2)
    await assert.rejects(
      control.exclusively((one) => one.enable(0)),
      { kind: 'unavailable' },
    )
    assert.equal(startedMs.length, 2)
  })

  it('stops the plugin again if its new state cannot be saved', async () => {
    make(recordOf({ enabled: false }))
    const run = new FakeRun(0)
    start = () => Promise.resolve(run)
    keep = () => Promise.reject(new Error('no space left on device'))
    await assert.rejects(
      control.exclusively((one) => one.enable(0)),
      /no space left/,
    )
    assert.deepEqual(
      [run.stopped, control.record.enabled, control.withInterface('VolumeDriver')],
      [true, false, undefined],
    )
    await clock.advance(60_000)
    assert.equal(startedMs.length, 1)
  })

  it('does not block the daemon if leftover processes cannot be ended', async () => {
    removeCgroup = () => Promise.reject(new Error('cgroup stays busy'))
    await make(recordOf({ enabled: false })).recover()
  })

  it('keeps using a plugin that is still running', async () => {
    found = new FakeRun(0)
    await make().recover()
    assert.deepEqual([startedMs, control.withInterface('VolumeDriver')?.name], [[], 'folders:1'])
    await control.close(true)
    assert.equal(found.stopped, false)
  })
})

describe('the delay before a restart', () => {
  it('doubles until a run lasts for ten seconds', () => {
    assert.deepEqual(
      [
        restartDelay(0, 0),
        restartDelay(100, 9_999),
        restartDelay(51_200, 0),
        restartDelay(60_000, 0),
        restartDelay(60_000, 10_000),
      ],
      [100, 200, 60_000, 60_000, 100],
    )
  })
})

describe('stored plugins', () => {
  it('do not change if writing fails', async () => {
    const kv = new MemoryKeyValue()
    let full = false
    const failing = (): Promise<void> =>
      full ? Promise.reject(new Error('no space left on device')) : Promise.resolve()
    const store = new PluginStore({
      bucket: <T>(name: string) => {
        const bucket = kv.bucket<T>(name)
        return {
          ...bucket,
          put: (key: string, value: T) => failing().then(() => bucket.put(key, value)),
          delete: (key: string) => failing().then(() => bucket.delete(key)),
        }
      },
    })
    const record = recordOf({ enabled: false })
    await store.save(record)
    full = true
    await assert.rejects(store.save({ ...record, enabled: true }), /no space left/)
    await assert.rejects(store.save({ ...record, id: 'b'.repeat(64), name: 'b:1' }), /no space left/)
    await assert.rejects(store.delete(record.id), /no space left/)
    assert.deepEqual(store.all(), [record])
  })
})
