import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { saveWithRetry } from '../late-record.js'

/**
 * Reports that a running container is out of memory: the kernel killed a process, or with `--oom-kill-disable` it
 * stopped them. The supervisor's mark is removed when the record has this information. Further events until then count
 * as the same.
 */
export async function handleOutOfMemory(context: EngineContext, container: Container): Promise<void> {
  if (!noteOutOfMemory(context, container)) return
  if (await saveWithRetry(context, container)) context.exitWatch.forgetOutOfMemory(container.id)
  container.isOomReported = false
}

/** Handles the supervisor's mark for a lack of memory. Returns false if there is none, or if it was already handled. */
export function noteOutOfMemory(context: EngineContext, container: Container): boolean {
  if (container.isOomReported || !ranOutOfMemory(context, container)) return false
  container.isOomReported = true
  const { state } = container.record
  const lastMs = context.clock.nowMs()
  state.oomKilled = true
  state.outOfMemory = { firstMs: state.outOfMemory?.firstMs ?? lastMs, lastMs }
  context.events.publish('container', 'oom', container.id, container.eventAttributes())
  return true
}

/** The supervisor created its mark, to which the bundle leads. */
export function ranOutOfMemory({ paths }: Pick<EngineContext, 'paths'>, { id }: Container): boolean {
  return existsSync(join(paths.bundle(id), 'oom'))
}
