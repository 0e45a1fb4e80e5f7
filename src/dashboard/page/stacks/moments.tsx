import './moments.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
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
import { arrangeMoments, type MomentDay } from './moment-rows.js'
import { RestoreDialog, RestoreProgress, type MomentChoice } from './restore.js'
import type { StartedRestore } from './restore-verdict.js'

/** Each list reads the backup repository. A new revision and the end of a restore ask for one at once. */
const momentsEveryMs = 120_000
const timeFormat = new Intl.DateTimeFormat('en', { timeStyle: 'medium', hourCycle: 'h23' })

interface MomentsProps {
  stack: string
  revisions: readonly RevisionJson[]
  hasServices: boolean
}

/** The list of `skep restore` as a timeline. */
export function Moments({ stack, revisions, hasServices }: MomentsProps): VNode {
  const [choice, setChoice] = useState<MomentChoice>()
  const [started, setStarted] = useState<StartedRestore>()
  const [endedId, setEndedId] = useState('')
  const newest = revisions.at(-1)
  const version = [newest?.Number, newest?.Snapshot?.State, hasServices, endedId].join()
  const { value: list, error } = useCall('restore.moments', stack, { everyMs: momentsEveryMs, version })
  const close = (): void => setChoice(undefined)
  const days = arrangeMoments(list?.Moments ?? [], revisions)
  return (
    <Section title="Moments" aside={days.length > 0 && 'The stack can return to each of them'}>
      {started && (
        <RestoreProgress key={started.id} {...started} onEnd={setEndedId} onDismiss={() => setStarted(undefined)} />
      )}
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
      {choice && mayDeploy.value && <RestoreDialog stack={stack} {...choice} onStarted={setStarted} onClose={close} />}
    </Section>
  )
}

function Day({ stack, day, onChoose }: { stack: string; day: MomentDay; onChoose(choice: MomentChoice): void }): VNode {
  // A new moment must not close a day that somebody reads.
  const [isOpenAtFirst] = useState(day.isOpen)
  const moments = day.rows.filter((row) => 'moment' in row).length
  const revisions = day.rows.length - moments
  return (
    <details open={isOpenAtFirst}>
      <summary>
        {day.title}{' '}
        <span class="muted">
          {formatCount(moments, 'moment')}
          {revisions > 0 && `, ${formatCount(revisions, 'revision')}`}
        </span>
      </summary>
      <ul>
        {day.rows.map((row) =>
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
    </details>
  )
}

function Clock({ atMs }: { atMs: number }): VNode {
  return <time dateTime={new Date(atMs).toISOString()}>{timeFormat.format(atMs)}</time>
}

function Moment({ moment, onChoose }: { moment: StackMomentJson; onChoose(choice: MomentChoice): void }): VNode {
  const { ID, Reason, Places, Data, Lacks } = moment
  const offer = (label: string, isCopy: boolean): VNode => (
    <button type="button" class="quiet" aria-label={`${label}: ${ID}`} onClick={() => onChoose({ moment, isCopy })}>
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
