import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { joinWords } from '#base/words.js'
import { ActionDialog } from '../components/dialog.js'
import { Plan } from '../components/plan.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'
import { navigate } from '../router.js'
import { refreshOperations } from './live-operations.js'

interface RollbackDialogProps {
  stack: string
  /** The revision to bring back. */
  number: number
  onWarnings(warnings: readonly string[]): void
  onClose(): void
}

/** Plans a rollback, and applies the plan that it shows. */
export function RollbackDialog({ stack, number, onWarnings, onClose }: RollbackDialogProps): VNode {
  const [attempts, setAttempts] = useState(0)
  const { value, error } = useCall('stack.planRollback', { stack, number }, { version: attempts })
  const plan = error === undefined ? value : undefined
  const confirm = async (): Promise<void> => {
    try {
      onWarnings(await call('stack.rollback', { stack, number, planId: plan?.Id ?? '' }))
      refreshOperations()
      // The page goes on with the newest revision.
      navigate(paths.stack(stack), { replace: true })
    } catch (thrown) {
      setAttempts(attempts + 1)
      throw thrown
    }
  }
  return (
    <ActionDialog
      title={`Roll back ${stack} to revision ${number}`}
      command={joinWords(['skep', 'stack', 'rollback', '--to', String(number), stack])}
      confirmLabel="Roll back"
      isDangerous
      isDisabled={!plan || plan.Errors.length > 0 || plan.Changes.length === 0}
      onConfirm={confirm}
      onClose={onClose}
    >
      <Plan plan={plan} error={error} />
    </ActionDialog>
  )
}
