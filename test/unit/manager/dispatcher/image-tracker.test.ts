import { strict as assert } from 'node:assert'
import type { BlobSource, TransferReport } from '#wire/services/images-service.js'
import { TrackerFixture } from '#test/support/images/image-swarm.js'
import { settle } from '#test/support/clocks/manual-clock.js'

const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`
const [id, manifest, digest] = [digestOf('1'), digestOf('2'), digestOf('3')]
const wanted = { image: `registry.test/web@${manifest}`, digest, manifest }
const megabyte = 1e6

describe('the tracker of images', () => {
  let swarm: TrackerFixture
  /** By node: the source that it was given. */
  let sources: Map<string, string>

  /** Each node asks until it has a source. */
  async function startNodes(...ids: string[]): Promise<void> {
    for (const nodeId of ids) {
      await swarm.addNode(nodeId)
      await swarm.assign(nodeId, wanted.image)
      void ask(nodeId, sources)
    }
    await settle()
  }
  async function ask(nodeId: string, answers: typeof sources): Promise<void> {
    const client = swarm.client(nodeId)
    let source: BlobSource
    do source = await client.findSource({ ...wanted, avoid: [], useRegistry: true, useSuspects: false })
    while (source.kind === 'wait')
    answers.set(nodeId, source.nodeId || source.kind)
  }
  async function report(nodeId: string, state: TransferReport['state'], receivedBytes = 0): Promise<boolean> {
    const source = sources.get(nodeId)?.replace('registry', '') ?? ''
    const transfer = { ...wanted, source, state, receivedBytes, sizeBytes: 1000 * megabyte }
    if (state !== 'running') sources.delete(nodeId)
    const { stop } = await swarm.client(nodeId).reportTransfer(transfer)
    await settle()
    return stop
  }
  const numbered = (count: number): string[] => Array.from({ length: count }, (_, n) => `n${n}`)

  beforeEach(() => {
    swarm = new TrackerFixture()
    sources = new Map()
  })

  it('sends one node to the registry, and then multiplies the holders by five in each round', async () => {
    await startNodes(...numbered(125))
    assert.deepEqual([...sources], [['n0', 'registry']])
    const rounds: number[] = []
    while (sources.size > 0) {
      rounds.push(sources.size)
      for (const nodeId of [...sources.keys()]) await report(nodeId, 'done')
      assert.ok(![...sources.values()].includes('registry'))
    }
    assert.deepEqual(rounds, [1, 4, 20, 100])
  })

  it('lets another node download when the first one is silent for 5 s', async () => {
    await startNodes('a', 'b', 'c')
    await swarm.clock.advance(4_000)
    assert.deepEqual([...sources.keys()], ['a'])
    await swarm.clock.advance(2_000)
    assert.deepEqual([...sources.keys()], ['a', 'b'])
  })

  for (const [what, challengerSpeed, stopped] of [
    ['faster', 50, 'a'],
    ['no faster', 0.9, 'b'],
  ] as const)
    it(`tries a second node beside a slow download, and stops the slower if it is ${what}`, async () => {
      await startNodes('a', 'b')
      const received = { a: 0, b: 0 }
      const stops: string[] = []
      for (let second = 0; second < 15 && stops.length === 0; second++) {
        await swarm.clock.advance(1_000)
        for (const [nodeId, speed] of [
          ['a', 1],
          ['b', challengerSpeed],
        ] as const)
          if (sources.has(nodeId) && (await report(nodeId, 'running', (received[nodeId] += speed * megabyte))))
            stops.push(nodeId)
      }
      assert.deepEqual(stops, [stopped])
    })

  it('lets more and more nodes try a registry that fails', async () => {
    await startNodes(...numbered(100))
    let rounds = 0
    for (; sources.size > 0; rounds++) for (const nodeId of [...sources.keys()]) await report(nodeId, 'failed')
    assert.ok(rounds >= 3 && rounds <= 6, `${rounds} rounds`)
  })

  it('learns of a running download after a change of the leader', async () => {
    await startNodes('a')
    swarm.tracker.stop()
    await report('a', 'running', megabyte)
    await startNodes('b')
    assert.deepEqual([...sources.keys()], ['a'])
  })

  it('is complete when each node has reported or is down', async () => {
    for (const nodeId of ['a', 'b']) await swarm.addNode(nodeId)
    swarm.tracker.start(swarm.store.view())
    await swarm.client('a').reportImages({ images: [{ id, manifest }], documents: [] })
    assert.deepEqual([swarm.tracker.isComplete, swarm.tracker.holdersOf(id)], [false, ['a']])
    swarm.tracker.forget('b')
    await swarm.client('a').reportImages({ images: [], documents: [] })
    assert.deepEqual([swarm.tracker.isComplete, swarm.tracker.holdersOf(id)], [true, []])
  })

  it('refuses reports that are too long or have no digests', async () => {
    await swarm.addNode('a')
    for (const documents of [['latest'], Array<string>(2001).fill(digest)])
      await assert.rejects(swarm.client('a').reportImages({ images: [], documents }), { kind: 'invalid' })
  })
})
