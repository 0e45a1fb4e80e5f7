import assert from 'node:assert/strict'
import { cFunction } from '#engine/kernel/ffi.js'
import { returnFreeMemory } from '#engine/kernel/malloc.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'

const malloc = cFunction<[number], number>('uintptr_t malloc(size_t size)')
const memset = cFunction<[number, number, number], number>('uintptr_t memset(uintptr_t block, int byte, size_t size)')
const free = cFunction<[number], void>('void free(uintptr_t block)')

const blockBytes = 64 * 1024
const blockCount = 2_000

describe("the daemon's free memory", () => {
  it('goes back to the kernel again and again, also from between blocks in use', async () => {
    const clock = new ManualClock()
    using _returning = returnFreeMemory(clock)
    for (let round = 0; round < 2; round++) {
      const blocks = Array.from({ length: blockCount }, () => memset(malloc(blockBytes), 1, blockBytes))
      const kept = blocks.filter((_, at) => at % 100 === 99)
      for (const block of blocks) if (!kept.includes(block)) free(block)
      const beforeBytes = process.memoryUsage.rss()
      await clock.advance(20_000)
      const returnedBytes = beforeBytes - process.memoryUsage.rss()
      for (const block of kept) free(block)
      assert.ok(returnedBytes > (blockCount * blockBytes) / 2, `${returnedBytes} bytes went back in round ${round}`)
    }
  })

  it('leaves no timer that would keep the daemon from ending', () => {
    const clock = new ManualClock()
    returnFreeMemory(clock)[Symbol.dispose]()
    assert.equal(clock.pendingTimers, 0)
  })
})
