import { strict as assert } from 'node:assert'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { identify, isAlive, sendSignal } from '#engine/kernel/process.js'
import { signalNumber } from '#engine/containers/signals.js'
import { mountsBelow } from '#engine/kernel/mount.js'
import { eventually } from '../support/eventually.js'
import { untilHandled } from '../support/engine/signal-handler.js'
import {
  collect,
  endEngine,
  makeEngineFolder,
  openEngine,
  type EngineHost,
  dataName,
  runName,
} from '../support/engine/engine-host.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const childScript = join(import.meta.dirname, '../support/engine/engine-child.ts')

describe('an engine after the death of its process', function () {
  this.timeout(60_000)
  let folder: string
  let child: ChildProcess | undefined
  let host: EngineHost | undefined

  beforeEach(() => (folder = makeEngineFolder()))
  afterEach(async () => {
    child?.kill('SIGKILL')
    const last = host
    host = undefined
    await endEngine(folder, last)
  })

  /** Runs an engine with these containers in a separate process, and kills it. */
  const runAndKill = async (containers: object[]): Promise<void> => {
    child = spawn(process.execPath, [loadTypeScript, childScript, folder, JSON.stringify(containers)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    let said = ''
    child.stdout?.on('data', (data: Buffer) => (said += data.toString()))
    await eventually('the other engine is ready', () => said.includes('ready') || child?.exitCode !== null, {
      timeoutMs: 30_000,
    })
    assert.equal(said, 'ready\n')
    const exited = once(child, 'exit')
    child.kill('SIGKILL')
    await exited
  }
  const stateOf = async (name: string) => (await (host as EngineHost).engine.inspect(name, { size: false })).State

  it('adopts running containers, records those that exited, and restarts and removes by their settings', async () => {
    await runAndKill([
      { name: 'lives', cmd: ['sh', '-c', 'echo before; cat'] },
      { name: 'ends', cmd: ['sh', '-c', 'cat /tmp/go; until test -e /tmp/go; do sleep 0.02; done; exit 9'] },
      { name: 'returns', cmd: ['sh', '-c', 'until test -e /tmp/go; do sleep 0.02; done; exit 1'], policy: 'always' },
      { name: 'removes', cmd: ['sh', '-c', 'until test -e /tmp/go; do sleep 0.02; done'] },
    ])
    // They exit while no engine runs, after a file appears in their writable layers.
    const layers = join(folder, dataName, 'layers')
    for (const layer of readdirSync(layers)) {
      const merged = join(layer, 'merged')
      if (mountsBelow(folder).some(({ target }) => target.endsWith(merged))) {
        mkdirSync(join(layers, merged, 'tmp'), { recursive: true })
        writeFileSync(join(layers, merged, 'tmp/go'), '')
      }
    }
    await eventually('three of them have ended', () => readdirSync(join(folder, runName, 'exits')).length === 3)

    host = await openEngine(folder)
    const { engine } = host
    const lives = await stateOf('lives')
    assert.equal(lives?.Status, 'running')
    assert.deepEqual([(await stateOf('ends'))?.Status, (await stateOf('ends'))?.ExitCode], ['exited', 9])
    assert.throws(() => engine.find('removes'), /No such container: removes/)
    await eventually(
      'the container with a restart policy runs again',
      async () =>
        (await stateOf('returns'))?.Status === 'running' || (await stateOf('returns'))?.Status === 'restarting',
    )

    // The adopted container works like a new one: input, output, log, network, exec, exit.
    const session = await engine.attach('lives', { stdin: true, stdout: true, stderr: true, logs: true, stream: true })
    const output = collect(session.output)
    session.input?.write(Buffer.from('after\n'))
    const execId = await engine.execs.create('lives', { Cmd: ['sh', '-c', 'ls /sys/class/net'], AttachStdout: true })
    assert.match((await collect((await engine.execs.start(execId, {})).output)).stdout, /eth0/)
    await eventually('the echo is logged', async () => {
      const { chunks } = await engine.logs(
        'lives',
        { stdout: true, stderr: true, follow: false, timestamps: false },
        new AbortController().signal,
      )
      return (await collect(chunks)).stdout === 'before\nafter\n'
    })
    assert.notEqual(
      (await engine.inspect('lives', { size: false })).NetworkSettings?.Networks?.['bridge']?.IPAddress,
      '',
    )
    await engine.stop('lives', { timeoutSeconds: 0 })
    assert.equal((await output).stdout, 'before\nafter\n')
    assert.equal((await stateOf('lives'))?.ExitCode, 137)
    for (const name of ['lives', 'ends', 'returns'])
      await engine.remove(name, { force: true, volumes: true, link: false })
    await assertNothingLeft(host)
  })

  it('does not restart stopped containers, however soon the engine ended after them', async () => {
    const soon = ['sh', '-c', 'trap "exit 3" TERM; while :; do sleep 0.01; done']
    await runAndKill([
      { name: 'soon', cmd: soon, policy: 'unless-stopped', stopped: true },
      {
        name: 'late',
        cmd: ['sh', '-c', 'trap "sleep 0.3; exit 4" TERM; while :; do sleep 0.01; done'],
        policy: 'unless-stopped',
        stopped: true,
      },
      { name: 'always', cmd: soon, policy: 'always', stopped: true },
    ])
    host = await openEngine(folder)
    for (const [name, code] of [
      ['soon', 3],
      ['late', 4],
    ] as const) {
      const state = await stateOf(name)
      assert.deepEqual([state?.Status, state?.ExitCode], ['exited', code])
    }
    await eventually('the one that always runs does', async () => (await stateOf('always'))?.Status === 'running')
    assert.deepEqual([(await stateOf('soon'))?.Status, (await stateOf('late'))?.Status], ['exited', 'exited'])
  })

  it('starts containers in the order of their dependencies after a boot, and retries', async () => {
    const disk = join(folder, 'disk')
    mkdirSync(disk)
    const always = (name: string, more: object) => ({ name, cmd: ['sleep', '1000'], policy: 'always', host: more })
    const joined = { PidMode: 'container:vpn', IpcMode: 'container:vpn', NetworkMode: 'container:vpn' }
    const sidecars = ['one', 'two', 'three']
    await runAndKill([
      always('vpn', { IpcMode: 'shareable' }),
      ...sidecars.map((name) => always(name, joined)),
      always('disk', { Binds: [`${disk}:/data`] }),
      always('beside', { NetworkMode: 'container:disk' }),
      { ...always('failing', {}), policy: 'on-failure' },
      { name: 'plain', cmd: ['sleep', '1000'] },
    ])
    // No process survives a reboot.
    const bundles = join(folder, runName, 'c')
    for (const id of readdirSync(bundles)) {
      for (const file of ['conmon.pid', 'pid']) {
        // Some have ended with the container whose processes they share.
        const found = identify(Number(readFileSync(join(bundles, id, file), 'utf8')))
        if (found) sendSignal(found, signalNumber('KILL'))
      }
    }
    rmdirSync(disk)

    host = await openEngine(folder)
    const { engine } = host
    for (const name of ['vpn', ...sidecars, 'failing']) {
      assert.deepEqual([name, engine.find(name).status, engine.find(name).record.restartCount], [name, 'running', 0])
    }
    const plain = await stateOf('plain')
    assert.deepEqual([plain?.Status, plain?.ExitCode], ['exited', 255])
    const late = await stateOf('disk')
    assert.deepEqual(
      [late?.Status, late?.Error],
      ['restarting', `invalid mount config for type "bind": bind source path does not exist: ${disk}`],
    )
    assert.match((await stateOf('beside'))?.Error ?? '', /(is not|a non) running/)
    mkdirSync(disk)
    await eventually(
      'both run',
      async () => (await stateOf('disk'))?.Running && (await stateOf('beside'))?.Status === 'running',
    )
    assert.deepEqual([(await stateOf('disk'))?.Error, (await stateOf('beside'))?.Error], ['', ''])
  })

  it('rolls back an interrupted start, and removes unknown containers', async () => {
    await runAndKill([{ name: 'half', cmd: ['sleep', '1000'], starting: true }])
    host = await openEngine(folder)
    const { engine } = host
    assert.equal((await stateOf('half'))?.Status, 'created')
    const { paths, cgroups } = engine.context
    assert.deepEqual(cgroups.children(paths.cgroupParent), [])
    assert.deepEqual(readdirSync(paths.bundlesDir), [])
    await engine.start('half')
    assert.equal((await stateOf('half'))?.Status, 'running')
    const record = engine.find('half').record.state
    // The interrupted start may have ended its conmon in the middle of this write.
    writeFileSync(join(paths.exitDir, `${engine.find('half').id}.69QQ13`), '')
    // Its record is lost, so the next engine finds an unknown running container.
    await host.db.bucket('containers').delete(engine.find('half').id)
    await host.close()
    host = await openEngine(folder)
    assert.deepEqual(host.engine.all(), [])
    await eventually(
      'its processes are gone',
      () =>
        record.process !== undefined &&
        !isAlive(record.process) &&
        record.conmon !== undefined &&
        !isAlive(record.conmon),
    )
    await assertNothingLeft(host)
  })

  it('finishes a removal that the database did not record', async () => {
    host = await openEngine(folder)
    const create = (name: string) => (host as EngineHost).engine.create(name, { Image: 'busybox', Cmd: ['true'] })
    const { Id: id = '' } = await create('going')
    const other = await create('staying')
    await host.close()
    mkdirSync(join(folder, dataName, 'containers', id), { recursive: true })
    writeFileSync(join(folder, dataName, 'containers', id, 'removed'), '')
    host = await openEngine(folder)
    assert.throws(() => host?.engine.find('going'), /No such container: going/)
    assert.equal(host.engine.find('staying').id, other.Id)
    assert.deepEqual(readdirSync(join(folder, dataName, 'containers')).includes(id), false)
    // Its name is free, and the exit of a container that was just removed is on disk when the engine is closed.
    const { Id: again = '' } = await create('going')
    await host.engine.remove('going', { force: false, volumes: false, link: false })
    await host.close()
    host = await openEngine(folder)
    assert.throws(() => host?.engine.find(again), /No such container/)
    assert.equal(readdirSync(join(folder, dataName, 'containers')).includes(again), false)
  })

  it('ends a container whose supervisor was killed, and records an exit that was not reported', async () => {
    host = await openEngine(folder)
    const { engine } = host
    const { Id: id = '' } = await engine.create('orphan', {
      Image: 'busybox',
      Cmd: ['sleep', '1000'],
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(id)
    const { Id: missed = '' } = await engine.create('missed', {
      Image: 'busybox',
      Cmd: ['sh', '-c', 'trap "exit 7" TERM; while :; do sleep 0.02; done'],
      HostConfig: { NetworkMode: 'none' },
    })
    await engine.start(missed)
    await untilHandled(engine.find(missed).record.state.process?.pid, 'TERM')
    engine.context.exitWatch[Symbol.dispose]()
    const { process: init, conmon } = engine.find(id).record.state
    assert.equal(conmon && sendSignal(conmon, 9), true)
    const { process: ending } = engine.find(missed).record.state
    assert.equal(ending && sendSignal(ending, 15), true)
    await eventually('it counts as ended', async () => (await stateOf('orphan'))?.Status === 'exited')
    assert.equal((await stateOf('orphan'))?.ExitCode, 137)
    await eventually('the other one too', async () => (await stateOf('missed'))?.Status === 'exited')
    assert.equal((await stateOf('missed'))?.ExitCode, 7)
    await engine.remove(missed, { force: true, volumes: true, link: false })
    await eventually('its process is gone', () => init !== undefined && !isAlive(init))
    await engine.remove(id, { force: true, volumes: true, link: false })
    await assertNothingLeft(host)
  })

  async function assertNothingLeft({ engine, network }: EngineHost): Promise<void> {
    const { paths, cgroups, rootfs, background } = engine.context
    // Files of removed containers are deleted in the background.
    await background.idle()
    assert.deepEqual(
      [readdirSync(paths.bundlesDir), readdirSync(paths.exitDir), readdirSync(paths.runtimeRoot)],
      [[], [], []],
    )
    assert.deepEqual(readdirSync(paths.containersDir), [])
    await eventually('cgroups are gone', () => cgroups.children(paths.cgroupParent).length === 0)
    assert.deepEqual(rootfs.writables(), [])
    assert.deepEqual(mountsBelow(join(folder, dataName)), [])
    assert.deepEqual(network.inspect('bridge').containers, {})
    assert.deepEqual(readdirSync(join(folder, runName, 'netns')), [])
  }
})
