import { conflict, kindOf, messageOf, StatusError } from '#base/errors.js'
import { restartDelay } from '../../runtime/restart-delay.js'
import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { admitForStart } from './admission.js'
import { neededContainers } from './dependencies.js'
import { launch } from './launch.js'
import { announceStart, waitForStart } from './pending-start.js'
import { removeContainer } from './remove.js'
import { takeOverFiles } from './take-over-files.js'

/**
 * Starts a stopped container. Throws `notModified` if it runs, `conflict` if its state does not allow it, `forbidden`
 * if a policy refuses its image, and the runtime's message if its program cannot be run. A failure leaves nothing behind.
 * With `filesFrom`, its first start takes over the files of that container.
 */
export async function startContainer(context: EngineContext, container: Container, filesFrom?: string): Promise<void> {
  for (const id of neededContainers(container.record)) {
    const needed = context.store.byExactId(id)
    if (needed?.isStartPending) await waitForStart(context, needed)
  }
  using _pending = announceStart(container)
  await container.exclusive(async () => {
    assertStartable(container)
    const admitted = await admitForStart(context, container).catch(async (thrown: unknown) => {
      // `docker run --rm` waits until the container is gone. It meets a refusal of the image earlier, at the creation.
      if (kindOf(thrown) === 'conflict' && container.record.hostConfig.AutoRemove)
        await removeContainer(context, container, { volumes: true })
      throw thrown
    })
    if (filesFrom !== undefined) await takeOverFiles(context, container, filesFrom)
    container.record.state.stoppedByHand = false
    container.restartDelayMs = 0
    container.crashes = []
    container.record.restartCount = 0
    try {
      await launch(context, admitted)
    } catch (thrown) {
      // It was waiting for its restart by policy, and continues to.
      if (container.status === ContainerStatus.restarting) scheduleRestart(context, container, 0)
      throw thrown
    }
  })
  restartDependents(context, container)
}

function assertStartable(container: Container): void {
  const { retired } = container.record
  if (retired !== undefined) throw conflict(`cannot start container ${container.name}: ${retired}`)
  switch (container.status) {
    case ContainerStatus.running:
      throw new StatusError('notModified', `container ${container.id} is already running`)
    case ContainerStatus.paused:
      throw conflict('cannot start a paused container, try unpause instead')
    case ContainerStatus.removing:
    case ContainerStatus.dead:
      throw conflict('container is marked for removal and cannot be started')
    case ContainerStatus.created:
    case ContainerStatus.exited:
    case ContainerStatus.restarting:
  }
}

/**
 * Starts it again after a delay that doubles while it keeps failing. When the engine closes or the host shuts down, the
 * next engine does it.
 */
export function scheduleRestart(context: EngineContext, container: Container, ranMs: number): void {
  if (context.ending.aborted || context.isHostStopping) return
  container.restartDelayMs = restartDelay(container.restartDelayMs, ranMs)
  container.restartTimer = context.clock.setTimer(container.restartDelayMs, () => {
    container.restartTimer = undefined
    void restart(context, container)
  })
}

/**
 * Starts a container by its restart policy, unless that was cancelled. Failures are retried for as long as the policy
 * allows. Never rejects.
 */
export async function restart(context: EngineContext, container: Container, isFirst = false): Promise<void> {
  const { record } = container
  const isRestarting = (): boolean =>
    container.status === ContainerStatus.restarting && !context.ending.aborted && !context.isHostStopping
  const errorBefore = record.state.error
  try {
    await container.exclusive(async () => {
      if (!isRestarting()) return
      // A refusal uses up none of the attempts, so that the container comes back when the cause is gone.
      const admitted = await admitForStart(context, container)
      if (!isRestarting()) return
      if (!isFirst) record.restartCount++
      await launch(context, admitted)
    })
  } catch (thrown) {
    const triedAgain = isRestarting()
    // Log each reason once, because it may fail every minute for days.
    if (!triedAgain || record.state.error !== errorBefore) {
      const fields = { container: container.id, name: container.name, triedAgain, reason: messageOf(thrown) }
      context.log.warn('cannot restart a container', fields)
    }
    if (triedAgain) scheduleRestart(context, container, 0)
    return
  }
  restartDependents(context, container)
}

/** Containers that could not start because this one did not run can now start without waiting for their delay. */
function restartDependents(context: EngineContext, started: Container): void {
  if (!started.isUp) return
  for (const container of context.store.all()) {
    if (!container.restartTimer || !neededContainers(container.record).includes(started.id)) continue
    container.restartTimer.cancel()
    container.restartTimer = undefined
    void restart(context, container)
  }
}
