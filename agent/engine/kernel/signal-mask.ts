import { cFunction } from './ffi.js'

const setMask = cFunction<[number, Buffer, Buffer | null], number>(
  'int pthread_sigmask(int how, const void *set, void *old)',
)

/** The size of `sigset_t`. */
export const signalSetBytes = 128
/** `SIG_BLOCK` and `SIG_SETMASK` */
const [block, replace] = [0, 2]
const allSignals = Buffer.alloc(signalSetBytes, 0xff)

/**
 * Runs a function that no signal interrupts. Another thread takes the process's signals meanwhile. The function must start
 * no program, which would inherit the mask.
 */
export function withoutSignals<T>(run: () => T): T {
  const before = Buffer.alloc(signalSetBytes)
  setMask(block, allSignals, before)
  try {
    return run()
  } finally {
    setMask(replace, before, null)
  }
}
