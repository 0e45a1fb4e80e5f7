import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { failureOfTaskJson } from '#model/monitoring/failure-of-json.js'
import { describeFailure } from '#model/monitoring/failure-text.js'
import type { Context } from '../../context.js'
import { isDone, isJob, isWaiting, latestFailure } from '../../progress/task-states.js'

/** A task of a crash loop that has run for this long counts as working, as it does for a verdict. */
const recoveredAfterMs = 60_000

export interface Troubles {
  /** Sentences about services that do not work. */
  failures: string[]
  /** Sentences about services that work in part. */
  warnings: string[]
}

/** Finds what is wrong with the services at this moment. They must have been listed with their `ServiceStatus`. */
export async function findTroubles({ api, clock }: Context, services: readonly SwarmService[]): Promise<Troubles> {
  const troubles: Troubles = { failures: [], warnings: [] }
  const lacking = services.filter((service) => {
    const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = service.ServiceStatus ?? {}
    return running < desired && !isJob(service) && !service.Skep?.Schedule
  })
  const tasks = lacking.length === 0 ? [] : await api.tasks.list({ service: lacking.map(({ ID = '' }) => ID) })
  for (const service of lacking) {
    const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID)
    const working = listNewest(own).filter((task) => isDone(service, task)).length
    const { Name: name = '' } = service.Spec ?? {}
    const desired = service.ServiceStatus?.DesiredTasks ?? 0
    if (working === 0) troubles.failures.push(`${name} is down.${describeCause(own)}`)
    else if (working < desired)
      troubles.warnings.push(`${name} runs ${working} of ${desired} tasks.${describeCause(own)}`)
  }
  // The tasks of a crash loop run for a moment, again and again.
  const { Problems: problems, Restarts: restarts } = await api.system.problems()
  for (const { Code: code, Subject: subject, EndedAt: endedAt, Message: message } of problems) {
    const isOwn = services.some(({ ID }) => ID === subject.ID) && !lacking.some(({ ID }) => ID === subject.ID)
    if (code !== 'service-restarting' || endedAt !== undefined || !isOwn) continue
    const lastAt = restarts.find(({ ServiceID }) => ServiceID === subject.ID)?.LastAt ?? ''
    const changedAt = services.find(({ ID }) => ID === subject.ID)?.UpdateStatus?.StartedAt ?? ''
    // The problem may outlast the version that has crashed by a moment.
    if (Date.parse(lastAt) < Date.parse(changedAt)) continue
    troubles[clock.nowMs() - Date.parse(lastAt) < recoveredAfterMs ? 'failures' : 'warnings'].push(message)
  }
  return troubles
}

/** The newest task of each slot, or of each node for a global service. */
function listNewest(tasks: readonly SwarmTask[]): SwarmTask[] {
  const byAge = tasks.toSorted((a, b) => Date.parse(a.CreatedAt ?? '') - Date.parse(b.CreatedAt ?? ''))
  return [...new Map(byAge.map((task) => [task.Slot || task.NodeID, task])).values()]
}

function describeCause(tasks: readonly SwarmTask[]): string {
  const task = tasks.find(isWaiting) ?? latestFailure(tasks)
  const failure = task && failureOfTaskJson(task)
  return failure ? ` ${describeFailure(failure, 'A task')}` : ''
}
