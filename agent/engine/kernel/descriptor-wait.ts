// Waits for descriptors that Node.js cannot watch, such as unix sockets that keep message boundaries. One call of poll(2)
// waits for all of them, so they occupy one thread of Node's pool together, and none while nobody waits.
import { writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { cFunction, cFunctionAsync, syscall } from './ffi.js'

const poll = cFunctionAsync<[Uint8Array, number, number], number>(
  'int poll(void *fds, unsigned long count, int timeout)',
)
const eventfd = syscall<[number, number]>('int eventfd(unsigned int value, int flags)')
const read = cFunction<[number, Uint8Array, number], number>('ssize_t read(int fd, void *data, size_t length)')

/** POLLIN and POLLOUT */
const events = { readable: 1, writable: 4 } as const
/** EFD_NONBLOCK and EFD_CLOEXEC */
const eventfdFlags = 0o4000 | 0o2000000
/** struct pollfd has an int for the descriptor, a short for the wanted events, and a short for those that happened. */
const pollfdBytes = 8
const noTimeout = -1
const retryDelayMs = 10

interface Wait {
  fd: number
  event: keyof typeof events
  onReady: () => void
}

const waits = new Set<Wait>()
/** An eventfd(2) that makes `poll` return. */
let interruptFd: number | undefined
let isServing = false
let isPolling = false

/**
 * Calls `onReady` once, when the descriptor is ready, has failed or has lost its peer. The call may come early, so the
 * descriptor must not block. `onReady` must not throw. Returns a function that cancels the wait, which must be called
 * before the descriptor is closed. A wait keeps the process alive.
 */
export function whenReady(fd: number, event: Wait['event'], onReady: () => void): () => void {
  if (interruptFd === undefined) {
    interruptFd = eventfd(0, eventfdFlags)
    // Node.js waits for the threads of its pool before it exits.
    process.on('exit', interrupt)
  }
  const wait = { fd, event, onReady }
  waits.add(wait)
  if (isServing) interrupt()
  else void serveWaits(interruptFd)
  return () => {
    // A socket stays open for as long as `poll` waits for it.
    if (waits.delete(wait)) interrupt()
  }
}

function interrupt(): void {
  if (isPolling && interruptFd !== undefined) writeSync(interruptFd, new BigUint64Array([1n]))
}

async function serveWaits(fd: number): Promise<void> {
  const interruption: Wait = { fd, event: 'readable', onReady: () => undefined }
  isServing = true
  while (waits.size > 0) {
    isPolling = true
    const ready = await pollOnce([interruption, ...waits])
    isPolling = false
    // Reading resets it. It fails if nobody has interrupted.
    read(fd, new Uint8Array(8), 8)
    for (const wait of ready) if (waits.delete(wait)) wait.onReady()
  }
  isServing = false
}

async function pollOnce(polled: readonly Wait[]): Promise<readonly Wait[]> {
  const list = Buffer.alloc(polled.length * pollfdBytes)
  for (const [index, { fd, event }] of polled.entries()) {
    list.writeInt32LE(fd, index * pollfdBytes)
    list.writeInt16LE(events[event], index * pollfdBytes + 4)
  }
  // It fails after a signal, without memory, or while koffi has too many calls waiting. Everybody then tries again.
  if ((await poll(list, polled.length, noTimeout).catch(() => -1)) < 0) return sleep(retryDelayMs, polled)
  return polled.filter((_, index) => list.readInt16LE(index * pollfdBytes + 6) !== 0)
}
