/** The stacks that were removed, and can still come back. */
import './stacks.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { removalMomentId } from '#model/backups/stack-moment.js'
import type { StackOperationsJson } from '#model/stacks/stack-operations.js'
import { Section } from '../components/layout.js'
import { Table, type Column } from '../components/table.js'
import { formatMinute, Time } from '../components/time.js'
import { mayDeploy } from '../live/rights.js'
import { paths } from '../paths.js'
import { removedStacks } from './live-operations.js'
import { RestoreDialog } from './restore.js'

const columns: readonly Column<StackOperationsJson>[] = [
  {
    title: 'Name',
    render: ({ Stack }) => (
      <a class="cell-name" href={paths.stack(Stack)}>
        {Stack}
      </a>
    ),
  },
  { title: 'Removed', render: ({ Removed }) => <Time at={Removed?.Time} /> },
  { title: 'Kept until', isOptional: true, render: ({ Removed }) => Removed && formatMinute(Removed.KeptUntil) },
]

/** For the overview. */
export function RemovedStacks(): VNode | null {
  if (removedStacks.value.length === 0) return null
  const action: Column<StackOperationsJson> = {
    title: 'Restore',
    render: ({ Stack }) => <ReturnButton stack={Stack} />,
  }
  return (
    <Section title="Removed stacks" aside="A restore brings one back with its volumes">
      <Table
        label="Table of removed stacks"
        columns={mayDeploy.value ? [...columns, action] : columns}
        rows={removedStacks.value}
        keyOf={({ Stack }) => Stack}
      />
    </Section>
  )
}

/** For the stack's own page. */
export function RemovedNote(props: { stack: string; removed: NonNullable<StackOperationsJson['Removed']> }): VNode {
  return (
    <div class="card padded row stack-removed">
      <p>
        This stack was removed <Time at={props.removed.Time} />. It is kept until{' '}
        {formatMinute(props.removed.KeptUntil)}, and so are its removed volumes while the disk has room. A new
        deployment does not bring those back.
      </p>
      {mayDeploy.value && <ReturnButton stack={props.stack} />}
    </div>
  )
}

function ReturnButton({ stack }: { stack: string }): VNode {
  const [isOpen, setIsOpen] = useState(false)
  return (
    <>
      <button type="button" onClick={() => setIsOpen(true)}>
        Bring back {stack}
      </button>
      {isOpen && <RestoreDialog stack={stack} moment={removalMomentId} onClose={() => setIsOpen(false)} />}
    </>
  )
}
