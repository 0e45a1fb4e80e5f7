import type { VNode } from 'preact'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Health, Tone } from '#model/monitoring/health.js'
import type { ResultOf } from '../live/connection.js'

export function Reason({ tone, text }: { tone: Tone; text: string | undefined }): VNode | null {
  return text ? (
    <p class="task-reason" data-tone={tone}>
      {text}
    </p>
  ) : null
}

/** Why a task is not simply running. `health` is the task's. */
export function explainTask({ Status, Skep }: TaskSummary, { label }: Health): string | undefined {
  if (label === 'node down') return 'Its node is down, so its state is unknown.'
  if (Status?.Err) return Status.Err
  if (Skep?.Away) return `It runs, but ${Skep.Away}.`
  if (Skep?.Traffic?.State === 'off') return `It fails its traffic check: ${Skep.Traffic.Reason ?? ''}.`
  return label === 'stopping' ? 'It is being stopped.' : undefined
}

export function explainContainer(state: string, facts: ResultOf<'container.inspect'>): string | undefined {
  if (facts.FailedCheck !== undefined && state === 'running')
    return `Its health check fails: ${facts.FailedCheck.trim() || 'no output'}`
  if (state === 'running' || state === 'paused') return undefined
  if (facts.OOMKilled) return 'It was killed because it ran out of memory.'
  return facts.Error || (facts.ExitCode ? `It exited with code ${facts.ExitCode}.` : undefined)
}
