import { delay } from '#base/clock.js'
import { startThawGuard } from '../../kernel/thaw-guard.js'
import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { execPid } from '../io/exec.js'
import { cgroupPath } from './set-up.js'

/** An exec that hangs in its start must not keep a backup from being made. */
const execStartTimeoutMs = 5_000
const execPollMs = 5

/** Runs `work` while a running container is frozen. A paused one stays paused. */
export function whileFrozen<T>(context: EngineContext, container: Container, work: () => Promise<T>): Promise<T> {
  return container.exclusive(() => whileAllFrozen(context, [container], work))
}

/**
 * Runs `work` while the running ones of these containers are frozen. The caller has locked them. Their state stays
 * `running`, so that neither clients nor the swarm react.
 */
export async function whileAllFrozen<T>(
  context: EngineContext,
  containers: readonly Container[],
  work: () => Promise<T>,
): Promise<T> {
  const { cgroups, clock } = context
  const running = containers.filter(({ status }) => status === ContainerStatus.running)
  if (running.length === 0) return work()
  using guard = await startThawGuard(running.map((one) => cgroups.thawSwitch(cgroupPath(context, one))))
  // In the daemon's cgroup, "systemctl kill" and systemd-oomd would kill the guard too.
  await context.onProcess(guard.pid)
  const setFrozen = async (isFrozen: boolean): Promise<void> => {
    // All changes have to end first, or a late freeze could follow the thaw.
    const results = await Promise.allSettled(
      running.map((one) => cgroups.setFrozen(cgroupPath(context, one), isFrozen)),
    )
    for (const [at, result] of results.entries())
      if (result.status === 'rejected' && running[at]?.isUp) throw result.reason
  }
  let announceThaw = (): void => undefined
  const thawed = new Promise<void>((resolve) => (announceThaw = resolve))
  const startMs = clock.monotonicMs()
  for (const container of running) {
    container.freezes++
    container.thawed = thawed
  }
  try {
    await waitForStartingExecs(context, running)
    await setFrozen(true)
    return await work()
  } finally {
    await setFrozen(false).finally(() => {
      for (const container of running) {
        container.frozenMs += clock.monotonicMs() - startMs
        container.thawed = undefined
      }
      announceThaw()
    })
  }
}

/** The runtime refuses a frozen container. New execs wait for the thaw, but some may be past that point. */
async function waitForStartingExecs(context: EngineContext, containers: readonly Container[]): Promise<void> {
  const { clock } = context
  const deadlineMs = clock.monotonicMs() + execStartTimeoutMs
  for (const session of containers.flatMap(({ execs }) => [...execs.values()]))
    while (session.status === 'running' && execPid(context, session) === 0 && clock.monotonicMs() < deadlineMs)
      await delay(clock, execPollMs)
}

/** Thaws a running container that the last daemon may have left frozen. */
export async function thawAdopted(context: EngineContext, container: Container): Promise<void> {
  if (container.status !== ContainerStatus.running || context.cgroups.mode.isForbidden) return
  await context.cgroups
    .setFrozen(cgroupPath(context, container), false)
    .catch((err: unknown) => context.log.debug('cannot thaw a container', { container: container.id, err }))
}
