import { binarySize } from '#base/byte-size.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { keepInFile } from '#model/stacks/file-advice.js'

/** Nothing but time shows that a task has enough memory again. */
const shownMs = 3_600_000
/** A task whose main process was killed ends within this time, and is reported as a failed task. */
const survivedAfterMs = 5_000
const servicesMax = 10

/** One finding for each service with a task that runs on after the kernel has killed some of its processes. */
export function memoryFindings(containers: readonly Pick<Container, 'isUp' | 'record'>[], nowMs: number): Finding[] {
  const byService = new Map<string, Finding>()
  for (const { isUp, record } of containers) {
    const { outOfMemory } = record.state
    if (!isUp || !outOfMemory) continue
    if (nowMs - outOfMemory.firstMs < survivedAfterMs || nowMs - outOfMemory.lastMs >= shownMs) continue
    const { [TaskLabel.serviceId]: id, [TaskLabel.serviceName]: name } = record.config.Labels ?? {}
    if (!id || name === undefined) continue
    const { Memory: limit = 0, OomKillDisable: isKillDisabled } = record.hostConfig
    const what = isKillDisabled ? `A task of ${name} had to wait` : `A process in a task of ${name} was killed`
    const cause =
      limit > 0 ? `The task has a limit of ${binarySize(limit)}.` : 'The task has no limit, so the host ran out.'
    byService.set(id, {
      Check: problemCodes['task-out-of-memory'].check,
      Level: 'problem',
      Code: 'task-out-of-memory',
      Subject: { Kind: 'service', ID: id, Name: name },
      Message: `${what} for lack of memory at ${describeTime(outOfMemory.lastMs)}. ${cause}`,
      Remedy:
        limit > 0
          ? `Raise the limit with "skep service update --limit-memory SIZE ${name}".${keepInFile(record.config.Labels, 'deploy.resources.limits.memory')}`
          : 'See what uses the memory with "skep service stats", and give those services limits and reservations.',
    })
  }
  return [...byService.values()].slice(0, servicesMax)
}
