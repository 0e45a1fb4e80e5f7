import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { invalid, unavailable } from '#base/errors.js'
import { Queue } from '#base/queue.js'
import { askMembers, listMembers } from '#cli/all-nodes.js'
import { followAllNodes } from '#cli/commands/system/node-events.js'
import type { Context } from '#cli/context.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { bufferedText } from '../../support/buffered-text.js'
import { eventually } from '../../support/eventually.js'
import { JumpingClock } from './support/run-line.js'

type OpenEvents = (id: string, since: string | undefined) => Iterable<EventMessage> | AsyncIterable<EventMessage>

/** A client of the first node, at second 100. The node at index 2 of `hostnames` has the id `id2`. */
function contextOf(hostnames: string[], open: OpenEvents = () => [], host = 'unix:///skep.sock') {
  const stderr = new PassThrough()
  const apiOf = (id: string): object => ({
    onNode: apiOf,
    nodes: { list: async () => hostnames.map((Hostname, at) => ({ ID: `id${at}`, Description: { Hostname } })) },
    system: {
      info: async () => ({ Swarm: { NodeID: id } }),
      events: async ({ since }: { since?: string }) => open(id, since),
    },
  })
  const { signal } = new AbortController()
  const context = { api: apiOf('id0'), host, globals: {}, stderr, clock: new JumpingClock(100_000), signal }
  return { context: context as unknown as Context, stderr }
}

const hostnames = (length: number): string[] => Array.from({ length }, (_, at) => `n${at}`)
const event = (Action: string, seconds: number, scope: 'local' | 'swarm' = 'local'): EventMessage => ({
  Action,
  scope,
  timeNano: seconds * 1e9,
})

describe('--all-nodes', () => {
  it('names nodes that share a hostname by their ids', async () => {
    const members = await listMembers(contextOf(['twin', 'a', 'twin']).context)
    assert.equal(members.map(({ name }) => name).join(), 'a,id0,id2')
  })

  for (const [host, limit] of [
    ['unix:///skep.sock', 64],
    ['ssh://manager', 8],
  ] as const)
    it(`asks ${limit} of 1,000 nodes at once over ${host}, and names the one that fails`, async () => {
      const { context } = contextOf(hostnames(1_000), undefined, host)
      let [running, most] = [0, 0]
      const { answers, errors } = await askMembers(context, await listMembers(context), async ({ name }) => {
        most = Math.max(most, ++running)
        await new Promise(setImmediate)
        running--
        if (name === 'n7') throw unavailable('no answer')
      })
      assert.deepEqual([most, answers.length, errors], [limit, 999, ['node n7: no answer']])
    })

  it('reports an error that all nodes share once', async () => {
    const { context } = contextOf(hostnames(3))
    const asked = askMembers(context, await listMembers(context), () => Promise.reject(invalid('invalid filter')))
    await assert.rejects(asked, { message: 'invalid filter' })
  })

  it('merges past events by time, with each event of the swarm once, and fails for a missing node', async () => {
    const { context, stderr } = contextOf(hostnames(3), (id) => {
      if (id === 'id2') throw unavailable('node n2 is down')
      return id === 'id0' ? [event('b', 2, 'swarm'), event('c', 3)] : [event('a', 1), event('b', 2.1, 'swarm')]
    })
    const lines: string[] = []
    assert.equal(
      await followAllNodes(context, { until: '50' }, ({ Node, Action }) => lines.push(`${Node}:${Action}`)),
      1,
    )
    assert.deepEqual(lines, ['n1:a', ':b', 'n0:c'])
    assert.equal(bufferedText(stderr), 'WARNING: events are missing: node n2 is down\n')
  })

  it('follows a node that joins, and resumes one that comes back without a gap or a repeat', async () => {
    const names = hostnames(2)
    const own = new Queue<EventMessage>(10)
    const history = [event('old', 99), event('a', 101), event('b', 102), event('c', 102), event('d', 103)]
    let attempts = 0
    async function* breakAfter(events: EventMessage[]): AsyncGenerator<EventMessage> {
      yield* events
      throw unavailable('the connection was lost')
    }
    const { context, stderr } = contextOf(names, (id, since) => {
      if (id === 'id0') return own
      if (id === 'id2') return [event('joined', 104)]
      const events = history.filter(({ timeNano = 0 }) => timeNano >= Number(since) * 1e9)
      if (++attempts === 1) return breakAfter(events.slice(0, 2))
      if (attempts < 4) throw unavailable('node n1 is down')
      // A new node reports its hostname a moment after it has joined.
      names[2] = attempts === 4 ? '' : 'n2'
      return events
    })
    const lines: string[] = []
    const followed = followAllNodes(context, {}, ({ Node, Action }) => lines.push(`${Node}:${Action}`))
    await eventually('the new node is followed', () => lines.includes('n2:joined')).finally(() => own.close())
    assert.equal(await followed, 0)
    assert.deepEqual(lines, ['n1:a', 'n1:b', 'n1:c', 'n1:d', 'n2:joined'])
    assert.equal(bufferedText(stderr), 'WARNING: events are missing: node n1: the connection was lost\n')
  })

  it('refuses to follow the events of more than 500 nodes', async () => {
    await assert.rejects(
      followAllNodes(contextOf(hostnames(501)).context, {}, () => undefined),
      /at most 500 nodes/,
    )
  })
})
