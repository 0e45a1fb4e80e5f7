import './moments.css'
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { listSome } from '#base/list-some.js'
import type { StackMomentJson } from '#model/backups/stack-moment.js'
import { describeOutcome } from '#model/stacks/revision-text.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { mayDeploy } from '../live/rights.js'
import { paths } from '../paths.js'
import { outcomeTones } from './history.js'
import { isLoading, operationsOf } from './live-operations.js'
import { arrangeMoments, type MomentDay } from './moment-rows.js'
import { RestoreDialog, type MomentChoice } from './restore.js'
import { SnapshotButton } from './snapshot.js'

/** Each list reads the backup repository. A new snapshot or backup asks for one at once, and only standby copies wait. */
const momentsEveryMs = 120_000
/** A day can have 288 incremental backups. */
const rowsAtFirst = 30
const timeFormat = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' })

interface MomentsProps {
  stack: string
  revisions: readonly RevisionJson[]
  hasServices: boolean
}

/** The list of `skep restore` as a timeline. */
export function Moments({ stack, revisions, hasServices }: MomentsProps): VNode {
  const [choice, setChoice] = useState<MomentChoice>()
  const { MomentsVersion: digest, Last: last } = operationsOf(stack) ?? {}
  // A restore leaves old copies, and a removal leaves volumes, which only the nodes know.
  const version = [digest, last?.Kind === 'restore' && last.ID, hasServices].join()
  const skip = isLoading.value
  const { value, error } = useCall('restore.moments', stack, { everyMs: momentsEveryMs, version, skip })
  const list = error === undefined ? value : undefined
  const close = (): void => setChoice(undefined)
  const days = useMemo(() => arrangeMoments(list?.Moments ?? [], revisions), [list, JSON.stringify(revisions)])
  const aside = (
    <>
      {days.length > 0 && 'The stack can return to each of them'}
      {mayDeploy.value && hasServices && <SnapshotButton stack={stack} />}
    </>
  )
  return (
    <Section title="Moments" aside={aside}>
      <ErrorNote error={error} />
      {list?.Unasked.map(({ Place, Reason }) => (
        <p key={Place} class="error-note" data-tone="warning">
          Moments may be missing, because {Place} could not be asked: {Reason}
        </p>
      ))}
      {days.length > 0 ? (
        <div class="moments card" role="group" aria-label="Timeline of moments" tabIndex={0}>
          {days.map((day) => (
            <Day key={day.title} stack={stack} day={day} onChoose={setChoice} />
          ))}
        </div>
      ) : list ? (
        <p class="muted">No snapshot or backup of this stack was found.</p>
      ) : (
        error === undefined && <Loading what="the snapshots and backups" />
      )}
      {choice && mayDeploy.value && <RestoreDialog stack={stack} {...choice} onClose={close} />}
    </Section>
  )
}

function Day({ stack, day, onChoose }: { stack: string; day: MomentDay; onChoose(choice: MomentChoice): void }): VNode {
  // A new moment must not close a day that somebody reads.
  const [isOpen, setIsOpen] = useState(day.isOpen)
  const [isWhole, setIsWhole] = useState(false)
  const rows = isOpen ? day.rows.slice(0, isWhole ? undefined : rowsAtFirst) : []
  const moments = day.rows.filter((row) => 'moment' in row).length
  const revisions = day.rows.length - moments
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
      <summary>
        {day.title}{' '}
        <span class="muted">
          {formatCount(moments, 'moment')}
          {revisions > 0 && `, ${formatCount(revisions, 'revision')}`}
        </span>
      </summary>
      <ul>
        {rows.map((row) =>
          'moment' in row ? (
            <li key={row.moment.ID} class="moment">
              <Clock atMs={row.timeMs} />
              <Moment moment={row.moment} onChoose={onChoose} />
            </li>
          ) : (
            <li key={row.revision.Number} class="moment-revision">
              <Clock atMs={row.timeMs} />
              <RevisionMark stack={stack} revision={row.revision} />
            </li>
          ),
        )}
      </ul>
      {isOpen && rows.length < day.rows.length && (
        <button type="button" class="quiet show-more" onClick={() => setIsWhole(true)}>
          Show the rest of this day ({day.rows.length - rows.length} left)
        </button>
      )}
    </details>
  )
}

function Clock({ atMs }: { atMs: number }): VNode {
  return <time dateTime={new Date(atMs).toISOString()}>{timeFormat.format(atMs)}</time>
}

function Moment({ moment, onChoose }: { moment: StackMomentJson; onChoose(choice: MomentChoice): void }): VNode {
  const { ID, Kind, Time, Reason, Places, Data, Lacks } = moment
  const offer = (label: string, isCopy: boolean): VNode => (
    <button
      type="button"
      class="quiet"
      aria-label={`${label}: ${ID}`}
      onClick={() => onChoose({ moment: ID, isCopy, ...(Kind === 'backup' && { backupTime: Time }) })}
    >
      {label}
    </button>
  )
  return (
    <>
      <div>
        <span class="cell-name" title={Data.join(', ')}>
          {Reason}
        </span>{' '}
        <span class="muted">
          · {listSome(Places)} · <code>{ID}</code>
        </span>
        {Lacks.length > 0 && (
          <div class="cell-note" data-tone="warning" title={Lacks.join(', ')}>
            Lacks {listSome(Lacks)}
          </div>
        )}
      </div>
      {mayDeploy.value && (
        <div class="moment-actions">
          {offer('Open a copy', true)}
          {offer('Restore', false)}
        </div>
      )}
    </>
  )
}

function RevisionMark({ stack, revision }: { stack: string; revision: RevisionJson }): VNode {
  return (
    <div class="truncate muted" title={revision.Summary}>
      <a href={paths.stack(stack, revision.Number)}>Revision {revision.Number}</a>{' '}
      <Badge tone={outcomeTones[revision.Outcome]} label={describeOutcome(revision)} /> {revision.Summary}
    </div>
  )
}
