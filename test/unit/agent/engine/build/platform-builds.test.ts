import { strict as assert } from 'node:assert'
import type { BuildMessage } from '#model/engine-api/build.js'
import { buildPlatforms, runForPlatforms } from '#engine/build/platform-builds.js'
import { SharedSteps, type StepClaim } from '#engine/build/stages/shared-steps.js'
import type { ImageRecord } from '#engine/image/image-record.js'

describe('a build for several platforms', () => {
  const signal = new AbortController().signal

  it('reads their list, each once', () => {
    assert.deepEqual(buildPlatforms(undefined), [undefined])
    assert.deepEqual(buildPlatforms(''), [undefined])
    assert.deepEqual(buildPlatforms('linux/amd64, linux/arm64,linux/arm64/v8,linux/x86_64'), [
      'linux/x86_64',
      'linux/arm64/v8',
    ])
    assert.throws(() => buildPlatforms('linux/amd64,linux/'), { kind: 'invalid' })
    const many = Array.from({ length: 33 }, (_, n) => `linux/arm/v${n}`).join()
    assert.throws(() => buildPlatforms(many), /at most 32 platforms/)
  })

  it('runs for all at the same time, and prints one after the other', async () => {
    const lines: (string | undefined)[] = []
    const emit = (message: BuildMessage): Promise<void> => Promise.resolve(void lines.push(message.stream))
    let begun = 0
    let release: () => void = () => undefined
    const all = new Promise<void>((resolve) => (release = resolve))
    const results = await runForPlatforms(
      ['linux/a', 'linux/b'],
      { emit, steps: false },
      signal,
      async (platform, out) => {
        if (++begun === 2) release()
        await all
        await out({ stream: 'Step 1/1 : FROM x\n' })
        return platform
      },
    )
    assert.deepEqual(results, ['linux/a', 'linux/b'])
    assert.deepEqual(lines, ['Step 1/1 : [linux/a] FROM x\n', 'Step 1/1 : [linux/b] FROM x\n'])
  })

  it('ends all with the first failure', async () => {
    const ended: unknown[] = []
    const build = runForPlatforms(
      ['linux/a', 'linux/b'],
      { emit: () => Promise.resolve(), steps: true },
      signal,
      async (platform, _, until) => {
        if (platform === 'linux/b') throw new Error('no b')
        await new Promise<void>((resolve) => until.addEventListener('abort', () => resolve()))
        ended.push(platform)
        throw new Error('cancelled')
      },
    )
    await assert.rejects(build, /no b/)
    assert.deepEqual(ended, ['linux/a'])
  })

  it('carries out a common step once, and again if that failed', async () => {
    const steps = new SharedSteps()
    const image = { id: 'sha256:1' } as ImageRecord
    const first = (await steps.begin('run')) as StepClaim
    const second = steps.begin('run')
    const third = steps.begin('run')
    first.finish()
    const retried = (await second) as StepClaim
    assert.equal(retried.key, 'run')
    retried.finish(image)
    first.finish()
    assert.deepEqual([await third, await steps.begin('run')], [image, image])
    assert.ok('finish' in (await steps.begin('other')))
  })
})
