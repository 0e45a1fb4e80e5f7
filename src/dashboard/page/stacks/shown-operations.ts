import type { OperationJson, StackOperationsJson } from '#model/stacks/stack-operations.js'

export interface ShownOperation extends OperationJson {
  stack: string
  /** Differs between an operation's verdicts, so that hiding one does not hide the next. */
  key: string
}

interface Reader {
  nowMs: number
  /** The stack whose page is open. */
  stack: string | undefined
  hiddenKeys: readonly string[]
}

const dayMs = 24 * 3_600_000
const routineMs = 10 * 60_000

/**
 * The running operations, and then the verdicts of the last day, the newest first. Away from its stack's page, a success
 * shows only while it is the swarm's newest. Unless it is a restore, which one may want to undo, it goes after ten minutes.
 */
export function selectOperations(stacks: readonly StackOperationsJson[], reader: Reader): ShownOperation[] {
  const show = (stack: string, operation: OperationJson): ShownOperation => ({
    ...operation,
    stack,
    key: `${stack} ${operation.ID} ${operation.State}`,
  })
  const ageMsOf = ({ Time = '' }: OperationJson): number => reader.nowMs - Date.parse(Time)
  const verdicts = stacks
    // The next restore or deployment takes the place of the last, whose undo would be refused meanwhile.
    .filter(({ Running }) => !Running.some(({ Kind }) => Kind === 'restore' || Kind === 'deployment'))
    .flatMap(({ Stack, Last }) => (Last && ageMsOf(Last) < dayMs ? show(Stack, Last) : []))
    .sort((a, b) => ageMsOf(a) - ageMsOf(b))
    .filter(
      (one, at) =>
        one.State === 'failed' ||
        one.stack === reader.stack ||
        (at === 0 && (one.Kind === 'restore' || ageMsOf(one) < routineMs)),
    )
    .filter(({ key }) => !reader.hiddenKeys.includes(key))
  const all = [...stacks.flatMap(({ Stack, Running }) => Running.map((one) => show(Stack, one))), ...verdicts]
  return all.toSorted((a, b) => Number(b.stack === reader.stack) - Number(a.stack === reader.stack))
}
