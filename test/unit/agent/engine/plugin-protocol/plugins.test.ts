import { strict as assert } from 'node:assert'
import { createServer, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { VolumePlugins } from '#engine/volume/volume-plugins.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { PluginServer } from '#test/support/engine/plugin-server.js'

describe('lists of plugins and their volumes', () => {
  it('do not wait for a plugin that hangs at its activation, and have it as soon as it answers', async () => {
    const clock = new ManualClock()
    using healthy = new PluginServer(['VolumeDriver'], () => ({}), 'healthy', clock)
    await healthy.listen()
    await healthy.plugins.find('healthy', 'VolumeDriver')
    const activations: ServerResponse[] = []
    const hung = createServer((_, response) => void activations.push(response))
    await new Promise<void>((resolve) => hung.listen(join(healthy.folder, 'sockets/hung.sock'), resolve))
    try {
      const volumes = new VolumeStore(
        join(healthy.folder, 'volumes'),
        new MemoryKeyValue(),
        idSource(seededRng(1)),
        clock,
        { users: () => new Map() },
        new VolumePlugins(healthy.plugins),
      )
      const names = () => volumes.driverNames({ own: true })
      const first = names()
      await eventually('the plugin is asked what it is', () => activations.length === 1)
      await clock.advance(500)
      assert.deepEqual(await first, ['local', 'healthy'])
      // No time passes any more.
      assert.deepEqual(await names(), ['local', 'healthy'])
      assert.deepEqual(await volumes.list({ usage: false }), [])
      assert.equal(activations.length, 1)
      activations[0]?.end(JSON.stringify({ Implements: ['VolumeDriver'] }))
      await eventually('the plugin is listed', async () => (await names()).join() === 'local,healthy,hung')
      assert.equal(activations.length, 1)
    } finally {
      hung.close()
      hung.closeAllConnections()
    }
  })
})
