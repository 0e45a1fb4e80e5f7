import { strict as assert } from 'node:assert'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openKillTimers } from '#engine/containers/life/container-kill-timers.js'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import type { ShellKillTimers } from '#engine/kernel/kill-timers.js'
import { systemClock } from '#sys/system-clock.js'
import { processesOf } from '../lab/lab-paths.js'
import { engineForSuite, type EngineHost } from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'
import { loadTypeScript } from '../support/typescript-loader.js'

const hourMs = 3_600_000

describe('timers that kill containers', function () {
  this.timeout(60_000)
  let host: EngineHost
  let directory: string
  let timers: ShellKillTimers
  engineForSuite((opened) => {
    host = opened.host
    directory = join(opened.folder, 'leases')
    timers = openKillTimers(host.engine, directory)
  })
  afterEach(async () => {
    timers.keepOnly(() => false)
    await eventually('no shell is left', () => processesOf(directory).length === 0)
    for (const { id } of host.engine.all()) await host.engine.remove(id, { force: true, volumes: true, link: false })
  })

  async function run(name: string): Promise<void> {
    await host.engine.create(name, { Image: 'busybox', Cmd: ['sleep', '1d'], HostConfig: { NetworkMode: 'none' } })
    await host.engine.start(name)
  }
  const isUp = (name: string): boolean => host.engine.find(name).isUp
  const pathOf = (name: string): string => cgroupPath(host.engine.context, host.engine.find(name))
  const inMs = (ms: number): number => systemClock.monotonicMs() + ms

  it('kill a container whose deadline has come, also a frozen one and after a new start, and no other', async () => {
    for (const name of ['due', 'frozen', 'later', 'cancelled']) {
      await run(name)
      timers.set(name, name, inMs(hourMs))
    }
    await eventually('it is frozen', () => host.engine.context.cgroups.tryFreeze(pathOf('frozen')))
    timers.cancel('cancelled')
    for (const name of ['due', 'frozen']) timers.set(name, name, inMs(500))
    await eventually('both are killed', () => !isUp('due') && !isUp('frozen'))
    await host.engine.start('due').catch(() => undefined)
    await eventually('it is killed again', () => !isUp('due'))
    assert.deepEqual([isUp('later'), isUp('cancelled')], [true, true])
    assert.equal(existsSync(join(directory, 'cancelled')), false)
  })

  it('are set without free space, and renewed without a free inode', async () => {
    mkdirSync(directory, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4k,nr_inodes=4', 'tmpfs', directory])
    try {
      writeFileSync(join(directory, 'filler'), Buffer.alloc(4096))
      await run('db')
      timers.set('db', 'db', inMs(hourMs))
      assert.throws(() => mkdirSync(join(directory, 'more')), /ENOSPC/)
      timers.set('db', 'db', inMs(3 * hourMs))
      assert.ok((timers.read('db') ?? 0) > inMs(2 * hourMs))
      assert.equal(isUp('db'), true)
      timers.set('db', 'db', inMs(0))
      await eventually('it is killed', () => !isUp('db'))
    } finally {
      execFileSync('umount', ['-l', directory])
    }
  })

  it('outlive their daemon, and pass to the next one', async () => {
    const script = `import { ShellKillTimers } from '#engine/kernel/kill-timers.js'
      import { systemClock as clock } from '#sys/system-clock.js'
      const [directory, switches] = JSON.parse(process.argv[1])
      const deps = { directory, thawSwitchOf: (ref) => switches[ref], onProcess: async () => {}, daemonPid: process.pid, clock }
      const timers = new ShellKillTimers(deps)
      timers.set('due', 'due', clock.monotonicMs() + 1000)
      timers.set('later', 'later', clock.monotonicMs() + ${hourMs})
      process.kill(process.pid, 'SIGKILL')`
    const names = ['due', 'later']
    for (const name of names) await run(name)
    const switches = Object.fromEntries(
      names.map((name) => [name, host.engine.context.cgroups.thawSwitch(pathOf(name))]),
    )
    const flags = [loadTypeScript, '--input-type=module', '-e', script, JSON.stringify([directory, switches])]
    const earliestMs = inMs(hourMs - 1_000)
    await once(spawn(process.execPath, flags, { stdio: 'inherit' }), 'exit')
    await eventually('it is killed', () => !isUp('due'))
    await eventually(
      'its shell has ended',
      () => !processesOf(directory).some(({ command }) => command.includes('/due ')),
    )

    const deadlineMs = timers.read('later') ?? 0
    assert.ok(deadlineMs > earliestMs && deadlineMs < inMs(hourMs))
    const old = processesOf(directory).flatMap(({ pid, command }) => (command.includes('/later ') ? pid : []))
    assert.ok(old.length > 0)
    timers.set('later', 'later', deadlineMs)
    await eventually('the old shell has ended', () => old.every((pid) => !existsSync(`/proc/${pid}/cwd`)))
    assert.equal(isUp('later'), true)
    timers.set('later', 'later', inMs(0))
    await eventually('the new shell has killed it', () => !isUp('later'))
  })
})
