import { strict as assert } from 'node:assert'
import { TemporaryError } from '#agent/executor/controller.js'
import type { MoveImage } from '#model/data/volume-move-steps.js'
import { MoveImages } from '#node/move-images.js'

describe('the image for a task that a move brings', () => {
  function fixture(work: (signal: AbortSignal) => Promise<void> = () => Promise.resolve()) {
    const calls: string[] = []
    const record = (call: string, signal: AbortSignal): Promise<void> => {
      calls.push(call)
      return work(signal)
    }
    const images = new MoveImages({
      images: { has: (ref) => ref === 'here:1' },
      puller: {
        pull: (ref, auth, signal) => record(`pull ${ref} ${String(auth)}`, signal),
        fetch: (id, _name, signal) => record(`fetch ${id}`, signal),
      },
      platform: { os: 'linux', architecture: 'x86_64' },
    })
    return { calls, images, ask: (image: MoveImage) => images.fetch(image) }
  }

  it('is pulled once with the credentials of the service, unless it is there', async () => {
    const { calls, ask } = fixture()
    await Promise.all([1, 2].map(() => ask({ image: 'db:1', registryAuth: 'secret' })))
    await ask({ image: 'here:1' })
    assert.deepEqual(calls, ['pull db:1 secret'])
  })

  it('is fetched by its id if the service fixes one', async () => {
    const { calls, ask } = fixture()
    await ask({ image: 'here:1', fixedImage: { builds: [{ platform: 'linux/amd64', id: 'sha256:1' }], taggedAtMs: 0 } })
    assert.deepEqual(calls, ['fetch sha256:1'])
  })

  it('is an error that the leader retries only if the failure may pass', async () => {
    const { ask } = fixture(() => Promise.reject(new TemporaryError('the registry does not answer')))
    await assert.rejects(ask({ image: 'db:1' }), { kind: 'unavailable' })
    await assert.rejects(ask({ image: 'db:1', pullPolicy: 'never' }), { kind: 'notFound' })
  })

  it('is no longer pulled when the node stops', async () => {
    const { ask, images } = fixture(
      (signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error))),
    )
    const answer = ask({ image: 'db:1' })
    images.end()
    await assert.rejects(answer, { kind: 'unavailable' })
  })
})
