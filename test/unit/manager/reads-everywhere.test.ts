import { strict as assert } from 'node:assert'
import { Scope } from '#base/scope.js'
import type { Manager } from '#manager/manager.js'
import { startManagers } from './loopback-managers.js'

describe('what was acknowledged', () => {
  it('is shown by every manager at once, also after another one took over', async () => {
    const scope = new Scope()
    try {
      const { managers } = await startManagers(scope, 3)
      for (let round = 0; round < 6; round++) {
        const name = `c${round}`
        const writer = managers[round % managers.length] as Manager
        const { id, meta } = await writer.control.createConfig({ name, labels: {}, data: new Uint8Array([round]) })
        const change = { name, labels: { round: String(round) }, data: new Uint8Array([round]) }
        await writer.control.updateConfig(id, meta.version, change)
        if (round % 2 === 1) await managers.find(({ isLeader }) => isLeader)?.raft.transferLeadership()
        const shown = await Promise.all(managers.map(({ control }) => control.getConfig(name)))
        for (const { spec } of shown) assert.deepEqual(spec.labels, change.labels)
      }
    } finally {
      await scope[Symbol.asyncDispose]()
    }
  })
})
