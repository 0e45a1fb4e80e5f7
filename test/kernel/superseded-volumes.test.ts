import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { supersededFindings } from '#daemon/doctor/move-findings.js'
import { digestTree } from '#engine/volume/capture/tree-digest.js'
import type { MoveStep, StepReport } from '#model/data/volume-move-steps.js'
import { MoveNode } from '../support/data/move-node.js'

describe('a node whose volumes another node has taken over', () => {
  let root: string
  let node: MoveNode
  const step = { moveId: 'move1', volumes: ['data', 'logs'], step: 'supersede', ageMs: 60_000 } satisfies MoveStep
  const keptNames = ['data.old-move1', 'logs.old-move1']

  beforeEach(async () => {
    root = mkdtempSync('/tmp/skep-superseded-')
    node = await new MoveNode('source', join(root, 'source'), new Map()).start()
    for (const name of step.volumes) {
      await node.volumes.ensure({ name, labels: { 'skep.copies': '2' } })
      writeFileSync(fileOf(name), `last ${name}`)
    }
  })
  afterEach(async () => {
    await node.moves.end()
    rmSync(root, { recursive: true, force: true })
  })

  const fileOf = (volume: string): string => join(node.volumes.folder(volume), 'file')
  const listNames = (): string[] => [...node.volumes.listLabels().keys()].sort()
  const assertKept = async (): Promise<void> => {
    assert.deepEqual(listNames(), keptNames)
    for (const name of step.volumes) {
      assert.equal(readFileSync(fileOf(`${name}.old-move1`), 'utf8'), `last ${name}`)
      assert.equal(node.volumes.lockOf(name), undefined)
      const { Labels = {} } = await node.volumes.inspect(`${name}.old-move1`)
      assert.deepEqual(Object.keys(Labels).sort(), ['skep.changed-later', 'skep.kept-aside', 'skep.superseded-as-of'])
    }
  }

  it('keeps them without an expiry, and notices a later change whose time was set back', async () => {
    for (const path of [fileOf('data'), node.volumes.folder('data')]) utimesSync(path, 0, 0)
    const { keptAside } = await node.finish(step)
    assert.deepEqual(
      keptAside,
      keptNames.map((name) => ({ name, hasChanged: true })),
    )
    await assertKept()
    assert.match(
      supersededFindings(node.volumes)[0]?.Message ?? '',
      /^A failover or restore has dropped any writes after .* in the volume \w+.old-move1/,
    )
  })

  describe('with a moment', () => {
    const moment = { id: 'old-0a1b2c3d', stack: 'shop' }
    const digestOf = async (name: string): Promise<Record<string, string>> => ({
      [name]: await digestTree(node.volumes.folder(name), new AbortController().signal),
    })
    const listExpiring = async (): Promise<string[]> => {
      const volumes = await Promise.all(listNames().map((name) => node.volumes.inspect(name)))
      return volumes.flatMap(({ Name = '', Labels }) => (Labels?.['skep.kept-until'] ? Name : []))
    }
    const listChanged = ({ keptAside = [] }: StepReport): boolean[] => keptAside.map(({ hasChanged }) => hasChanged)

    it('does not warn of volumes that equal the copy which went on, and lets them expire', async () => {
      const digests = { ...(await digestOf('data')), ...(await digestOf('logs')) }
      assert.deepEqual(listChanged(await node.finish({ ...step, moment, digests })), [false, false])
      assert.deepEqual(supersededFindings(node.volumes), [])
      assert.deepEqual(await listExpiring(), keptNames)
    })

    it('does not trust the times of files, which show no write after the copy', async () => {
      const digests = await digestOf('data')
      writeFileSync(fileOf('data'), 'lost data')
      assert.deepEqual(listChanged(await node.finish({ ...step, ageMs: -5_000, moment, digests })), [true, true])
      assert.deepEqual(await listExpiring(), [])
    })

    it('trusts a last copy, unless something has written since', async () => {
      const lossless = { ...step, moment, isLossless: true }
      assert.deepEqual(listChanged(await node.finish({ ...lossless, volumes: ['data'], ageMs: -5_000 })), [false])
      assert.deepEqual(listChanged(await node.finish({ ...lossless, volumes: ['logs'], moveId: 'move2' })), [true])
    })

    it('warns once of volumes that have failed over one by one, and keeps the unchanged one too', async () => {
      await node.finish({ ...step, moment, volumes: ['logs'], digests: await digestOf('logs') })
      await node.finish({ ...step, moment, volumes: ['data'], moveId: 'move2' })
      assert.deepEqual(await listExpiring(), [])
      const [finding, ...others] = supersededFindings(node.volumes, 'host2')
      assert.deepEqual(others, [])
      assert.match(
        finding?.Remedy ?? '',
        /"skep restore shop --at old-0a1b2c3d --as shop-dropped".*"skep --node host2 volume rm data.old-move2 logs.old-move1"/,
      )
    })

    it('warns once of many failovers, and lets the dropped writes of all but the last expire', async () => {
      await node.finish({ ...step, moment })
      for (const name of step.volumes) await node.volumes.ensure({ name, labels: {} })
      await node.finish({ ...step, moveId: 'move2', ageMs: 0, moment: { ...moment, id: 'old-22222222' } })
      assert.deepEqual(await listExpiring(), keptNames)
      const [finding, ...others] = supersededFindings(node.volumes)
      assert.deepEqual(others, [])
      assert.match(finding?.Message ?? '', /of one more failover, which expire from \d{4}-/)
      assert.match(finding?.Remedy ?? '', /--at old-22222222 .*"skep volume rm data.old-move2 logs.old-move2"/)
    })

    it('keeps earlier dropped writes that a later failover has no copy of', async () => {
      await node.finish({ ...step, moment })
      await node.volumes.ensure({ name: 'data', labels: {} })
      await node.finish({ ...step, moveId: 'move2', volumes: ['data'], moment: { ...moment, id: 'old-22222222' } })
      assert.deepEqual(await listExpiring(), [])
      assert.match(supersededFindings(node.volumes)[0]?.Remedy ?? '', /deletes those of 2 failovers/)
    })

    it('does not call the undo of a restore a failover, and lets it expire', async () => {
      await node.finish({ ...step, moment, isUndoable: true })
      assert.deepEqual([supersededFindings(node.volumes), await listExpiring()], [[], keptNames])
    })
  })

  it('waits until its task has stopped, and lets nothing start meanwhile', async () => {
    node.running.set('logs', [{ name: 'db.1', isTask: true }])
    assert.equal((await node.moves.runStep(step)).isDone, false)
    assert.deepEqual(listNames(), step.volumes)
    await assert.rejects(node.volumes.acquire('data', 'c1'), /volume data is outdated/)
    node.running.clear()
    await node.finish(step)
    await assertKept()
  })

  it('names a container that is no task, and goes on after it has stopped', async () => {
    node.running.set('data', [{ name: 'shell', isTask: false }])
    await assert.rejects(node.finish(step), /container shell still uses the outdated volume data: stop it/)
    // The node leaves its swarm, and joins again.
    await node.moves.clear()
    node.running.clear()
    await node.finish(step)
    await assertKept()
  })

  it('leaves a later volume of that name alone if the step is repeated', async () => {
    await node.finish({ ...step, volumes: ['data', 'gone'] })
    for (const name of ['data', 'gone']) await node.volumes.ensure({ name })
    await node.finish({ ...step, volumes: ['data', 'gone'] })
    assert.deepEqual(listNames(), ['data', 'data.old-move1', 'gone', 'logs'])
  })

  it('finishes after its daemon has died at any write', async () => {
    const original = node
    await original.moves.end()
    for (let moments = 0, hasDied = true; hasDied; moments++) {
      node = await original.clone(join(root, `clone-${moments}`))
      node.store.momentsLeft = moments
      hasDied = await node.finish(step).then(
        () => false,
        () => true,
      )
      await node.start()
      assert.equal((await node.finish(step)).keptAside?.length, 2)
      await assertKept()
      await node.moves.end()
    }
  })
})
