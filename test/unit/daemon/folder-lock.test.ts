import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { lockFolder, type OwnFolder, lockNetworks } from '#daemon/folder-lock.js'
import { systemClock } from '#sys/system-clock.js'
import { QuickClock } from '../../support/clocks/quick-clock.js'

describe('the lock of a daemon on its directories', () => {
  let folder: string
  let own: OwnFolder

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-lock-'))
    own = { path: join(folder, 'new', 'data'), role: 'data', flag: 'data-root', mode: 0o710 }
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('keeps a second daemon out until it is released', async () => {
    const clock = new QuickClock()
    const first = await lockFolder(own, clock, nullLogger)
    assert.equal(statSync(own.path).mode & 0o777, 0o710)
    await assert.rejects(lockFolder(own, clock, nullLogger), {
      kind: 'conflict',
      message:
        `the data directory ${own.path} is in use by another skepd (PID ${process.pid}): ` +
        'stop that one first, or give this one a directory of its own with --data-root',
    })
    // One directory may have both roles.
    await (await lockFolder({ ...own, role: 'exec' }, clock, nullLogger))[Symbol.asyncDispose]()
    await first[Symbol.asyncDispose]()
    await (await lockFolder(own, clock, nullLogger))[Symbol.asyncDispose]()
  })

  it('waits for a daemon that is being killed, and takes over its directory', async () => {
    await (await lockFolder(own, systemClock, nullLogger))[Symbol.asyncDispose]()
    const holder = spawn('flock', [join(own.path, 'data.lock'), 'sh', '-c', 'echo held; exec sleep 60'], {
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    let killed = false
    const kill = (): boolean => (killed ||= process.kill(-must(holder.pid, 'it was started'), 'SIGKILL'))
    try {
      await once(holder.stdout, 'data')
      const locking = lockFolder(own, systemClock, nullLogger)
      setTimeout(kill, 50)
      const lock = await locking
      assert.ok(killed)
      await lock[Symbol.asyncDispose]()
    } finally {
      kill()
    }
  })

  it('warns if another daemon manages the networks of this host', async () => {
    const warnings: string[] = []
    const log = { ...nullLogger, warn: (message: string) => void warnings.push(message) }
    await using _first = await lockNetworks(nullLogger)
    await using _second = await lockNetworks(log)
    assert.match(warnings.join(), /^another skepd manages the networks of this host: .*network namespace of its own/)
  })
})
