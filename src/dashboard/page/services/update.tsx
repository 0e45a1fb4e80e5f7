import type { ComponentChildren, VNode } from 'preact'
import { describeCanaryFigures } from '#model/services/canary-text.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { describeFailure } from '#model/monitoring/failure-text.js'
import { failureOfUpdateJson } from '#model/engine-api/failures.js'
import { outputOf } from '#model/monitoring/failure.js'
import type { SpecChange } from '../../server/spec-changes.js'
import { ErrorNote, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { isViewer } from '../live/rights.js'
import type { ServiceProps } from './task-rows.js'
import { countProgress, updateHealth } from './update-progress.js'

/** An update that is under way or paused. `children` are its buttons. */
export function OpenUpdate({ service, tasks, children }: ServiceProps & { children: ComponentChildren }): VNode {
  const { tone = 'busy', label = 'Updating' } = updateHealth(service) ?? {}
  const { updated, starting, old } = countProgress({ service, tasks })
  const total = updated + starting + old
  const message = (tone === 'bad' && service.UpdateStatus?.Message) || ''
  const failure = message === '' ? undefined : failureOfUpdateJson(service)
  const detail = describeCanaryFigures(service) || (failure ? describeFailure(failure, 'A new task') : message)
  const output = outputOf(failure)
  return (
    <section class="card service-update" aria-label="Update" data-tone={tone}>
      <div class="padded">
        <div class="section-header">
          <h2 class="row" aria-live="polite">
            <span class="dot" />
            {label}
          </h2>
          <div class="row">{children}</div>
        </div>
        <div
          class="service-progress"
          role="progressbar"
          aria-label="Replaced tasks"
          aria-valuenow={updated}
          aria-valuemax={total}
        >
          <div data-tone="good" style={{ flexGrow: updated }} />
          <div data-tone="busy" style={{ flexGrow: starting }} />
          <div style={{ flexGrow: old }} />
        </div>
        <p class="muted">
          {updated.toLocaleString('en')} of {formatCount(total, 'task')} replaced
          {starting > 0 && ` · ${starting} starting`} · started <Time at={service.UpdateStatus?.StartedAt} />
        </p>
        {detail && <p>{detail}</p>}
        {output && <p class="muted">Output: {output}</p>}
      </div>
      <Changes service={service} />
    </section>
  )
}

/** An update that has ended. `children` are its buttons. */
export function LastUpdate({
  service,
  children,
}: {
  service: SwarmService
  children: ComponentChildren
}): VNode | null {
  const health = updateHealth(service)
  if (!service.PreviousSpec && service.UpdateStatus?.State !== 'rollback_completed') return null
  const aside = (
    <>
      {health && <Badge {...health} />}
      <Time at={service.UpdateStatus?.CompletedAt} />
      {children}
    </>
  )
  return (
    <Section title="Last update" aside={aside}>
      <Changes service={service} />
    </Section>
  )
}

const columns: readonly Column<SpecChange>[] = [
  { title: 'Changed', render: ({ field }) => field },
  {
    title: 'Before',
    render: ({ before }) =>
      before === undefined ? (
        '–'
      ) : (
        <code class="service-value" data-tone="bad">
          {before}
        </code>
      ),
  },
  {
    title: 'After',
    render: ({ after }) =>
      after === undefined ? (
        '–'
      ) : (
        <code class="service-value" data-tone="good">
          {after}
        </code>
      ),
  },
]

function Changes({ service }: { service: SwarmService }): VNode {
  const { value, error } = useCall('service.changes', service.ID ?? '', { version: service.Version?.Index })
  if (!value) return <ErrorNote error={error} />
  if (value.length > 0) return <Table label="Changes" columns={columns} rows={value} keyOf={({ field }) => field} />
  const unchanged = isViewer.value ? 'It changed no setting that viewers can see.' : 'It changed no setting.'
  const text = service.PreviousSpec ? unchanged : 'The version that was rolled back is not kept.'
  return <p class="card padded muted">{text}</p>
}
