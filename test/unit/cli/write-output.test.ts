import { strict as assert } from 'node:assert'
import { Writable } from 'node:stream'
import { writeOutput } from '#cli/streams/write-all.js'
import type { Output } from '#client/streams.js'
import { eventually } from '../../support/eventually.js'

const outputOf = (stream: Output['stream'], text: string): Output => ({ stream, data: Buffer.from(text) })

describe('writing the output of a container', () => {
  it('joins lines, keeps the order of both streams, and holds nothing back at a pause or a failure', async () => {
    const writes: string[] = []
    const recorder = (name: string): Writable =>
      new Writable({ write: (chunk: Buffer, _encoding, done) => done(void writes.push(`${name}:${chunk.toString()}`)) })
    async function* output(): AsyncGenerator<Output> {
      yield* [outputOf('stdout', 'a'), outputOf('stdout', 'b'), outputOf('stderr', 'c'), outputOf('stdout', 'd')]
      await eventually('the last line is written', () => writes.length === 3)
      yield outputOf('stdout', 'e')
      throw new Error('cut')
    }
    await assert.rejects(writeOutput({ stdout: recorder('out'), stderr: recorder('err') }, output()), /cut/)
    assert.deepEqual(writes, ['out:ab', 'err:c', 'out:d', 'out:e'])
  })

  it('reads no faster than a slow reader', async () => {
    let [readBytes, writtenBytes, mostAheadBytes] = [0, 0, 0]
    const stdout = new Writable({
      write: (chunk: Buffer, _encoding, done) => setImmediate(() => done(void (writtenBytes += chunk.length))),
    })
    async function* output(): AsyncGenerator<Output> {
      for (; readBytes < 2_000_000; readBytes += 1_000) {
        mostAheadBytes = Math.max(mostAheadBytes, readBytes - writtenBytes)
        yield outputOf('stdout', 'x'.repeat(1_000))
      }
    }
    await writeOutput({ stdout, stderr: stdout }, output())
    assert.ok(mostAheadBytes < 200_000, String(mostAheadBytes))
  })
})
