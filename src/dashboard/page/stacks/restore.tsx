import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { formatZonedTime } from '#base/local-time.js'
import { describeMomentPlan } from '#model/backups/moment-text.js'
import type { RestorePlanJson } from '#model/backups/restore-requests.js'
import { ActionDialog } from '../components/dialog.js'
import { ErrorNote } from '../components/layout.js'
import { readNowMs } from '../components/time.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { refreshOperations } from './live-operations.js'
import { commandOf } from './moment-rows.js'

/** A plan may read the backup repository, so none is made for half a name. */
const typingPauseMs = 400

export interface MomentChoice {
  /** Its id. */
  moment: string
  /** The time under which the list shows a backup. */
  backupTime?: string
  isCopy?: boolean
}

interface RestoreDialogProps extends MomentChoice {
  stack: string
  onClose(): void
}

/** Plans the return to a moment, or a copy of that moment, and starts the plan that it shows. */
export function RestoreDialog({ stack, moment, backupTime, isCopy, onClose }: RestoreDialogProps): VNode {
  const [copy, setCopy] = useState(isCopy ? `${stack}-copy` : undefined)
  const [plannedCopy, setPlannedCopy] = useState(copy)
  const [attempts, setAttempts] = useState(0)
  useEffect(() => {
    const timer = setTimeout(() => setPlannedCopy(copy), typingPauseMs)
    return () => clearTimeout(timer)
  }, [copy])
  const request = { stack, moment, copy }
  const target = { stack: copy ?? stack, original: stack }
  const { value, error } = useCall('restore.plan', request, { version: attempts, skip: copy !== plannedCopy })
  const plan = error === undefined ? value : undefined
  const confirm = async (): Promise<void> => {
    try {
      if (!plan?.IsRunning) await call('restore.start', { ...request, planId: plan?.ID ?? '' })
      refreshOperations()
      // The progress is above the page.
      scrollTo(0, 0)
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
        {plan && describePlan(plan, target, backupTime).map((line) => <p key={line}>{line}</p>)}
        {!plan && error === undefined && <p class="muted">Planning…</p>}
        <ErrorNote error={error} />
      </div>
    </ActionDialog>
  )
}

/** A list has the time of a backup's newest data, and a plan that of its oldest. */
function describePlan(
  plan: RestorePlanJson,
  target: { stack: string; original: string },
  listed = plan.Time,
): string[] {
  const lines = describeMomentPlan({ ...plan, Time: listed }, target, readNowMs())
  const oldest = formatZonedTime(Date.parse(plan.Time))
  const isSpread = Date.parse(listed) - Date.parse(plan.Time) >= 1_000
  return isSpread ? [...lines, `Some of its data was saved earlier, at ${oldest}.`] : lines
}
