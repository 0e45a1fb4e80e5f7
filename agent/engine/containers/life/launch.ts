import { unavailable } from '#base/errors.js'
import { RuntimeError, toStatusError } from '../../runtime/runtime-error.js'
import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { saveWithRetry } from '../late-record.js'
import type { AdmittedContainer } from './admission.js'
import { startHealthChecks } from './health.js'
import { runtimeOf } from './installed-programs.js'
import { removeContainer } from './remove.js'
import { removeStaged } from './staged-mounts.js'
import { shouldRestart } from './restart-policy.js'
import { setUpSteps, tearDown, type StartDraft } from './set-up.js'
import { findVolumeHold } from './volume-writers.js'

/**
 * Sets up and starts a container that the caller has locked. After a failure, a `restarting` container keeps that state
 * if its policy allows another attempt, or if its record cannot be saved: the caller retries.
 */
export async function launch(context: EngineContext, container: AdmittedContainer): Promise<void> {
  for (let hold; (hold = findVolumeHold(context, container));) await hold
  // Its volumes may have had their last copy.
  if (context.isHostStopping) throw unavailable(`cannot start container ${container.name}: the host shuts down`)
  const { state } = container.record
  container.restartTimer?.cancel()
  container.restartTimer = undefined
  context.migrationWarmer.expectMove()
  container.isTakenDown = false
  state.starting = true
  const isFirst = state.firstStartedMs === undefined
  // The exact time below is stored only after the start, which a crash may prevent.
  if (isFirst) state.firstStartedMs = context.clock.nowMs()
  delete state.process
  delete state.conmon
  delete state.stoppedWithHost
  // Save the record while everything is created: after a crash, the names in it lead to what is left.
  const written = context.store.save(container)
  written.catch(() => undefined)
  const draft: StartDraft = { rootfs: '', mounts: [], network: 'own', parts: [], writtenFiles: [] }
  try {
    await context.logs.announce(container)
    for (const step of setUpSteps) {
      // Save the record first, so that it covers every running process.
      if (step === setUpSteps.at(-1)) await written
      await step.up(context, container, draft)
    }
    await container.hub?.connect(context.paths.bundle(container.id))
    const startedMs = context.clock.nowMs()
    if (isFirst) state.firstStartedMs = startedMs
    await runtimeOf(context, container).start(container.id, draft.spec?.hooks)
    container.move(ContainerStatus.running)
    container.upSinceMs = context.clock.monotonicMs()
    Object.assign(state, { starting: false, startedMs, error: '', exitCode: 0, oomKilled: false })
    delete state.outOfMemory
  } catch (thrown) {
    const unwritten = await written.then(
      () => false,
      () => true,
    )
    await abandon(context, container, thrown, unwritten)
    throw toStatusError(thrown)
  } finally {
    draft.user?.[Symbol.dispose]()
    if (draft.staged) removeStaged(context.paths.stagedMounts(container.id))
  }
  // Before any await, because the container's end may be reported at any moment from here.
  context.events.publish('container', 'start', container.id, container.eventAttributes())
  context.logs.ship(container)
  startHealthChecks(context, container)
  await context.store.save(container)
  // It may have ended before it counted as running, when its end was ignored.
  const exitCode = context.exitWatch.read(container.id)
  if (exitCode !== undefined) context.exitWatch.reportAll()
}

async function abandon(
  context: EngineContext,
  container: Container,
  thrown: unknown,
  unwritten: boolean,
): Promise<void> {
  const { state, hostConfig, restartCount } = container.record
  container.hub?.end()
  container.hub = undefined
  context.logs.withdraw(container)
  const { written } = await tearDown(context, container)
  context.exitWatch.forget(container.id)
  state.starting = false
  delete state.process
  delete state.conmon
  state.exitCode = thrown instanceof RuntimeError ? thrown.exitCode : 128
  state.error = thrown instanceof Error ? thrown.message : String(thrown)
  if (container.status === ContainerStatus.restarting) {
    if (unwritten || shouldRestart(hostConfig.RestartPolicy ?? {}, { ...state, restartCount })) {
      await Promise.all([written, saveWithRetry(context, container)])
      return
    }
    container.move(ContainerStatus.exited)
  }
  await Promise.all([written, context.store.save(container)])
  container.announceExit(true)
  if (hostConfig.AutoRemove) await removeContainer(context, container, { volumes: true })
}
