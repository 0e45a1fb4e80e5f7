import { alignedDelayMs } from '#base/clock.js'
import { isAlive, sendSignal } from '../../kernel/process.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { handleExit } from './exit.js'
import { signalNumber } from '../signals.js'

/** How often supervisors are checked, in milliseconds. */
const checkPeriodMs = 5_000
/** The most containers that are checked without a break, which takes some milliseconds. */
const checkedAtOnce = 100
/** The shell's exit code for a process that SIGKILL ended. */
const exitCodeKilled = 137

/**
 * Checks running containers every few seconds: handles missed exits, and ends containers whose supervisor was killed,
 * because their exit would not be recorded. Returns a function that stops it.
 */
export function superviseContainers(context: EngineContext): () => void {
  let stopped = false
  let timer = context.clock.setTimer(alignedDelayMs(context.clock, checkPeriodMs), checkSupervisors)
  let due: Container[] = []
  function checkSupervisors(): void {
    if (due.length === 0) due = context.store.all().filter(({ isUp }) => isUp)
    for (const container of due.splice(0, checkedAtOnce)) {
      try {
        if (container.isUp) supervise(context, container)
      } catch (err) {
        context.log.error('cannot check a container: retrying', { container: container.id, err })
      }
    }
    const delayMs = due.length > 0 ? 0 : alignedDelayMs(context.clock, checkPeriodMs)
    if (!stopped) timer = context.clock.setTimer(delayMs, checkSupervisors)
  }
  return () => {
    stopped = true
    timer.cancel()
  }
}

function supervise(context: EngineContext, container: Container): void {
  const { process, conmon } = container.record.state
  if (!conmon || isAlive(conmon)) return
  const exitCode = context.exitWatch.read(container.id)
  if (exitCode === undefined) {
    context.log.error('the supervisor of a container was killed: ending the container', { container: container.id })
    if (process) sendSignal(process, signalNumber('KILL'))
  }
  handleExit(context, container, exitCode ?? exitCodeKilled)
}
