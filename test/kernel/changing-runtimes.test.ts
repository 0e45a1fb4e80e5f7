import { strict as assert } from 'node:assert'
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { unstartedCheckFindings } from '#daemon/doctor/pressure-findings.js'
import { runtimeFindings } from '#daemon/doctor/runtime-findings.js'
import { checkHost, type HostTools } from '#daemon/host-check.js'
import type { HostLack } from '#daemon/host-lack.js'
import { ProgramWatch } from '#daemon/program-watch.js'
import { refreshPrograms } from '#engine/containers/life/installed-programs.js'
import { findProgram, knownRuntimes, versionOf } from '#engine/runtime/programs.js'
import { systemClock } from '#sys/system-clock.js'
import { collect, endEngine, makeEngineFolder, openEngine, type EngineHost } from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'

describe('an engine whose runtime is removed with another package', function () {
  this.timeout(120_000)
  this.bail(true)
  let folder: string
  let host: EngineHost
  let watch: ProgramWatch
  let ofMachine: HostTools

  const pathOf = (name: string): string => join(folder, 'installed', name)
  const install = async (name: string): Promise<void> =>
    copyFileSync(must(await findProgram(name, process.env), `${name} is installed`), pathOf(name))
  const healthOf = (name: string) => must(host.engine.find(name).record.state.health, 'it has a health check')
  const listSpares = (): string[] => readdirSync(host.engine.context.paths.spareRuntimesDir)

  /** The check of a host that has only the runtimes in the test's directory. */
  async function findTools(): Promise<{ missing: HostLack[]; tools?: HostTools }> {
    const runtimes: HostTools['runtimes'] = []
    for (const name of knownRuntimes) {
      const version = await versionOf(pathOf(name))
      if (version !== undefined) runtimes.push({ name, path: pathOf(name), version })
    }
    return runtimes.length > 0
      ? { missing: [], tools: { ...ofMachine, runtimes } }
      : { missing: [{ part: 'OCI runtime', fault: 'none is installed' }] }
  }

  async function startDaemon(): Promise<void> {
    const deps = { findTools, environment: { PATH: pathOf('') }, clock: systemClock, log: nullLogger }
    watch = new ProgramWatch(must((await findTools()).tools, 'a runtime is installed'), deps)
    host = await openEngine(folder, {}, {}, {}, () => watch.find())
  }

  async function run(name: string, hasCheck = false): Promise<void> {
    await host.engine.create(name, {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      StopSignal: 'KILL',
      HostConfig: { NetworkMode: 'none' },
      ...(hasCheck && { Healthcheck: { Test: ['CMD', 'true'], Interval: 3e8, Retries: 1 } }),
    })
    await host.engine.start(name)
  }

  async function exec(name: string, Tty = false): Promise<string> {
    const id = await host.engine.execs.create(name, { Cmd: ['echo', 'within'], AttachStdout: true, Tty })
    return (await collect((await host.engine.execs.start(id, {})).output)).stdout.trim()
  }

  /** runc keeps its state in this file, and crun in another. */
  function runtimeOf(name: string): string {
    const { context } = host.engine
    return existsSync(join(context.paths.runtimeRoot, host.engine.find(name).id, 'state.json')) ? 'runc' : 'crun'
  }

  async function listFindings(): Promise<string[]> {
    const { context } = host.engine
    await refreshPrograms(context)
    const findings = [
      ...runtimeFindings(context.runtimes, host.engine.all()),
      ...unstartedCheckFindings(host.engine.all()),
    ]
    return findings.map(({ Level, Message }) => `${Level}: ${Message}`)
  }

  async function assertChecked(name: string): Promise<void> {
    const sinceMs = Date.now()
    const hasPassed = (): boolean =>
      healthOf(name).log.some(({ Start = '', ExitCode }) => Date.parse(Start) > sinceMs && ExitCode === 0)
    await eventually('a new health check has passed', hasPassed)
    assert.equal(healthOf(name).status, 'healthy')
  }

  before(async () => {
    folder = makeEngineFolder()
    const options = { addedRuntimes: [], defaultRuntime: '', wireguardPath: '', dataRoot: folder }
    ofMachine = await checkHost({ ...options, environment: process.env })
    mkdirSync(pathOf(''))
    await install('runc')
    await startDaemon()
    await run('db', true)
    await run('web')
  })
  after(() => endEngine(folder, host))

  it('keeps a copy of the runtime for containers that a daemon without copies has started', async () => {
    await host.close()
    rmSync(host.engine.context.paths.spareRuntimesDir, { recursive: true })
    await startDaemon()
    assert.deepEqual(listSpares(), ['runc'])
    assert.deepEqual(await listFindings(), [])
  })

  it('goes on with that copy while the host has no runtime that works', async () => {
    writeFileSync(pathOf('runc'), '#!/bin/sh\nexit 1\n')
    assert.equal(await exec('web'), 'within')
    await run('meanwhile')
    assert.deepEqual(watch.missing, [{ part: 'OCI runtime', fault: 'none is installed' }])
    assert.equal(await exec('meanwhile'), 'within')
    await host.engine.kill('meanwhile', 'KILL')
  })

  it('starts new containers with the runtime that has come, and enters the old ones with theirs', async () => {
    rmSync(pathOf('runc'))
    await install('crun')
    await run('new')
    assert.deepEqual([runtimeOf('new'), runtimeOf('web'), watch.missing], ['crun', 'runc', []])
    assert.deepEqual([await exec('new'), await exec('web'), await exec('web', true)], Array(3).fill('within'))
    await host.engine.update('web', { PidsLimit: 50 })
    await assertChecked('db')
    assert.match(
      (await listFindings()).join('\n'),
      /^warning: runc is no longer installed, and has started db, web\.[^\n]*$/,
    )
  })

  it('still does after a restart of the daemon', async () => {
    await host.close()
    await startDaemon()
    assert.deepEqual([await exec('new'), await exec('web')], ['within', 'within'])
    await assertChecked('db')
  })

  it('counts no health check that a broken or missing runtime cannot start, and reports it', async () => {
    const spare = join(host.engine.context.paths.spareRuntimesDir, 'runc')
    const script = 'echo "runc: error while loading shared libraries: libseccomp.so.2" >&2; exit 127'
    const allSay = (text: string) => (): boolean =>
      healthOf('db')
        .log.slice(-3)
        .every(({ Output }) => Output?.includes(text))
    rmSync(spare)
    writeFileSync(spare, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
    await eventually('three checks have not started', allSay('shared libraries'))
    rmSync(spare)
    await eventually('three more have not started', allSay('it is not installed'))
    assert.deepEqual([healthOf('db').status, healthOf('db').failingStreak], ['healthy', 0])
    await assert.rejects(exec('web'), { kind: 'unavailable', message: /runtime runc: it is not installed/ })
    assert.deepEqual(await listFindings(), [
      'problem: runc is no longer installed, and has started db, web. Their health checks and "exec" do not work.',
      'problem: This host cannot start the health checks of db (their OCI runtime does not work).',
    ])
  })

  it('pauses, measures, restarts and removes containers without their runtime', async () => {
    const { engine } = host
    await engine.pause('web')
    await engine.unpause('web')
    const counts: unknown[] = []
    for await (const one of engine.stats('web', { once: true, oneShot: true }, new AbortController().signal))
      counts.push(one.pids_stats?.current)
    assert.deepEqual(counts, [1])
    await engine.remove('web', { force: true, volumes: true, link: false })
    await engine.restart('db', {})
    await engine.start('meanwhile')
    assert.deepEqual([runtimeOf('db'), runtimeOf('meanwhile')], ['crun', 'crun'])
    await assertChecked('db')
    assert.deepEqual(await listFindings(), [])
  })

  it('removes the copies that no container needs when the daemon starts', async () => {
    for (const { id } of host.engine.all()) await host.engine.kill(id, 'KILL')
    await host.close()
    assert.deepEqual(listSpares(), ['crun'])
    await startDaemon()
    assert.deepEqual(listSpares(), [])
  })
})
