import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { cFunction } from './ffi.js'

/** Constants of <malloc.h>. */
const M_MMAP_THRESHOLD = -3
const largeBytes = 128 * 1024
/** One round takes about a millisecond. */
const trimPeriodMs = 20_000

const mallopt = cFunction<[number, number], number>('int mallopt(int param, int value)')
const mallocTrim = cFunction<[number], number>('int malloc_trim(size_t pad)')

/**
 * Makes glibc return every large buffer to the kernel when it is freed (mallopt(3)). By default it keeps larger and
 * larger ones, and a daemon that has pulled an image stays large. Free pages between small blocks go back only on request
 * (malloc_trim(3)): now, before lmdb's tables are allocated from them, and periodically. Other C libraries have no such
 * setting, and need none.
 */
export function returnFreeMemory(clock: Clock): Disposable {
  let timer: Timer | undefined
  const trim = (): void => {
    mallocTrim(0)
    timer = clock.setTimer(alignedDelayMs(clock, trimPeriodMs), trim)
  }
  try {
    mallopt(M_MMAP_THRESHOLD, largeBytes)
    trim()
  } catch {
    // musl has neither function.
  }
  return { [Symbol.dispose]: () => timer?.cancel() }
}
