import { closeSync, readFileSync, readlinkSync, writeFileSync, readdirSync } from 'node:fs'
import koffi from 'koffi'
import { errnoOf } from '#base/errors.js'
import { cFunction, describeErrno, SystemCallError } from './ffi.js'
import { isInUserNamespace } from './own-users.js'

/**
 * Identifies a process reliably: the kernel reuses numbers, but never with the same start time. `startTicks` is field
 * 22 of /proc/PID/stat (clock ticks since boot), see proc(5).
 */
export interface ProcessIdentity {
  pid: number
  startTicks: number
}

/** System call numbers, the same on every architecture since Linux 5.1. */
const pidfdSendSignal = 424
const pidfdOpen = 434

const pidfdOpenCall = cFunction<[number, number, number], number>(
  'long syscall(long number, int pid, unsigned int flags)',
)
const pidfdSendCall = cFunction<[number, number, number, null, number], number>(
  'long syscall(long number, int pidfd, int sig, void *info, unsigned int flags)',
)

/** The process that has this number now. Undefined if there is none. */
export function identify(pid: number): ProcessIdentity | undefined {
  const stat = readStat(pid)
  return stat && { pid, startTicks: stat.startTicks }
}

/** Whether this very process runs. A zombie does not. */
export function isAlive(process: ProcessIdentity): boolean {
  const stat = readStat(process.pid)
  return stat !== undefined && stat.startTicks === process.startTicks && stat.state !== 'Z' && stat.state !== 'X'
}

/** Whether a signal such as SIGSTOP has stopped this very process. A debugger's stop does not count. */
export function isStopped(process: ProcessIdentity): boolean {
  const stat = readStat(process.pid)
  return stat?.startTicks === process.startTicks && stat.state === 'T'
}

/** Whether every thread of the process waits for an event. True if it is gone. */
export function isIdle({ pid }: ProcessIdentity): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((id) => (readStat(Number(id))?.state ?? 'S') === 'S')
  } catch {
    return true
  }
}

/**
 * Sends a signal to this very process, never to a later one with the same number. False if it is gone. Throws
 * `SystemCallError` for an unknown signal.
 */
export function sendSignal(process: ProcessIdentity, signal: number): boolean {
  const sent = withPidfd(process, (fd) =>
    pidfdSendCall(pidfdSendSignal, fd, signal, null, 0) < 0 ? goneOrThrow('pidfd_send_signal', koffi.errno()) : true,
  )
  return sent ?? false
}

/**
 * Calls `work` with a descriptor of this very process (pidfd_open(2)). Undefined if it is gone. Throws
 * `SystemCallError` if the kernel refuses.
 */
export function withPidfd<T>(process: ProcessIdentity, act: (pidfd: number) => T): T | undefined {
  // The descriptor keeps the process. Check afterwards which one it is.
  const fd = pidfdOpenCall(pidfdOpen, process.pid, 0)
  if (fd < 0) {
    goneOrThrow('pidfd_open', koffi.errno())
    return undefined
  }
  try {
    return isAlive(process) ? act(fd) : undefined
  } finally {
    closeSync(fd)
  }
}

/**
 * The processes that this very process has started and that still run. Kernels without /proc/PID/task/PID/children show
 * none.
 */
export function childrenOf(process: ProcessIdentity): ProcessIdentity[] {
  const { pid } = process
  try {
    const numbers = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
    const children = numbers.flatMap((number) => identify(Number(number)) ?? [])
    // Otherwise they may belong to a later process with the same number.
    return isAlive(process) ? children : []
  } catch {
    return []
  }
}

/** How long the main threads of a process and its descendants have been ready to run without a CPU, by /proc/PID/schedstat. */
export function readCpuWaitMs(process: ProcessIdentity): number {
  let waitMs = 0
  // A set also visits what is added meanwhile.
  const tree = new Set([process])
  for (const one of tree) {
    try {
      waitMs += Number(readFileSync(`/proc/${one.pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6 || 0
    } catch {
      // It has ended, or the kernel keeps no such figures.
    }
    if (tree.size < watchedProcessesMax) for (const child of childrenOf(one)) tree.add(child)
  }
  return waitMs
}

const watchedProcessesMax = 64
const ownOomScoreAdj = '/proc/self/oom_score_adj'

/** The lowest value that a process may get: in a user namespace, its root may only raise it. */
export function lowestOomScoreAdj(): number {
  return isInUserNamespace() ? Number(readFileSync(ownOomScoreAdj, 'utf8')) : -1000
}

/**
 * Sets which processes the kernel ends first when memory is short (oom_score_adj of proc(5), -1000 to 1000), for those
 * that `work` starts before it returns, because they inherit it from us. Throws if this process may not lower its own
 * value that far.
 */
export function withOomScoreAdj<T>(wanted: number, work: () => T): T {
  const own = readFileSync(ownOomScoreAdj, 'utf8').trim()
  const score = Math.max(wanted, lowestOomScoreAdj())
  if (own === String(score)) return work()
  writeFileSync(ownOomScoreAdj, String(score))
  try {
    return work()
  } finally {
    writeFileSync(ownOomScoreAdj, own)
  }
}

/** Sets the same for this very process and its future children. Does nothing if it is gone. */
export function setOomScoreAdj(process: ProcessIdentity, score: number): void {
  withPidfd(process, () => {
    try {
      writeFileSync(`/proc/${process.pid}/oom_score_adj`, String(Math.max(score, lowestOomScoreAdj())))
    } catch (thrown) {
      // The process has just ended.
      if (errnoOf(thrown) !== 'ENOENT' && errnoOf(thrown) !== 'ESRCH') throw thrown
    }
  })
}

function goneOrThrow(call: string, errno: number): false {
  if (describeErrno(errno).code === 'ESRCH') return false
  throw new SystemCallError(call, errno)
}

function readStat(pid: number): { state: string; startTicks: number } | undefined {
  let text: string
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'utf8')
  } catch (thrown) {
    const code = errnoOf(thrown)
    if (code === 'ENOENT' || code === 'ESRCH') return undefined
    throw thrown
  }
  // The command's name in parentheses may contain anything, so count fields from its end.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return { state: fields[0] ?? '', startTicks: Number(fields[19]) }
}

/** The processes in the same PID namespace, if that is not ours. Otherwise only this one. */
export function processesBeside(pid: number): number[] {
  const namespaceOf = (one: number | 'self'): string => {
    try {
      return readlinkSync(`/proc/${one}/ns/pid`)
    } catch {
      // It has ended, or belongs to somebody else.
      return ''
    }
  }
  const namespace = namespaceOf(pid)
  if (namespace === '') return []
  if (namespace === namespaceOf('self')) return [pid]
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((one) => namespaceOf(one) === namespace)
}

/** A system call number, the same on every architecture, since Linux 5.6. */
const pidfdGetfd = 438
const pidfdGetfdCall = cFunction<[number, number, number, number], number>(
  'long syscall(long number, int pidfd, int fd, unsigned int flags)',
)

/**
 * Copies a descriptor of the process behind `pidfd` (see `withPidfd`), so that both have the same socket or file open.
 * The caller closes it. Undefined if the kernel cannot do that or does not allow it (see ptrace(2)).
 */
export function copyDescriptor(pidfd: number, descriptor: number): number | undefined {
  const own = pidfdGetfdCall(pidfdGetfd, pidfd, descriptor, 0)
  return own < 0 ? undefined : own
}

/**
 * A number that grows while a process does anything: how often its threads were taken off a CPU, and the
 * hundredths of a second that they ran. It stands still while one waits in the kernel and the others for it. Undefined
 * once the process is gone.
 */
export function activityOf(pid: number): number | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The command's name, in parentheses, may hold anything: fields are counted from its end, as in proc(5).
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    let sum = Number(fields[11]) + Number(fields[12])
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const status = readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8')
      for (const [, count] of status.matchAll(/ctxt_switches:\s*(\d+)/g)) sum += Number(count)
    }
    return sum
  } catch {
    return undefined
  }
}
