import type { SwarmService } from '#model/engine-api/extensions.js'
import { isCurrent, isJob, type Health } from '#model/monitoring/health.js'
import { replicasOf } from './service-facts.js'
import { slotOf, type ServiceProps } from './task-rows.js'

const states: Readonly<Record<string, Health>> = {
  updating: { tone: 'busy', label: 'Updating' },
  paused: { tone: 'bad', label: 'The update is paused' },
  completed: { tone: 'good', label: 'completed' },
  rollback_started: { tone: 'busy', label: 'Rolling back' },
  rollback_paused: { tone: 'bad', label: 'The rollback is paused' },
  rollback_completed: { tone: 'idle', label: 'rolled back' },
}

const canaryStates: Readonly<Record<string, Health>> = {
  starting: { tone: 'busy', label: 'The canary is starting' },
  waiting: { tone: 'busy', label: 'The update waits at its canary' },
  failed: { tone: 'bad', label: 'The canary has failed' },
}

/** Whether an update or rollback is under way or paused. */
export function isUpdateOpen(service: SwarmService): boolean {
  // Each run of a job has the status of an update.
  if (isJob(service)) return false
  return service.Skep?.Canary !== undefined || service.UpdateStatus?.State?.endsWith('completed') === false
}

/** Undefined if the last change replaced no task. */
export function updateHealth({ UpdateStatus, Skep }: SwarmService): Health | undefined {
  // For Docker's clients, an update is completed also if it has passed over tasks that fail.
  const verdict = UpdateStatus?.State === 'completed' ? Skep?.Rollouts?.at(-1)?.Outcome : undefined
  if (verdict === 'failed') return { tone: 'bad', label: 'failed' }
  if (verdict === 'running') return states['updating']
  return canaryStates[Skep?.Canary?.State ?? ''] ?? states[UpdateStatus?.State ?? '']
}

/** The numbers of slots by their progress. A slot with an old and a new task counts once. */
export function countProgress({ service, tasks }: ServiceProps): { updated: number; starting: number; old: number } {
  const slots = new Map<unknown, 'updated' | 'starting' | 'old'>()
  for (const task of tasks.filter(isCurrent)) {
    const slot = slotOf(task, service)
    if (task.UpToDate) slots.set(slot, task.Status?.State === 'running' ? 'updated' : 'starting')
    else if (!slots.has(slot)) slots.set(slot, 'old')
  }
  const counts = { updated: 0, starting: 0, old: 0 }
  for (const progress of slots.values()) counts[progress]++
  // A slot whose task has failed has no current task for a while.
  counts.starting += Math.max(0, (replicasOf(service) ?? 0) - slots.size)
  return counts
}
