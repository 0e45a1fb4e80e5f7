import { strict as assert } from 'node:assert'
import { unlessAborted } from '#base/abort.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { FakeDaemon, fakeDeps } from '../../support/api/fake-backends.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('a look-up in a registry that never answers', () => {
  it('ends after 30 s, and names the image', async () => {
    const clock = new ManualClock()
    const deps = { ...fakeDeps(), clock }
    deps.images.distribution = (_name: string, _auth?: unknown, signal?: AbortSignal) => {
      setImmediate(() => void clock.advance(30_000))
      return unlessAborted(new Promise<never>(() => undefined), signal ?? AbortSignal.abort())
    }
    await using daemon = await FakeDaemon.start(deps)
    const { images } = new EngineApi(new Client({ host: daemon.host }))
    await assert.rejects(images.distribution('app:1'), /the registry of app:1 has not answered for 30 s/)
  })
})
