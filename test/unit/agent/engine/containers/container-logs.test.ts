import { strict as assert } from 'node:assert'
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { logMessages } from '#agent/logs/task-log.js'
import { Container } from '#engine/containers/container.js'
import { ContainerLogs } from '#engine/containers/io/container-logs.js'
import { readLogs, type LogSource } from '#engine/containers/io/logs.js'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { EnginePaths } from '#engine/containers/paths.js'
import { Plugins } from '#engine/plugin-protocol/plugins.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { PluginServer } from '#test/support/engine/plugin-server.js'

const id = 'c'.repeat(64)

describe('the logs of a container', () => {
  let folder: string
  let path: string
  let clock: ManualClock
  let logs: ContainerLogs
  let container: Container

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-logs-'))
    const paths = new EnginePaths(join(folder, 'exec'), folder)
    mkdirSync(paths.container(id), { recursive: true })
    path = paths.log(id)
    writeFileSync(path, '')
    clock = new ManualClock()
    logs = new ContainerLogs({ paths, clock, rng: seededRng(1), log: nullLogger, plugins: new Plugins(clock) })
    const record = {
      id,
      config: {},
      hostConfig: { LogConfig: { Type: 'json-file', Config: { 'max-size': '1k', 'max-file': '3' } } },
      state: { status: 'running' },
    }
    container = new Container(record as unknown as ContainerRecord)
  })
  afterEach(async () => {
    await logs.close()
    rmSync(folder, { recursive: true, force: true })
  })

  it('are not polled unless they grow, and are rotated soon after they are full', async () => {
    logs.ship(container)
    assert.equal(clock.pendingTimers, 0)
    appendFileSync(path, 'x'.repeat(2000))
    // No timer was set, so the kernel reported the growth.
    await eventually('the growth is noticed', () => clock.pendingTimers === 1)
    await clock.advance(25)
    assert.equal(statSync(`${path}.1`).size, 2000)
    // The supervisor has opened a new file, which is polled until it stops growing.
    writeFileSync(path, 'y'.repeat(10))
    for (let i = 0; i < 3; i++) await clock.advance(50)
    assert.equal(clock.pendingTimers, 0)
    assert.equal(existsSync(`${path}.2`), false)
    appendFileSync(path, 'y'.repeat(2000))
    await eventually('the growth is noticed again', () => clock.pendingTimers === 1)
    await clock.advance(25)
    assert.equal(statSync(`${path}.1`).size, 2010)
  })

  for (const [options, statedMiB, keptMiB] of [
    [{ 'max-size': '10m', 'max-file': '3' }, 30, 15],
    [{ 'max-size': '20m' }, 20, 7],
    [{}, 50, 30],
  ] as const)
    it(`stay within ${statedMiB} MiB in a flood of 300 MB/s that begins after a rest`, async () => {
      container.record.hostConfig.LogConfig = { Type: 'json-file', Config: options }
      logs.policy = { rotates: () => true, keep: () => undefined }
      logs.ship(container)
      await clock.advance(60_000)
      appendFileSync(path, 'x')
      await eventually('the growth is noticed', () => clock.pendingTimers === 1)
      const { segments } = logs.source(container)
      for (let ms = 0; ms < 400; ms++) {
        appendFileSync(path, '')
        truncateSync(path, statSync(path).size + 300_000)
        const mib = segments.listPaths().reduce((sum, one) => sum + statSync(one).size, 0) / 2 ** 20
        assert.ok(mib <= statedMiB && (ms < 200 || mib >= keptMiB), `${mib} MiB after ${ms} ms`)
        await clock.advance(1)
      }
    })

  for (const [options, isRotated] of [
    [{}, true],
    [{ 'max-file': '1' }, false],
  ] as const)
    it(`${isRotated ? 'without options follow' : 'with options ignore'} a policy that begins while they run`, async () => {
      container.record.hostConfig.LogConfig = { Type: 'json-file', Config: options }
      let isOn = false
      logs.policy = { rotates: () => isOn, keep: () => undefined }
      truncateSync(path, 11 * 2 ** 20)
      logs.begin(() => [container])
      await clock.advance(1_000)
      assert.equal(existsSync(`${path}.1`), false)
      isOn = true
      await clock.advance(1_000)
      assert.equal(existsSync(`${path}.1`), isRotated)
      assert.deepEqual(logs.supervisorLog(container), { path })
    })

  /** The follower stalls after line 0, while each further line gets a file and the container is removed. */
  const followSlowly = async (rotations: number): Promise<string[]> => {
    container.record.hostConfig.LogConfig = { Type: 'json-file', Config: {} }
    const write = (line: number): void => writeFileSync(path, `2024-05-06T07:08:09.000000000+00:00 stdout F ${line}\n`)
    const source = logs.source(container)
    write(0)
    const messages = logMessages(
      { logs: async (_ref, options, signal) => ({ ...source, chunks: readLogs(source, options, signal) }) },
      taskOf('t1'),
      id,
      { stdout: true, stderr: true, follow: true, tail: -1 },
      new AbortController().signal,
    )
    await messages.next()
    for (let line = 1; line <= rotations; line++) {
      source.segments.rotate()
      write(line)
    }
    logs.handOver(container)
    for (const file of source.segments.listPaths()) rmSync(file)
    await logs.close()
    const lines: string[] = []
    for await (const { data } of messages) lines.push(String(data).trim())
    return lines
  }

  it('lose no line for a follower whose files were deleted', async () => {
    assert.deepEqual(
      await followSlowly(25),
      Array.from({ length: 25 }, (_, at) => String(at + 1)),
    )
  })

  it('tell a follower that is too far behind where lines are missing', async () => {
    const [notice = '', ...lines] = await followSlowly(30)
    assert.match(notice, /^skep: lines are missing here/)
    assert.deepEqual(
      lines,
      Array.from({ length: 25 }, (_, at) => String(at + 6)),
    )
  })

  it('are announced to a plugin, which may refuse, and are read from it while it can', async () => {
    let refusal = 'no such option'
    using plugin = new PluginServer(['LogDriver'], (method, _body, response) => {
      // An entry with only a line: its length, the field's tag and length, and the text.
      if (method === 'LogDriver.ReadLogs') return void response.end('\0\0\0\x09\x1a\x07theirs\n')
      return { Err: refusal, Cap: { ReadLogs: true } }
    })
    await plugin.listen()
    const managed = {
      name: 'guard',
      socketPath: '',
      timeoutSeconds: 0,
      onHost: () => ({ root: folder, path: 'fifos' }),
    }
    const plugins = { find: async () => ({ ...(await plugin.plugins.find('guard', 'LogDriver')), managed }) }
    const paths = new EnginePaths(join(folder, 'exec'), folder)
    logs = new ContainerLogs({ paths, clock, rng: seededRng(1), log: nullLogger, plugins })
    const record = { ...container.record, createdMs: 0, hostConfig: { LogConfig: { Type: 'guard' } } }
    container = new Container(record as ContainerRecord)
    writeFileSync(path, '2026-11-22T01:02:03.123456789+00:00 stdout F ours\n')
    const read = async (): Promise<string> => {
      const wanted = { stdout: true, stderr: true, follow: false, timestamps: false }
      let text = ''
      for await (const { data } of readLogs(await logs.sourceOrPlugin(container), wanted, new AbortController().signal))
        text += Buffer.from(data).toString()
      return text
    }
    await assert.rejects(logs.announce(container), /failed to initialize logging driver: .*no such option/)
    assert.equal(await read(), 'ours\n')
    refusal = ''
    await logs.announce(container)
    assert.equal(await read(), 'theirs\n')
    logs.withdraw(container)
    await eventually('its stream is gone', () => readdirSync(join(folder, 'fifos')).length === 0)
  })

  it('are checked again before they can be full', async () => {
    logs.ship(container)
    appendFileSync(path, 'x'.repeat(100))
    await eventually('the growth is noticed', () => clock.pendingTimers === 1)
    await clock.advance(25)
    appendFileSync(path, 'x'.repeat(1000))
    await clock.advance(50)
    assert.equal(statSync(`${path}.1`).size, 1100)
  })

  it('are not watched after the container has exited', async () => {
    const watches = (): number => {
      // The format is described in proc_pid_fdinfo(5).
      const entry = `ino:${statSync(path).ino.toString(16)} `
      return readdirSync('/proc/self/fdinfo').filter((fd) => {
        const text = existsSync(`/proc/self/fdinfo/${fd}`) ? readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8') : ''
        return text.includes('inotify wd:') && text.includes(entry)
      }).length
    }
    logs.ship(container)
    logs.begin(() => [container])
    assert.equal(watches(), 1)
    container.record.state.status = 'exited'
    await clock.advance(250)
    assert.equal(watches(), 0)
    container.record.state.status = 'running'
    await clock.advance(250)
    assert.equal(watches(), 1)
  })

  it('are looked at once a second while they are watched', async () => {
    let rounds = 0
    logs.ship(container)
    logs.begin(() => (rounds++, [container]))
    await clock.advance(4_250)
    assert.equal(rounds, 5)
  })

  it('are polled until their file exists', async () => {
    rmSync(path)
    logs.ship(container)
    logs.begin(() => [container])
    writeFileSync(path, 'x'.repeat(2000))
    await clock.advance(250)
    assert.equal(existsSync(`${path}.1`), true)
  })

  const readAll = async (source: LogSource, follow: boolean): Promise<string> => {
    const options = { stdout: true, stderr: true, timestamps: false, follow }
    let text = ''
    for await (const { data } of readLogs(source, options, new AbortController().signal))
      text += Buffer.from(data).toString()
    return text
  }
  const entry = (text: string): string => `2026-11-22T01:02:03.000000001+00:00 stdout F ${text}\n`

  it('keep the last lines if their only file was just rotated', async () => {
    container.record.hostConfig.LogConfig = { Type: 'json-file', Config: { 'max-size': '1k' } }
    logs.ship(container)
    appendFileSync(path, entry('x'.repeat(900)) + entry('out of memory'))
    await eventually('the growth is noticed', () => clock.pendingTimers === 1)
    await clock.advance(25)
    writeFileSync(path, '')
    container.record.state.status = 'exited'
    assert.match(await readAll(logs.source(container), false), /\nout of memory\n$/)
    assert.deepEqual(readdirSync(dirname(path)).filter((name) => name.startsWith(basename(path))).length, 2)
  })

  it('end for a follower when the container exits, even if it restarts', async () => {
    writeFileSync(path, entry('first run'))
    const followed = readAll(logs.source(container), true)
    container.record.state.status = 'restarting'
    container.announceExit(false)
    assert.equal(await followed, 'first run\n')
    // Between two runs, there is nothing to wait for.
    assert.equal(await readAll(logs.source(container), true), 'first run\n')
  })
})
