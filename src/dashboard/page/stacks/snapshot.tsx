import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { joinWords } from '#base/words.js'
import { ActionDialog } from '../components/dialog.js'
import { ErrorNote } from '../components/layout.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { operationsOf, refreshOperations } from './live-operations.js'

/** Begins a snapshot. Its progress and verdict are among the operations above the page. */
export function SnapshotButton({ stack }: { stack: string }): VNode {
  const [isOpen, setIsOpen] = useState(false)
  const [id, setId] = useState('')
  const isTaking = operationsOf(stack)?.Running.some(({ Kind }) => Kind === 'snapshot') ?? false
  const { value: isRecorded } = useCall('snapshot.isRecorded', { stack, id }, { skip: id === '', everyMs: 2_000 })
  if (id !== '' && operationsOf(stack)?.Last?.ID === id) setId('')
  const confirm = async (): Promise<void> => {
    setId((await call('snapshot.request', stack)).ID)
    refreshOperations()
  }
  return (
    <>
      {isRecorded === false && <ErrorNote error="No snapshot was taken, because the nodes have none of its data." />}
      <button type="button" class="service-action" disabled={isTaking} onClick={() => setIsOpen(true)}>
        Take a snapshot
      </button>
      {isOpen && (
        <ActionDialog
          title={`Take a snapshot of ${stack}`}
          command={joinWords(['skep', 'stack', 'snapshot', stack])}
          confirmLabel="Take it"
          onConfirm={confirm}
          onClose={() => setIsOpen(false)}
        >
          <p>The stack keeps serving, apart from a short pause. Its code and data stay on the nodes for seven days.</p>
        </ActionDialog>
      )}
    </>
  )
}
