import { strict as assert } from 'node:assert'
import { failureOfThrown } from '#agent/executor/controller.js'
import { describeFailure } from '#model/monitoring/failure-text.js'
import { TaskPuller } from '#node/task-puller.js'
import { nullLogger } from '#base/log.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { notFound, StatusError } from '#base/errors.js'
import { explainRead, RegistryError } from '#registry/errors.js'
import { familiarName, parseReference, type Reference } from '#model/images/image-reference.js'
import type { PullOptions } from '#engine/image/registry/registries.js'

describe('image pulls for tasks', () => {
  const nextTurn = () => new Promise((resolve) => setImmediate(resolve))
  let pulls: {
    name: string
    options: PullOptions
    signal: AbortSignal
    resolve: () => void
    reject: (thrown: Error) => void
  }[]
  let puller: TaskPuller

  beforeEach(() => {
    pulls = []
    const pull = (reference: Reference, options: PullOptions, _progress: unknown, signal: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
        pulls.push({ name: familiarName(reference), options, signal, resolve, reject })
      })
    puller = new TaskPuller({
      images: { pull, fetch: () => Promise.resolve() },
      clock: new ManualClock(),
      log: nullLogger,
    })
  })

  it('are shared by tasks that need an image at the same time', async () => {
    const signal = new AbortController().signal
    const both = [puller.pull('web', undefined, signal), puller.pull('docker.io/library/web:latest', undefined, signal)]
    assert.deepEqual(
      pulls.map((one) => one.name),
      ['web:latest'],
    )
    pulls[0]?.resolve()
    await Promise.all(both)
    void puller.pull('web', undefined, signal)
    assert.equal(pulls.length, 2)
  })

  it('do not call an image missing that the signature policy refuses', async () => {
    const pulled = puller.pull('web', undefined, new AbortController().signal)
    const message = 'image web:latest was refused: it has no signature'
    pulls[0]?.reject(new StatusError('forbidden', message))
    await assert.rejects(pulled, { message })
  })

  it('name the image, whatever the registry refuses it with', async () => {
    for (const status of [400, 401, 403, 404, 429, 503]) {
      const pulled = puller.pull('example.test/web:2', undefined, new AbortController().signal)
      const refusal = explainRead(new RegistryError(status, [], 'no'), parseReference('example.test/web:2'))
      pulls.at(-1)?.reject(refusal as Error)
      await assert.rejects(pulled, { message: 'No such image: example.test/web:2: no (image example.test/web:2)' })
    }
  })

  it('continue until the last waiting task is removed', async () => {
    const [one, two] = [new AbortController(), new AbortController()]
    const first = puller.pull('web', undefined, one.signal)
    const second = puller.pull('web', undefined, two.signal)
    one.abort(new Error('task removed'))
    await assert.rejects(first, /task removed/)
    assert.equal(pulls[0]?.signal.aborted, false)
    two.abort(new Error('task removed too'))
    await assert.rejects(second, /task removed too/)
    await nextTurn()
    assert.equal(pulls[0]?.signal.aborted, true)
    // A new task does not wait for the aborted pull.
    void puller.pull('web', undefined, new AbortController().signal)
    assert.equal(pulls.length, 2)
  })

  it('use the credentials of each service', () => {
    const auth = (password: string) => Buffer.from(JSON.stringify({ username: 'ann', password })).toString('base64url')
    const signal = new AbortController().signal
    for (const one of [auth('a'), auth('b'), auth('b'), undefined]) void puller.pull('web', one, signal)
    assert.deepEqual(
      pulls.map(({ options }) => options.credentials),
      [{ username: 'ann', password: 'a' }, { username: 'ann', password: 'b' }, undefined],
    )
  })

  it('fail a task with the message of Docker and the reason', async () => {
    const failing = puller.pull('gone', undefined, new AbortController().signal)
    pulls[0]?.reject(notFound("pull access denied for gone, repository does not exist or may require 'docker login'"))
    await assert.rejects(
      failing,
      (thrown: Error) =>
        thrown.name === 'TaskError' && /^No such image: gone:latest: pull access denied for gone/.test(thrown.message),
    )
    const failure = failureOfThrown(await failing.catch((thrown: unknown) => thrown), 'error')
    assert.match(describeFailure(failure, 'web'), /^web failed\. No such image: gone:latest\. Pull access denied for/)
  })
})
