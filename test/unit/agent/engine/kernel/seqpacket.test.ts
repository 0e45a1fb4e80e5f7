import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SeqpacketServer, type SeqpacketSocket } from 'node-unix-socket'
import { connectSeqpacket } from '#engine/kernel/seqpacket.js'
import { eventually } from '#test/support/eventually.js'

describe('a seqpacket connection', () => {
  for (const moment of ['before', 'after'])
    it(`gets the last packets of a peer that does not read what was sent ${moment} it closed`, async () => {
      const folder = mkdtempSync(join(tmpdir(), 'skep-seqpacket-'))
      const server = new SeqpacketServer()
      try {
        server.listen(join(folder, 'attach'))
        const accepted = once(server, 'connection') as Promise<[SeqpacketSocket]>
        const seen: string[] = []
        const connection = await connectSeqpacket(join(folder, 'attach'), {
          packet: (data) => seen.push(String(data)),
          closed: () => seen.push('closed'),
        })
        const [peer] = await accepted
        // Neither side reads in between, because nothing is awaited.
        if (moment === 'before') void connection.write(Buffer.from('input'))
        for (const text of ['last', 'words']) peer.write(Buffer.from(text))
        peer.destroy()
        if (moment === 'after') void connection.write(Buffer.from('input'))
        await eventually('the connection closes', () => seen.includes('closed'))
        assert.deepEqual(seen, ['last', 'words', 'closed'])
      } finally {
        server.close()
        rmSync(folder, { recursive: true })
      }
    })
})
