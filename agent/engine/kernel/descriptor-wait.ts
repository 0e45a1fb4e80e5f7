// Waits for descriptors that Node.js cannot watch, such as unix sockets that keep message boundaries. One call of poll(2)
// waits for all of them, so they occupy one thread of Node's pool together, and none while nobody waits.
import { writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { cFunction, cFunctionAsync, syscall } from './ffi.js'

const pollDeclaration = 'int poll(void *fds, unsigned long count, int timeout)'
const pollInPool = cFunctionAsync<[Uint8Array, number, number], number>(pollDeclaration)
const poll = cFunction<[Uint8Array, number, number], number>(pollDeclaration)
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
/** The longest delay of a packet while the pool has no free thread. */
const checkPeriodMs = 250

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
let checkTimer: NodeJS.Timeout | undefined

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
  checkTimer = setTimeout(checkWithoutPool, checkPeriodMs)
  while (waits.size > 0) {
    isPolling = true
    const ready = await pollOnce([interruption, ...waits])
    isPolling = false
    // Reading resets it. It fails if nobody has interrupted.
    read(fd, new Uint8Array(8), 8)
    notify(ready)
  }
  clearTimeout(checkTimer)
  isServing = false
}

/** A slow disk or name server can occupy all threads of the pool, so that the call of `serveWaits` does not even begin. */
function checkWithoutPool(): void {
  const polled = [...waits]
  const list = encode(polled)
  const ready = poll(list, polled.length, 0) > 0 ? listReady(polled, list) : []
  // More usually follows a packet.
  checkTimer = setTimeout(checkWithoutPool, ready.length > 0 ? 0 : checkPeriodMs)
  if (ready.length > 0) interrupt()
  notify(ready)
}

function notify(ready: readonly Wait[]): void {
  for (const wait of ready) if (waits.delete(wait)) wait.onReady()
}

async function pollOnce(polled: readonly Wait[]): Promise<readonly Wait[]> {
  const list = encode(polled)
  // It fails after a signal, without memory, or while koffi has too many calls waiting. Everybody then tries again.
  if ((await pollInPool(list, polled.length, noTimeout).catch(() => -1)) < 0) return sleep(retryDelayMs, polled)
  return listReady(polled, list)
}

function encode(polled: readonly Wait[]): Buffer {
  const list = Buffer.alloc(polled.length * pollfdBytes)
  for (const [index, { fd, event }] of polled.entries()) {
    list.writeInt32LE(fd, index * pollfdBytes)
    list.writeInt16LE(events[event], index * pollfdBytes + 4)
  }
  return list
}

const listReady = (polled: readonly Wait[], list: Buffer): Wait[] =>
  polled.filter((_, index) => list.readInt16LE(index * pollfdBytes + 6) !== 0)
