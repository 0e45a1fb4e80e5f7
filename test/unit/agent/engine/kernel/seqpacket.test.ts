import { strict as assert } from 'node:assert'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { connectSeqpacket, type SeqpacketConnection } from '#engine/kernel/seqpacket.js'
import { exec, execOk } from '#sys/exec.js'
import { eventually } from '#test/support/eventually.js'
import { PacketPeer } from '#test/support/packet-sockets.js'
import { loadTypeScript } from '#test/support/typescript-loader.js'

describe('a seqpacket connection', () => {
  let folder: string
  let server: PacketPeer
  const closers: (() => void)[] = []
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-seqpacket-'))
    server = PacketPeer.bind('seqpacket', join(folder, 'attach'))
  })
  afterEach(() => {
    for (const close of closers.splice(0)) close()
    server.close()
    rmSync(folder, { recursive: true })
  })

  async function connect(
    onPacket = (): void => undefined,
  ): Promise<{ connection: SeqpacketConnection; peer: PacketPeer; seen: string[] }> {
    const seen: string[] = []
    const connection = await connectSeqpacket(join(folder, 'attach'), {
      packet: (data) => {
        seen.push(String(data))
        onPacket()
      },
      closed: () => seen.push('closed'),
    })
    const peer = server.accept()
    closers.push(() => {
      connection.destroy()
      peer.close()
    })
    return { connection, peer, seen }
  }
  /** Several times what a socket holds. */
  const flood = Array.from({ length: 100 }, (_, index) => String(index).padEnd(8192))

  for (const moment of ['before', 'after'])
    it(`gets the last packets of a peer that does not read what was sent ${moment} it closed`, async () => {
      const { connection, peer, seen } = await connect()
      // Neither side reads in between, because nothing is awaited.
      if (moment === 'before') void connection.write(Buffer.from('input'))
      for (const text of ['last', 'words']) peer.write(text)
      peer.close()
      if (moment === 'after') void connection.write(Buffer.from('input'))
      await eventually('the connection closes', () => seen.includes('closed'))
      assert.deepEqual(seen, ['last', 'words', 'closed'])
    })

  it('makes writers wait for a slow reader, which gets every packet in order and then the end', async () => {
    const { connection, peer, seen } = await connect()
    let written = 0
    for (const text of flood) void connection.write(Buffer.from(text)).then(() => written++)
    connection.end()
    await connection.write(Buffer.from('dropped after the end'))
    peer.write('output')
    await eventually('output passes the waiting input', () => seen.includes('output'))
    assert.ok(written < flood.length)
    await eventually('the end arrives', () => peer.read() && peer.hasEnded)
    assert.deepEqual(peer.read().map(String), flood)
    assert.equal(written, flood.length)
    peer.write('more output')
    await eventually('the other direction stays open', () => seen.includes('more output'))
  })

  for (const side of ['the reader vanishes', 'it is destroyed'])
    it(`releases waiting writers and its descriptor when ${side}`, async () => {
      const warmUp = await connect()
      warmUp.connection.destroy()
      const before = readdirSync('/proc/self/fd').length
      const { connection, peer, seen } = await connect()
      const writes = flood.map((text) => connection.write(Buffer.from(text)))
      if (side === 'it is destroyed') connection.destroy()
      peer.close()
      await Promise.all(writes)
      await connection.write(Buffer.from('late'))
      assert.deepEqual(seen, ['closed'])
      await eventually('the descriptor is closed', () => readdirSync('/proc/self/fd').length <= before)
    })

  it('gets a flood whole and in order', async () => {
    const { peer, seen } = await connect()
    const texts = Array.from({ length: 5000 }, (_, index) => String(index))
    for (const text of texts) while (!peer.write(text)) await nextTurn()
    peer.close()
    await eventually('the connection closes', () => seen.includes('closed'))
    assert.deepEqual(seen, [...texts, 'closed'])
  })

  it('lets other work run during a flood without a gap', async () => {
    const packetsMax = 10_000
    const { peer, seen } = await connect(() => {
      if (seen.length < packetsMax) peer.write('more')
    })
    peer.write('first')
    while (seen.length === 0) await nextTurn()
    assert.ok(seen.length < packetsMax)
  })

  it('closes when its handler throws', async () => {
    const { peer, seen } = await connect(() => assert.fail('a bug'))
    for (const text of ['one', 'two']) peer.write(text)
    await eventually('the connection closes', () => seen.includes('closed'))
    assert.deepEqual(seen, ['one', 'closed'])
  })

  it("leaves threads of Node's pool for files, however many are idle", async () => {
    const idle = []
    for (let count = 0; count < 20; count++) idle.push(await connect())
    await stat(folder)
    for (const { peer, seen } of idle.reverse()) {
      peer.write('output')
      while (seen.length === 0) await nextTurn()
    }
  })

  it("gets a flood while all threads of Node's pool hang, as on a stuck disk", async function () {
    this.timeout(30_000)
    const pipe = join(folder, 'pipe')
    await execOk('mkfifo', [pipe])
    const script = `
      import { open, openSync } from 'node:fs'
      const { connectSeqpacket } = await import('#engine/kernel/seqpacket.js')
      // Opening a pipe waits for its other end.
      for (let count = 0; count < 4; count++) open(process.argv[2], 'r', () => undefined)
      const connection = await connectSeqpacket(process.argv[1], {
        packet: (data) => void connection.write(data),
        closed: () => openSync(process.argv[2], 'r+'),
      })`
    const words = [loadTypeScript, '--input-type=module', '-e', script, join(folder, 'attach'), pipe]
    const env = { ...process.env, UV_THREADPOOL_SIZE: '4' }
    const stop = new AbortController()
    closers.push(() => stop.abort())
    const ended = exec(process.execPath, words, { env, signal: stop.signal })
    ended.catch(() => undefined)
    using peer = await eventually('it connects', () => server.accept())
    const unsent = [...flood]
    await eventually('all packets have come back', () => {
      while (unsent[0] !== undefined && peer.write(unsent[0])) unsent.shift()
      return peer.read().length === flood.length
    })
    peer.close()
    assert.equal((await ended).code, 0)
  })

  for (const ending of ['process.exit(0)', 'connection.destroy()'])
    it(`lets the process end after ${ending}`, async function () {
      this.timeout(30_000)
      const script = `
        const { connectSeqpacket } = await import('#engine/kernel/seqpacket.js')
        const connection = await connectSeqpacket(process.argv[1], { packet() {}, closed() {} })
        setTimeout(() => ${ending}, 50)`
      const words = [loadTypeScript, '--input-type=module', '-e', script, join(folder, 'attach')]
      const { code, stderr } = await exec(process.execPath, words, { signal: AbortSignal.timeout(20_000) })
      assert.equal(code, 0, stderr)
    })
})
