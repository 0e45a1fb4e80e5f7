import type { FileOwner } from '#model/containers/id-mapping.js'
import { cFunction, syscall } from './ffi.js'

const setfsuid = cFunction<[number], number>('int setfsuid(uint32_t uid)')
const setfsgid = cFunction<[number], number>('int setfsgid(uint32_t gid)')
const prctl = syscall<[number, number, number, number, number]>(
  'int prctl(int option, unsigned long a, unsigned long b, unsigned long c, unsigned long d)',
)

/** From `linux/prctl.h` and `linux/securebits.h`. */
const getSecurebits = 27
const setSecurebits = 28
const keepCapabilities = 4

/**
 * Runs `act` so that the files it creates belong to `owner`, with all other rights unchanged. A mount with mapped owners
 * refuses new files of users that it does not have, such as the host's root. Only this thread changes, so `act` must be
 * synchronous. Without an owner, it just runs.
 */
export function creatingFor<T>(owner: FileOwner | undefined, act: () => T): T {
  if (!owner) return act()
  const before = prctl(getSecurebits, 0, 0, 0, 0)
  // Otherwise the kernel takes the rights over other users' files away with the user id.
  prctl(setSecurebits, before | keepCapabilities, 0, 0, 0)
  try {
    setfsgid(owner.gid)
    setfsuid(owner.uid)
    return act()
  } finally {
    setfsuid(0)
    setfsgid(0)
    prctl(setSecurebits, before, 0, 0, 0)
  }
}
