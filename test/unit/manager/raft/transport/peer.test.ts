import { strict as assert } from 'node:assert'
import { Peer, type PeerChannel } from '#manager/raft/transport/peer.js'
import type { Message } from '#manager/raft/core/message.js'
import { nullLogger } from '#base/log.js'
import { systemRng } from '#sys/system-rng.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'

const heartbeat: Message = { kind: 'heartbeat', from: 1, to: 2, term: 1, commit: 0, context: 0 } as unknown as Message

describe('the channel to another member', () => {
  const events = {
    unreachable: () => undefined,
    gone: () => undefined,
    isLeader: () => false,
    snapshotDone: () => undefined,
    removed: () => undefined,
  }

  function peer(sent: Message[][]): Peer {
    const channel: PeerChannel = {
      send: async (batches) => {
        const stream: Message[] = []
        sent.push(stream)
        for await (const batch of batches) stream.push(...batch)
        return { removed: false }
      },
      sendSnapshot: () => Promise.resolve(),
      close: () => undefined,
    }
    return new Peer(
      { raftId: 2, nodeId: 'n2', address: '192.0.2.2:2377' },
      { dial: () => channel },
      new ManualClock(),
      systemRng,
      events,
      nullLogger,
    )
  }

  it('is not opened for a removed member without pending messages', async () => {
    const sent: Message[][] = []
    await peer(sent).drain(5_000)
    assert.deepEqual(sent, [])
  })

  it('is opened to send the pending messages of a removed member', async () => {
    const sent: Message[][] = []
    const removed = peer(sent)
    removed.send(heartbeat)
    await removed.drain(5_000)
    assert.deepEqual(sent, [[heartbeat]])
  })

  it('sends heartbeats beside large entries, and drops entries of an older term', async () => {
    const append = (term: number, index: number): Message => ({
      kind: 'append',
      from: 1,
      to: 2,
      term,
      prevIndex: index - 1,
      prevTerm: term,
      commit: 0,
      entries: [{ term, index, kind: 0, data: new Uint8Array(1024 * 1024) }],
    })
    const sent: Message[] = []
    let resume = (): void => undefined
    const slow = new Promise<void>((resolve) => (resume = resolve))
    const channel: PeerChannel = {
      send: async (batches) => {
        for await (const batch of batches) {
          sent.push(...batch)
          if (batch.some(({ kind }) => kind === 'append')) await slow
        }
        return { removed: false }
      },
      sendSnapshot: () => Promise.resolve(),
      close: () => undefined,
    }
    const member = { raftId: 2, nodeId: 'n2', address: '192.0.2.2:2377' }
    const busy = new Peer(member, { dial: () => channel }, new ManualClock(), systemRng, events, nullLogger)
    for (let index = 1; index <= 5; index++) busy.send(append(1, index))
    await settle()
    busy.send(heartbeat)
    await settle()
    assert.deepEqual(
      sent.map(({ kind }) => kind),
      ['append', 'heartbeat'],
    )
    busy.send(append(2, 9))
    resume()
    await settle()
    assert.deepEqual(
      sent.filter(({ kind }) => kind === 'append').map(({ term }) => term),
      [1, 2],
    )
    await busy.stop()
  })
})
