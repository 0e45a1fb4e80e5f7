import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { KeepingHost } from '../support/data/keeping-host.js'
import { MoveNode } from '../support/data/move-node.js'
import { eventually } from '../support/eventually.js'

const [mebibyte, gibibyte] = [2 ** 20, 2 ** 30]

describe("the reserve of a server's disk", function () {
  this.timeout(120_000)
  const swarm = new Map<string, MoveNode>()
  let host: KeepingHost
  let files = 0

  function leaveFree(bytes: number): void {
    const { bavail, bsize } = statfsSync(host.folder)
    execFileSync('fallocate', ['-l', String(bavail * bsize - bytes), join(host.folder, `live${++files}`)])
  }

  before(async () => {
    host = new KeepingHost('ext4', 20 * gibibyte)
    host.isWatched = false
    await host.start()
    await host.writeBoth('rows')
    for (const name of ['primary', 'standby']) await new MoveNode(name, join(host.top, 'disk', name), swarm).start()
  })
  after(async () => {
    for (const node of swarm.values()) await node.end()
    await host.end()
  })

  it('admits small copies at 93% full, and has their room back before a database runs out of it', async () => {
    const [primary, standby] = [...swarm.values()] as [MoveNode, MoveNode]
    const copy = async (name: string, roundId: string): Promise<void> => {
      const round = { standbyId: name, roundId, isDefault: true }
      await standby.finishStandbyStep({ ...round, step: 'prepare' })
      const capture = { ...round, volumes: [name], targetId: 'standby' }
      const { afterMs = 0, details } = await primary.finishStandbyStep({ ...capture, step: 'capture' })
      const incoming = { ...round, primaryId: 'primary', afterMs, details, originals: [] }
      await standby.finishStandbyStep({ ...incoming, step: 'receive' })
      await primary.finishStandbyStep({ ...round, step: 'release' })
    }
    const hasCopy = (standbyId: string): Promise<boolean> =>
      standby.finishStandbyStep({ standbyId, step: 'describe' }).then(Boolean, () => false)
    for (const [name, bytes] of Object.entries({ small: 100, large: 4 * mebibyte }))
      writeFileSync(join((await primary.volumes.ensure({ name })).mountpoint, 'rows'), Buffer.alloc(bytes, name))

    leaveFree(Math.floor(1.3 * gibibyte))
    await copy('small', 'first')
    await copy('large', 'first')
    await host.keep('first')

    leaveFree(Math.floor(1.2 * gibibyte))
    await assert.rejects(host.keep('second'), { errorCode: 'no-room' })
    await host.backups.kept.sweeper.sweep()
    assert.deepEqual([host.listIds(), await hasCopy('small'), await hasCopy('large')], [['first'], true, true])

    leaveFree(gibibyte - 6 * mebibyte)
    await eventually('the large copy is gone', async () => !(await hasCopy('large')))
    await host.backups.kept.sweeper.sweep()
    assert.deepEqual([host.listIds(), await hasCopy('small')], [['first'], true])
    await assert.rejects(copy('large', 'second'), { errorCode: 'no-room' })
  })
})
