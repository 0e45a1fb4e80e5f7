import { existsSync, rmSync, writeFileSync } from 'node:fs'
import type { Container } from './container.js'
import type { EngineContext } from './context.js'

/** How often to retry a record that could not be saved. */
const retryMs = 2_000

/**
 * Persists a container's record after an irreversible change, retrying while the disk refuses. The failure is logged.
 * If the daemon restarts before that, it finds the exit code and the request to stop in the exec root, so an engine that
 * closes does not retry. Returns whether the record is on disk.
 */
export async function saveWithRetry(context: EngineContext, container: Container): Promise<boolean> {
  const { store, log, clock, exitWatch, ending } = context
  try {
    await store.save(container)
    return true
  } catch (err) {
    if (!container.lateSave)
      log.error('cannot save the record of a container: retrying', { container: container.id, err })
    if (container.record.state.stoppedByHand) mark(context, container.id)
    container.lateSave?.cancel()
    container.lateSave = undefined
    if (ending.aborted) return false
    container.lateSave = clock.setTimer(retryMs, () => {
      void container
        .exclusive(async () => {
          if (!(await saveWithRetry(context, container))) return
          container.lateSave = undefined
          log.info('saved the record of a container after a retry', { container: container.id })
          dropStoppedMark(context, container.id)
          if (!container.isUp && !container.record.state.starting) exitWatch.forget(container.id)
        })
        .catch((thrown: unknown) =>
          log.error('cannot save the record of a container', { container: container.id, err: thrown }),
        )
    })
    return false
  }
}

/** The engine closes: tries the pending records a last time. */
export async function flushPendingSave({ store }: Pick<EngineContext, 'store'>, container: Container): Promise<void> {
  if (!container.lateSave) return
  container.lateSave.cancel()
  container.lateSave = undefined
  await store.save(container).catch(() => undefined)
}

/** Cancels a pending save, for a container whose record will be removed. */
export function cancelPendingSave(context: Pick<EngineContext, 'paths'>, container: Container): void {
  container.lateSave?.cancel()
  container.lateSave = undefined
  dropStoppedMark(context, container.id)
}

/**
 * Restores from the exec root that a user stopped the container, if that could not be saved in its record. `dropStoppedMark`
 * removes the mark.
 */
export function readStoppedMark({ paths }: Pick<EngineContext, 'paths'>, { id, record }: Container): void {
  if (existsSync(paths.stoppedMark(id))) record.state.stoppedByHand = true
}

/** The record now has this information. */
export function dropStoppedMark({ paths }: Pick<EngineContext, 'paths'>, id: string): void {
  rmSync(paths.stoppedMark(id), { force: true })
}

function mark({ paths, log }: EngineContext, id: string): void {
  try {
    writeFileSync(paths.stoppedMark(id), '')
  } catch (err) {
    log.warn('cannot store that a container was stopped: its restart policy may start it again with the daemon', {
      container: id,
      err,
    })
  }
}
