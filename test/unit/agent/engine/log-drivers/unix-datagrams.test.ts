import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { UnixDatagrams } from '#engine/kernel/unix-datagram.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { PacketPeer } from '#test/support/packet-sockets.js'

describe('the datagrams of syslog and journald', () => {
  let folder: string
  let path: string
  let reader: PacketPeer
  let sender: UnixDatagrams
  let clock: ManualClock
  let sent: number
  /** Each attempt that finds the reader full sets a timer. */
  let failedAttempts: number
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-datagrams-'))
    path = join(folder, 'log')
    reader = PacketPeer.bind('datagram', path)
    clock = new ManualClock()
    sender = new UnixDatagrams({
      setTimer(delayMs, onTime) {
        failedAttempts++
        return clock.setTimer(delayMs, onTime)
      },
    })
    sent = failedAttempts = 0
  })
  afterEach(() => {
    sender.close()
    reader.close()
    rmSync(folder, { recursive: true })
  })

  /** More than a socket holds. */
  const lines = Array.from({ length: 2000 }, (_, index) => `line ${index}`)
  async function flood(): Promise<void> {
    for (const line of lines) {
      await sender.send(path, Buffer.from(line))
      sent++
    }
  }

  it('wait for a slow reader, which gets them all in order', async () => {
    const flooding = flood()
    await nextTurn()
    assert.ok(sent < lines.length)
    while (reader.read().length < lines.length) await nextTurn()
    await flooding
    assert.deepEqual(reader.read().map(String), lines)
  })

  it('keep their order if the sender does not wait', async () => {
    const sending = Promise.all(lines.map((line) => sender.send(path, Buffer.from(line))))
    while (reader.read().length < lines.length) await nextTurn()
    await sending
    assert.deepEqual(reader.read().map(String), lines)
  })

  it('try only once a second while the reader is full', async () => {
    flood().catch(() => undefined)
    await nextTurn()
    // All sockets share one wait, so each round of another sender could wake this one.
    const otherPath = join(folder, 'other')
    using otherReader = PacketPeer.bind('datagram', otherPath)
    const other = new UnixDatagrams()
    const sending = Promise.all(lines.map((line) => other.send(otherPath, Buffer.from(line))))
    while (otherReader.read().length < lines.length) await nextTurn()
    await sending
    other.close()
    assert.equal(failedAttempts, 1)
    await clock.advance(3_000)
    assert.equal(failedAttempts, 4)
  })

  it('fail when a full reader vanishes, and reach its successor', async () => {
    const flooding = flood()
    await nextTurn()
    reader.close()
    await assert.rejects(flooding, /refused/i)
    reader = PacketPeer.bind('datagram', path)
    await sender.send(path, Buffer.from('again'))
    assert.deepEqual(reader.read().map(String), ['again'])
  })

  it('go to a new reader that takes the path of a stuck one', async () => {
    flood().catch(() => undefined)
    await nextTurn()
    using stuck = reader
    const next = lines[sent]
    reader = PacketPeer.bind('datagram', path)
    await clock.advance(1_000)
    assert.equal(String(reader.read()[0]), next)
    assert.equal(stuck.hasEnded, false)
  })

  it('fail one by one if they are too large', async () => {
    await assert.rejects(sender.send(path, Buffer.alloc(64 * 1024 * 1024)), /too long/i)
    await sender.send(path, Buffer.from('next'))
    assert.deepEqual(reader.read().map(String), ['next'])
  })

  it('stop waiting when the sender is closed', async () => {
    const flooding = flood()
    await nextTurn()
    sender.close()
    await assert.rejects(flooding, /closed/)
  })
})
