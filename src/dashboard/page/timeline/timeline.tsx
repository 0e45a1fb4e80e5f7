import './timeline.css'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { formatLocalTime } from '#base/local-time.js'
import type { TimelineEntry } from '../../server/timeline-entry.js'
import { FilterField, filterRows } from '../components/filter.js'
import { Empty, ErrorNote, PageHeader, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { formatCount } from '../format.js'
import { followStream } from '../live/follow-stream.js'
import { findService, nodes } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'

export const timelinePage: Page = {
  path: paths.timeline,
  navigation: 'Timeline',
  needsSwarm: true,
  component: Timeline,
}

const rowsAtFirst = 100
/** More than the swarm's whole history. */
const rowsMax = 40_000
const categories: Readonly<Record<TimelineEntry['category'], string>> = {
  problem: 'Problems',
  deployment: 'Deployments',
  decision: 'Decisions',
  node: 'Nodes',
  volume: 'Volumes',
  certificate: 'Certificates',
}
const dayFormat = new Intl.DateTimeFormat('en', { dateStyle: 'full' })
const timeFormat = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' })

type Row = TimelineEntry & { key: number }

function Timeline({ query }: PageProps): VNode {
  const { rows, error } = useRows()
  const [category, setCategory] = useState('')
  const [shown, setShown] = useState(rowsAtFirst)
  const chosen = (rows ?? []).filter((row) => category === '' || row.category === category)
  const found = filterRows(
    chosen,
    query,
    (row) => `${row.subject.kind} ${nameOf(row)} ${row.label} ${row.text} ${row.by}`,
  )
  const days = groupBy(found.slice(0, shown), ({ timeMs }) => dayFormat.format(timeMs))
  return (
    <>
      <PageHeader
        title="Timeline"
        summary={rows ? `${formatCount(found.length, 'event')}, the newest first` : 'Loading…'}
      >
        <select
          aria-label="Category"
          value={category}
          onChange={({ currentTarget }) => setCategory(currentTarget.value)}
        >
          <option value="">All events</option>
          {Object.entries(categories).map(([value, title]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
        <FilterField label="Filter events" />
      </PageHeader>
      <ErrorNote error={error} />
      {rows && found.length === 0 && (
        <Empty title={rows.length === 0 ? 'No events yet' : 'No event matches'}>
          Deployments, restores, decisions, problems and changes of nodes stay here for up to 30 days.
        </Empty>
      )}
      {[...days].map(([day, ofDay]) => (
        <Section key={day} title={day}>
          <ol class="timeline card">{ofDay.map(renderRow)}</ol>
        </Section>
      ))}
      {found.length > shown && (
        <button type="button" class="quiet show-more" onClick={() => setShown(shown * 2)}>
          Show earlier events ({(found.length - shown).toLocaleString('en')} left)
        </button>
      )}
    </>
  )
}

/** The newest first. Each run of the stream brings all events again, and replaces those of the last run. */
function useRows(): { rows?: Row[]; error?: string | undefined } {
  const [state, setState] = useState<ReturnType<typeof useRows>>({})
  useEffect(() => {
    let rows: Row[] = []
    let key = 0
    return followStream('timeline.watch', {
      getInput: () => void (rows = []),
      onItem(entries) {
        rows = [...entries.map((entry) => ({ ...entry, key: key++ })).reverse(), ...rows].slice(0, rowsMax)
        setState({ rows })
      },
      onEnd: (error) => setState((old) => ({ ...old, error: error?.message })),
    })
  }, [])
  return state
}

function renderRow(row: Row): VNode {
  const { key, timeMs, subject, label, tone, text, momentMs, by } = row
  return (
    <li key={key}>
      <time dateTime={new Date(timeMs).toISOString()}>{timeFormat.format(timeMs)}</time>
      <span>
        {subject.kind !== 'swarm' && <span class="cell-note">{subject.kind} </span>}
        {renderName(row)}
      </span>
      <Badge tone={tone} label={label} />
      <span>
        {text} {momentMs !== undefined && <span>(data of {formatLocalTime(momentMs)}) </span>}
        {by && <span class="cell-note">by {by}</span>}
      </span>
    </li>
  )
}

function renderName(row: Row): VNode {
  const href = pathOf(row)
  return <span class="cell-name">{href === undefined ? nameOf(row) : <a href={href}>{nameOf(row)}</a>}</span>
}

/** A node that joins has not reported its name yet. */
function nameOf({ subject: { id, name } }: Row): string {
  return name || (nodes.value.get(id)?.Description?.Hostname ?? id)
}

function pathOf({ subject: { kind, id, name }, revision }: Row): string | undefined {
  if (kind === 'service') return findService(name) ? paths.service(name) : paths.logs({ service: name })
  if (kind === 'node') return nodes.value.has(id) ? paths.node(id) : undefined
  if (kind === 'stack') return paths.stack(name, revision)
  return kind === 'volume' ? paths.volumes : kind === 'route' ? paths.routes : undefined
}
