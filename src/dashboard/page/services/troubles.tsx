import { describeFailure } from '#model/monitoring/failure-text.js'
import { failureOfTaskJson } from '#model/engine-api/failures.js'
import { computed } from '@preact/signals'
import type { VNode } from 'preact'
import { nowMs, Time } from '../components/time.js'
import { formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { nodeName, taskName } from '../live/objects.js'
import { healthByService, nodes, withNodeNames } from '../live/state.js'
import { ProblemRow } from '../overview/problems.js'
import { paths } from '../paths.js'
import { hasLog, listTroubles, type ServiceProps, type Trouble } from './task-rows.js'
import { isUpdateOpen } from './update-progress.js'

const troublesShownMax = 3
const linesShown = 8
/** Changes every 10 s, which is often enough to forget a failure. */
const coarseNowMs = computed(() => nowMs.value - (nowMs.value % 10_000))

/** The service's problems, and why its tasks fail or wait, with the last lines that a failed one wrote. */
export function Troubles({ service, tasks }: ServiceProps): VNode | null {
  // An update that is paused or waits has a section of its own.
  const problems = (healthByService.value.get(service.ID ?? '')?.findings ?? []).filter(
    ({ Check }) => !(Check === 'update' && isUpdateOpen(service)),
  )
  const isTold = ({ kind, task }: Trouble): boolean => {
    const wait = kind === 'failed' ? undefined : failureOfTaskJson(task)
    return (
      wait !== undefined &&
      problems.some(({ Failure }) => Failure?.Kind === wait.kind && Failure.Detail === wait.detail)
    )
  }
  const troubles = listTroubles({ service, tasks }, coarseNowMs.value).filter((trouble) => !isTold(trouble))
  if (troubles.length + problems.length === 0) return null
  return (
    <section class="card service-troubles" aria-label="What is wrong">
      {problems.length > 0 && (
        <ul>
          {problems.map((problem) => (
            <ProblemRow key={problem.Message} {...problem} />
          ))}
        </ul>
      )}
      {troubles.slice(0, troublesShownMax).map((trouble) => (
        <TroubleRow key={trouble.reason} {...trouble} name={taskName(trouble.task, service)} />
      ))}
      {troubles.length > troublesShownMax && (
        <p class="service-trouble muted">
          The tasks below have {formatCount(troubles.length - troublesShownMax, 'other reason')}.
        </p>
      )}
    </section>
  )
}

function TroubleRow({ kind, reason, task, slots, name }: Trouble & { name: string }): VNode {
  const node = nodes.value.get(task.NodeID ?? '')
  const wait = kind === 'failed' ? undefined : failureOfTaskJson(task)
  return (
    <div class="service-trouble" data-tone={kind === 'failed' ? 'bad' : 'warning'}>
      <span class="dot" />
      <div>
        <strong>{wait ? describeFailure(wait, 'A task') : reason}</strong>
        <p class="muted">
          <a href={paths.task(task.ID ?? '')}>{name}</a> {kind === 'failed' ? 'failed' : 'started waiting'}{' '}
          <Time at={task.Status?.Timestamp} />
          {node && (
            <>
              {' '}
              on <a href={paths.node(node.ID ?? '')}>{nodeName(node)}</a>
            </>
          )}
          {slots > 1 && `, as did ${formatCount(slots - 1, 'other task')}`}
        </p>
        {kind === 'failed' && hasLog(task) && <LastLines taskId={task.ID ?? ''} />}
      </div>
    </div>
  )
}

function LastLines({ taskId }: { taskId: string }): VNode {
  const { value, error } = useCall('service.lastLines', { taskIds: [taskId], count: linesShown })
  const lines = value?.lines[taskId]
  const note = error ?? value?.warnings[0] ?? (value ? 'The task has no log output.' : 'Reading the log…')
  return (
    <div class="service-lines">
      {lines ? <pre>{lines.join('\n')}</pre> : <p class="muted">{withNodeNames(note)}</p>}
      <a class="muted" href={paths.logs({ task: taskId })}>
        Full log
      </a>
    </div>
  )
}
