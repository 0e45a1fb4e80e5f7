import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { saveWithRetry } from '../late-record.js'
import { forgetUnstartedExecs } from '../io/exec.js'
import { noteRestart } from './crash-loop.js'
import { stopHealthChecks } from './health.js'
import { noteOutOfMemory } from './out-of-memory.js'
import { removeContainer } from './remove.js'
import { shouldRestart, shouldStartAfterBoot } from './restart-policy.js'
import { tearDown } from './set-up.js'
import { scheduleRestart } from './start.js'

/** Records the end of a container, removes what it needed, and restarts or removes it as configured. */
export function handleExit(context: EngineContext, container: Container, exitCode: number): void {
  // The end was reported twice, or before the start is complete, which checks for it itself.
  if (!container.isUp) return
  const { state } = container.record
  const finishedMs = context.clock.nowMs()
  const ranMs = context.clock.monotonicMs() - container.upSinceMs
  stopHealthChecks(container)
  noteOutOfMemory(context, container)
  container.isOomReported = false
  state.exitCode = exitCode
  state.finishedMs = finishedMs
  const policy = container.record.hostConfig.RestartPolicy ?? {}
  const { stoppedByHand } = state
  const { restartCount } = container.record
  const restart = context.isHostStopping
    ? shouldStartAfterBoot(policy, { stoppedByHand })
    : shouldRestart(policy, { exitCode, stoppedByHand, restartCount })
  if (restart) noteRestart(container, { exitCode, isOutOfMemory: state.oomKilled, ranMs })
  container.move(restart ? ContainerStatus.restarting : ContainerStatus.exited)
  endAttachments(container)
  forgetUnstartedExecs(container)
  const attributes = container.eventAttributes({
    exitCode: String(exitCode),
    execDuration: String(Math.floor(ranMs / 1000)),
  })
  context.events.publish('container', 'die', container.id, attributes)
  void container
    .exclusive(() => finish(context, container, restart, ranMs))
    .catch((err: unknown) => {
      context.log.error('cannot clean up after a container', { container: container.id, err })
    })
  container.announceExit(!restart)
}

/** The supervisor closed its socket before it recorded the exit, so connected clients see the end of the stream. */
function endAttachments(container: Container): void {
  const hub = container.hub
  container.hub = undefined
  if (hub && !hub.isConnected) hub.end()
  container.delivered = hub?.waitUntilDelivered() ?? Promise.resolve()
}

async function finish(context: EngineContext, container: Container, restart: boolean, ranMs: number): Promise<void> {
  const { state } = container.record
  if (container.record.hostConfig.AutoRemove && !restart && !container.staysAfterExit) {
    await removeContainer(context, container, { volumes: true })
    return
  }
  const { written } = await tearDown(context, container)
  delete state.process
  delete state.conmon
  const [saved] = await Promise.all([saveWithRetry(context, container), written])
  // Only now: if the daemon ends before this, the next one finds the exit code again.
  if (saved) context.exitWatch.forget(container.id)
  if (container.status === ContainerStatus.restarting) scheduleRestart(context, container, ranMs)
}
