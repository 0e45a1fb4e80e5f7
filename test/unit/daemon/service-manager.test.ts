import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ServiceManager } from '#daemon/service-manager.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { PacketPeer } from '../../support/packet-sockets.js'

describe('the service manager', () => {
  const warnings: string[] = []
  const log = {
    debug: () => undefined,
    info: () => undefined,
    warn: (message: string) => void warnings.push(message),
    error: () => undefined,
    child: () => log,
  }
  const folder = mkdtempSync(join(tmpdir(), 'notify-'))
  const path = join(folder, 'notify')
  let socket: PacketPeer
  const received = (): string[] => socket.read().map(String)
  beforeEach(() => {
    warnings.length = 0
    socket = PacketPeer.bind('datagram', path)
  })
  afterEach(() => socket.close())
  after(() => rmSync(folder, { recursive: true }))

  it('is notified by the daemon of its start, reload and end, and never by child processes', async () => {
    const environment = { NOTIFY_SOCKET: path, WATCHDOG_USEC: '0', WATCHDOG_PID: '1', PATH: '/bin' }
    using manager = new ServiceManager(environment, new ManualClock(), log)
    assert.deepEqual(environment, { PATH: '/bin' })
    await manager.ready()
    let reloads = 0
    await manager.reportReload(async () => reloads++)
    assert.equal(reloads, 1)
    await manager.reportStopping(15_000)
    await eventually('all messages arrived', () => received().length === 4)
    const [ready, reload, ...others] = received()
    assert.equal(ready, 'READY=1')
    assert.match(reload ?? '', /^RELOADING=1\nMONOTONIC_USEC=\d+$/)
    assert.deepEqual(others, ['READY=1', 'STOPPING=1\nEXTEND_TIMEOUT_USEC=15000000'])
    assert.deepEqual(warnings, [])
  })

  it('gets a sign of life twice in the time of its watchdog, from the start to the end', async () => {
    const clock = new ManualClock()
    const manager = new ServiceManager({ NOTIFY_SOCKET: path, WATCHDOG_USEC: '120000000' }, clock, log)
    await clock.advance(60_000)
    await manager.ready()
    await clock.advance(59_999)
    await eventually('it is ready', () => received().length === 1)
    await clock.advance(1)
    await clock.advance(60_000)
    await eventually('two signs arrived', () => received().length === 3)
    assert.deepEqual(received(), ['READY=1', 'WATCHDOG=1', 'WATCHDOG=1'])
    manager[Symbol.dispose]()
    assert.equal(clock.pendingTimers, 0)
  })

  it('says whether the host shuts down', async () => {
    const programs = join(folder, 'bin')
    mkdirSync(programs)
    const answer = (state: string): void => {
      writeFileSync(
        join(programs, 'systemctl'),
        `#!/bin/sh\n[ "$*" = is-system-running ] && echo ${state}\n[ ${state} = running ]\n`,
        { mode: 0o755 },
      )
    }
    const pathBefore = process.env['PATH']
    process.env['PATH'] = `${programs}:${pathBefore}`
    try {
      using manager = new ServiceManager({ NOTIFY_SOCKET: path }, new ManualClock(), log)
      for (const [state, expected] of [
        ['running', false],
        ['degraded', false],
        ['stopping', true],
      ] as const) {
        answer(state)
        assert.equal(await manager.isHostStopping(), expected, state)
      }
      using unmanaged = new ServiceManager({}, new ManualClock(), log)
      assert.equal(await unmanaged.isHostStopping(), false)
    } finally {
      process.env['PATH'] = pathBefore
    }
  })

  it('may be absent, and a failed notification is logged', async () => {
    await new ServiceManager({}, new ManualClock(), log).ready()
    assert.deepEqual(warnings, [])
    await new ServiceManager({ NOTIFY_SOCKET: join(folder, 'nobody') }, new ManualClock(), log).ready()
    assert.match(warnings.join(), /^cannot report READY=1 to the service manager$/)
  })
})
