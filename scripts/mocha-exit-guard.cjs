// Ends a mocha process that does not end after its last test, with a message, because it would delay everything that
// follows. `npx mocha` loads it through .mocharc.json, and the workers of test/runner call it.
const { createHook } = require('node:async_hooks')
const { writeSync } = require('node:fs')

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Socket } from 'node:net' */
/**
 * A socket, server or child process, as the undocumented `process._getActiveHandles` lists them.
 * @typedef {Partial<Socket> & Partial<Pick<ChildProcess, 'pid' | 'spawnargs'>> & { _handle?: { fd: number } }} Handle
 */

/** How long a process may take to end after its last test. */
const endMsDefault = 60_000
/** How long the process is watched, to report what it still does. */
const watchedMs = 3_000
const stacksMax = 5

/** Call this after the last test. If the process does not end in time, says why and exits with 1. */
function endInTime({ endMs = endMsDefault } = {}) {
  // This timer itself must not keep the process running.
  setTimeout(() => {
    const kept = counted(process.getActiveResourcesInfo())
    /** @type {() => Handle[]} */
    const listHandles = Reflect.get(process, '_getActiveHandles')
    const handles = listHandles().map(describe).filter(Boolean)
    const begun = watchBeginnings()
    setTimeout(() => {
      begun.hook.disable()
      const line = `its process did not end within ${endMs / 1000} s of its last test; it is kept by ${kept || 'nothing that Node.js knows'}`
      const stacks = [...begun.stacks].sort(([, a], [, b]) => b - a).slice(0, stacksMax)
      const more = [
        ...handles.map((handle) => `  ${handle}`),
        ...stacks.map(([stack, times]) => `  begun ${times} times within ${watchedMs / 1000} s: ${stack}`),
      ]
      writeSync(2, `\n${[`mocha: ${line}`, ...more].join('\n')}\n`)
      end()
    }, watchedMs)
  }, endMs).unref()
}

/** Ends the process as failed, whatever mocha makes of it. */
function end() {
  // Mocha sets the exit code to the number of failed tests at the end.
  process.once('exit', () => (process.exitCode = 1))
  process.exit(1)
}

/** Records where timers, requests and the like start from now on, because a loop starts new ones all the time. */
function watchBeginnings() {
  /** @type {Map<string, number>} */
  const stacks = new Map()
  const limit = 30
  const hook = createHook({
    init(_id, type) {
      if (type === 'PROMISE' || type === 'TickObject' || type === 'Microtask') return
      const before = Error.stackTraceLimit
      Error.stackTraceLimit = limit
      const all = String(new Error().stack)
        .split('\n')
        .slice(2)
        .filter((line) => !/node:|mocha-exit-guard\.cjs/.test(line))
      Error.stackTraceLimit = before
      const own = all.filter((line) => !line.includes('node_modules'))
      const calls = own.some((line) => line.includes('/')) ? own : all
      const key = [type, ...calls.map((line) => `    ${line.trim()}`)].join('\n')
      if (calls.length > 0) stacks.set(key, (stacks.get(key) ?? 0) + 1)
    },
  })
  hook.enable()
  return { hook, stacks }
}

/** @param {Handle} handle */
function describe(handle) {
  const kind = handle.constructor?.name ?? 'handle'
  if (handle === process.stdin || handle === process.stdout || handle === process.stderr) return ''
  if (handle.spawnargs) return `${kind}: process ${handle.pid}, ${handle.spawnargs.join(' ').slice(0, 200)}`
  if (kind.endsWith('Server')) return `${kind}: ${JSON.stringify(handle.address?.() ?? '')}`
  if (handle.remoteAddress)
    return `${kind}: ${handle.localAddress}:${handle.localPort} to ${handle.remoteAddress}:${handle.remotePort}`
  const fd = handle._handle?.fd ?? -1
  return `${kind}${fd >= 0 ? `: descriptor ${fd}, ${linkOf(fd)}` : ''}`
}

/** @param {number} fd */
function linkOf(fd) {
  try {
    return require('node:fs').readlinkSync(`/proc/self/fd/${fd}`)
  } catch {
    return 'closed'
  }
}

/**
 * `2 FSEventWrap, 1 Timeout`; the streams of the process itself are left out.
 * @param {readonly string[]} names
 */
function counted(names) {
  const counts = new Map()
  for (const name of names)
    if (name !== 'TTYWrap' && name !== 'Immediate') counts.set(name, (counts.get(name) ?? 0) + 1)
  return [...counts].map(([name, count]) => `${count} ${name}`).join(', ')
}

module.exports = { endInTime, mochaGlobalTeardown: () => endInTime() }
