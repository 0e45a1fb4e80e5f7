import './operations.css'
import { signal } from '@preact/signals'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import type { Tone } from '#model/monitoring/health.js'
import type { OperationJson } from '#model/stacks/stack-operations.js'
import { ErrorNote } from '../components/layout.js'
import { ActionWarnings } from '../components/plan.js'
import { readNowMs, Time } from '../components/time.js'
import { formatBytes } from '../format.js'
import { call, reachesDaemon } from '../live/connection.js'
import { mayDeploy } from '../live/rights.js'
import { paths } from '../paths.js'
import { currentUrl, matchPath } from '../router.js'
import { operations, refreshOperations, useLiveOperations } from './live-operations.js'
import { RestoreDialog } from './restore.js'
import { RollbackDialog } from './rollback.js'
import { selectOperations, type ShownOperation } from './shown-operations.js'

const shownAtFirst = 3
const hiddenKeysMax = 200
const storageKey = 'hidden-verdicts'
const tones: Readonly<Record<OperationJson['State'], Tone>> = {
  running: 'busy',
  done: 'good',
  failed: 'bad',
  cancelled: 'idle',
}

const readHiddenKeys = (): string[] => localStorage.getItem(storageKey)?.split('\n') ?? []
/** All tabs of the browser share them. */
const hiddenKeys = signal(readHiddenKeys())
addEventListener('storage', () => (hiddenKeys.value = readHiddenKeys()))

function hide({ key }: ShownOperation): void {
  hiddenKeys.value = [...hiddenKeys.value, key].slice(-hiddenKeysMax)
  localStorage.setItem(storageKey, hiddenKeys.value.join('\n'))
}

/** Above every page: what runs in the swarm's stacks, and how it has ended, whoever has begun it. */
export function Operations(): VNode {
  const error = useLiveOperations()
  const [showsAll, setShowsAll] = useState(false)
  const [undoing, setUndoing] = useState<ShownOperation>()
  const [warnings, setWarnings] = useState<readonly string[]>([])
  const stack = matchPath('/stacks/:ref', currentUrl.value.pathname)?.ref
  const all = selectOperations(operations.value, { nowMs: readNowMs(), stack, hiddenKeys: hiddenKeys.value })
  const shown = showsAll ? all : all.slice(0, shownAtFirst)
  const isCurrent = error === undefined && reachesDaemon.value
  const close = (): void => setUndoing(undefined)
  return (
    <section class="operations" aria-label="Operations" hidden={all.length + warnings.length === 0 && !undoing}>
      {shown.map((one) => (
        <Operation
          key={`${one.stack} ${one.ID}`}
          operation={one}
          isCurrent={isCurrent}
          isOnOwnPage={one.stack === stack}
          onUndo={() => setUndoing(one)}
        />
      ))}
      {all.length > shown.length && (
        <button type="button" class="quiet" onClick={() => setShowsAll(true)}>
          Show {all.length - shown.length} more
        </button>
      )}
      <ActionWarnings warnings={warnings} onDismiss={() => setWarnings([])} />
      {undoing?.Undo &&
        ('Moment' in undoing.Undo ? (
          <RestoreDialog stack={undoing.stack} moment={undoing.Undo.Moment} onClose={close} />
        ) : (
          <RollbackDialog
            stack={undoing.stack}
            number={undoing.Undo.Revision}
            onWarnings={setWarnings}
            onClose={close}
          />
        ))}
    </section>
  )
}

interface OperationProps {
  operation: ShownOperation
  /** A verdict stays true without the daemon, but progress does not. */
  isCurrent: boolean
  isOnOwnPage: boolean
  onUndo(): void
}

function Operation({ operation, isCurrent, isOnOwnPage, onUndo }: OperationProps): VNode {
  const { stack, ID: id, Kind, State, Message, By, Progress, IsCancellable, Undo } = operation
  const [refusal, setRefusal] = useState<string>()
  const isRunning = State === 'running'
  const isOld = isRunning && !isCurrent
  const cancel = (): void =>
    void call('restore.cancel', { stack, id }).then(refreshOperations, (thrown) => setRefusal(messageOf(thrown)))
  return (
    <div
      class="operation"
      data-tone={isOld ? 'idle' : tones[State]}
      role="group"
      aria-label={`The ${Kind} of ${stack}`}
    >
      <div>
        <p role="status">{isOld ? `Last known: ${Message}` : Message}</p>
        {Progress && (
          <p class="operation-note">
            <progress value={Progress.DoneBytes} max={Progress.TotalBytes} aria-label="Copied data" />{' '}
            {formatBytes(Progress.DoneBytes)} of {formatBytes(Progress.TotalBytes)}
          </p>
        )}
        <p class="operation-note">
          {operation.Time && (
            <span>
              {isRunning ? 'Started' : 'Ended'} <Time at={operation.Time} />
            </span>
          )}
          {By && <span>by {By}</span>}
          {!isOnOwnPage && <a href={paths.stack(stack)}>Go to {stack}</a>}
        </p>
        {isRunning && <ErrorNote error={refusal} />}
      </div>
      <div class="row">
        {mayDeploy.value && IsCancellable && (
          <button type="button" disabled={isOld} onClick={cancel}>
            Cancel
          </button>
        )}
        {mayDeploy.value && Undo && (
          <button type="button" onClick={onUndo}>
            Undo
          </button>
        )}
        {!isRunning && (
          <button type="button" class="quiet" onClick={() => hide(operation)}>
            Hide
          </button>
        )}
      </div>
    </div>
  )
}
