import { strict as assert } from 'node:assert'
import { TransferMeter } from '#base/byte-progress.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { JumpingClock, runLine } from './support/run-line.js'

describe('the time that a transfer has left', () => {
  const totalBytes = 1e9

  it('follows from the rate since the first byte', () => {
    const meter = new TransferMeter()
    const at = (seconds: number, doneBytes: number): string => meter.describe({ doneBytes, totalBytes }, seconds * 1000)
    assert.deepEqual(
      [at(0, 0), at(50, 1e6), at(51, 2e6), at(59, 1e7), at(100, 9e8), at(101, 2e9)],
      [
        '',
        '1MB of 1GB',
        '2MB of 1GB',
        '10MB of 1GB, about 17 minutes left',
        '900MB of 1GB, about 10 s left',
        '1GB of 1GB',
      ],
    )
  })

  it('is not named for a transfer that stands still, begins again, or has no total', () => {
    const meter = new TransferMeter()
    const at = (seconds: number, doneBytes: number): string => meter.describe({ doneBytes, totalBytes }, seconds * 1000)
    for (let seconds = 0; seconds < 100; seconds++) at(seconds, Math.min(seconds, 10) * 1e7)
    assert.equal(at(100, 1e8), '100MB of 1GB')
    assert.match(at(105, 3e8), /left$/)
    assert.equal(at(110, 1e6), '1MB of 1GB')
    assert.equal(meter.describe({ doneBytes: 5e6, totalBytes: 0 }, 200_000), '5MB')
  })
})

describe('the progress of skep backup test', () => {
  /** The test waits for a second, reads an image for 20 s, and then restores 10 MB a second. */
  async function follow(dataSeconds: number, terminal = false): Promise<string> {
    const clock = new JumpingClock()
    const answer = (): object => {
      const seconds = clock.monotonicMs() / 1000
      if (seconds >= 20 + dataSeconds)
        return { Results: [{ Copy: 'copy', Outcome: 'passed', Seconds: seconds, Notes: [] }] }
      const Images = seconds < 20 ? { Names: ['web:1'], DoneBytes: seconds * 1e6, TotalBytes: 2e7 } : undefined
      const bytes = { DoneBytes: Math.max(0, seconds - 20) * 1e7, TotalBytes: dataSeconds * 1e7 }
      return {
        Run: seconds < 1 ? { Copy: 'copy', Phase: 'waiting' } : { Copy: 'copy', Phase: 'restoring', Images, ...bytes },
      }
    }
    const path = '/skep/v1/stacks/shop/backup-test'
    await using daemon = await FakeDaemon.start({ [`POST ${path}`]: answer, [`GET ${path}`]: answer })
    return (await runLine('backup test shop', { host: daemon.host, clock, terminal })).stdout
  }

  it('has bytes and the time left for each slow step, ever more rarely', async () => {
    assert.deepEqual((await follow(60)).split('\n'), [
      'shop: downloading the image web:1 (4MB of 20MB, about 20 s left)',
      'shop: downloading the image web:1 (14MB of 20MB, about 10 s left)',
      'shop: restoring as copy (30MB of 600MB)',
      'shop: restoring as copy (130MB of 600MB, about 50 s left)',
      'shop: restoring as copy (230MB of 600MB, about 40 s left)',
      'shop: restoring as copy (330MB of 600MB, about 30 s left)',
      'shop: restoring as copy (440MB of 600MB, about 20 s left)',
      'shop: restoring as copy (590MB of 600MB, about 5 s left)',
      'The backup of shop was restored and works. The test took 80 s.',
      '',
    ])
  })

  it('redraws one line on a terminal', async () => {
    const output = await follow(10, true)
    assert.match(output, /shop: restoring as copy \(50MB of 100MB, about 5 s left\)/)
    assert.equal(output.match(/\n/g)?.length, 2)
  })
})
