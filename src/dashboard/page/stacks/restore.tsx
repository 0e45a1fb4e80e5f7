import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { describeMomentPlan } from '#model/backups/moment-text.js'
import { describeRestoreProgress } from '#model/backups/restore-progress.js'
import type { StackMomentJson } from '#model/backups/stack-moment.js'
import { isPreparing } from '#model/backups/stack-restore.js'
import { ActionDialog } from '../components/dialog.js'
import { ErrorNote } from '../components/layout.js'
import { readNowMs } from '../components/time.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'
import { commandOf } from './moment-rows.js'
import { judgeRestore, type RestoreVerdict, type StartedRestore } from './restore-verdict.js'

const progressEveryMs = 500
/** A plan may read the backup repository, so none is made for half a name. */
const typingPauseMs = 400

export interface MomentChoice {
  moment: StackMomentJson
  isCopy: boolean
}

interface RestoreDialogProps extends MomentChoice {
  stack: string
  onStarted(restore: StartedRestore): void
  onClose(): void
}

/** Plans the return to a moment, or a copy of that moment, and starts the plan that it shows. */
export function RestoreDialog({ stack, moment, isCopy, onStarted, onClose }: RestoreDialogProps): VNode {
  const [copy, setCopy] = useState(isCopy ? `${stack}-copy` : undefined)
  const [plannedCopy, setPlannedCopy] = useState(copy)
  const [attempts, setAttempts] = useState(0)
  useEffect(() => {
    const timer = setTimeout(() => setPlannedCopy(copy), typingPauseMs)
    return () => clearTimeout(timer)
  }, [copy])
  const request = { stack, moment: moment.ID, copy }
  const target = { stack: copy ?? stack, original: stack }
  const { value, error } = useCall('restore.plan', request, { version: attempts, skip: copy !== plannedCopy })
  const plan = error === undefined ? value : undefined
  const confirm = async (): Promise<void> => {
    try {
      const { ID: id } = await (plan?.IsRunning
        ? call('restore.inspect', target.stack)
        : call('restore.start', { ...request, planId: plan?.ID ?? '' }))
      onStarted({ id, ...target })
    } catch (thrown) {
      setAttempts(attempts + 1)
      throw thrown
    }
  }
  return (
    <ActionDialog
      title={isCopy ? `Open a copy of ${stack}` : `Restore ${stack}`}
      command={commandOf(request)}
      confirmLabel={plan?.IsRunning ? 'Show progress' : isCopy ? 'Open the copy' : 'Restore'}
      isDangerous={plan?.Replaces ?? !isCopy}
      isDisabled={!plan}
      onConfirm={confirm}
      onClose={onClose}
    >
      {isCopy && (
        <label class="service-field">
          Name of the copy
          <input
            value={copy}
            spellcheck={false}
            autocapitalize="off"
            onInput={({ currentTarget }) => setCopy(currentTarget.value.trim())}
          />
        </label>
      )}
      <div class="plan restore-lines" role="status" aria-label="Plan">
        <h3>Plan</h3>
        {plan && describeMomentPlan(plan, target, readNowMs()).map((line) => <p key={line}>{line}</p>)}
        {!plan && error === undefined && <p class="muted">Planning…</p>}
        <ErrorNote error={error} />
      </div>
    </ActionDialog>
  )
}

interface RestoreProgressProps extends StartedRestore {
  onEnd(id: string): void
  onDismiss(): void
}

/** Follows a restore to its verdict. The leader carries it out, so it goes on if the page is closed. */
export function RestoreProgress({ onEnd, onDismiss, ...started }: RestoreProgressProps): VNode {
  const { id, stack, original } = started
  const [verdict, setVerdict] = useState<RestoreVerdict>()
  const [refusal, setRefusal] = useState<string>()
  const { value: restore, error } = useCall('restore.inspect', stack, { everyMs: progressEveryMs, skip: !!verdict })
  useEffect(() => {
    const reached = restore && judgeRestore(restore, started)
    if (!reached) return
    setVerdict(reached)
    onEnd(id)
  }, [restore])
  const cancel = (): void => void call('restore.cancel', stack).catch((thrown) => setRefusal(messageOf(thrown)))
  const activity = stack === original ? `Restoring ${stack}…` : `Opening the copy ${stack}…`
  const lines = verdict?.lines ?? [`${activity} ${restore ? describeRestoreProgress(restore) : ''}`]
  return (
    <div class="row error-note plan-warnings" data-tone={verdict?.tone ?? 'busy'} role="status" aria-label="Restore">
      <div class="restore-lines">
        {lines.map((line) => (
          <p key={line}>{line}</p>
        ))}
        {!verdict && <ErrorNote error={error ?? refusal} />}
        {stack !== original && restore && restore.Revision > 0 && (
          <p>
            <a href={paths.stack(stack)}>Go to {stack}</a>
          </p>
        )}
      </div>
      {verdict ? (
        <button type="button" onClick={onDismiss}>
          Dismiss
        </button>
      ) : (
        restore &&
        isPreparing(restore.Phase) && (
          <button type="button" onClick={cancel}>
            Cancel
          </button>
        )
      )}
    </div>
  )
}
