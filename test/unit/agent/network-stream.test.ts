import { strict as assert } from 'node:assert'
import { followNetworks } from '#agent/network-stream.js'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { Queue } from '#base/queue.js'
import type { NetworksMessage } from '#wire/services/dispatcher-service.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'

describe('the network tables of a node', () => {
  const clock = new ManualClock()
  let sequences: string[]
  let failure: Error | undefined
  let stream: Queue<NetworksMessage>
  let streams: number
  let ended: AbortController
  let following: Promise<void>
  let led: Promise<void>
  const message = (resultsIn: string, appliesTo = ''): NetworksMessage => ({
    type: appliesTo === '' ? 'complete' : 'incremental',
    appliesTo,
    resultsIn,
    changes: [],
    more: false,
    dataPathPort: 4789,
    nodeCount: 1,
  })

  beforeEach(() => {
    sequences = []
    failure = undefined
    led = Promise.resolve()
    streams = 0
    ended = new AbortController()
    const dispatcher = {
      networks: () => {
        streams++
        return (stream = new Queue<NetworksMessage>(10))
      },
      acknowledgeNetworks: async ({ sequence }: { sequence: string }) => {
        sequences.push(sequence)
        if (failure) throw failure
        return {}
      },
    }
    const consumer = { onNetworks: () => Promise.resolve(), led: () => led }
    following = followNetworks({ dispatcher, sessionId: 's', consumer, clock, log: nullLogger }, ended.signal).catch(
      () => undefined,
    )
  })
  afterEach(async () => {
    ended.abort()
    stream.close()
    await following
    await settle()
    assert.equal(clock.pendingTimers, 0)
  })

  it('are acknowledged until a manager answers', async () => {
    failure = unavailable('no answer')
    stream.push(message('1.1'))
    await settle()
    await clock.advance(500)
    assert.deepEqual(sequences, ['1.1', '1.1'])
    failure = undefined
    await clock.advance(500)
    await clock.advance(5_000)
    assert.deepEqual(sequences, ['1.1', '1.1', '1.1'])
  })

  it('are not acknowledged if nobody waits for them, which does not end the attempts for earlier ones', async () => {
    failure = unavailable('no answer')
    stream.push(message('1.1'))
    stream.push({ ...message('1.2', '1.1'), isUnawaited: true })
    await settle()
    failure = undefined
    await clock.advance(5_000)
    assert.deepEqual(sequences, ['1.1', '1.1'])
  })

  it('need only one acknowledgement, for the newest, after several have failed', async () => {
    failure = unavailable('no answer')
    stream.push(message('1.1'))
    await settle()
    stream.push(message('1.2', '1.1'))
    await settle()
    sequences.length = 0
    failure = undefined
    await clock.advance(5_000)
    assert.deepEqual(sequences, ['1.2'])
  })

  it('are acknowledged when new flows follow them, without delaying the next ones', async () => {
    let end = (): void => undefined
    led = new Promise((resolve) => (end = resolve))
    stream.push(message('1.1'))
    stream.push(message('1.2', '1.1'))
    await settle()
    assert.deepEqual(sequences, [])
    end()
    await settle()
    assert.deepEqual([sequences, streams], [['1.2'], 1])
  })

  it('are requested again after a gap', async () => {
    stream.push(message('1.1'))
    stream.push(message('1.3', '1.2'))
    await settle()
    await clock.advance(500)
    assert.equal(streams, 2)
  })
})
