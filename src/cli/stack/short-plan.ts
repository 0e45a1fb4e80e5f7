import type { ChangePlanJson } from '#model/stacks/change-plan.js'

type Change = ChangePlanJson['Changes'][number]

/** Fewer lines are read at a glance. */
const joinedMin = 3

/** Gives the new services one line, with all their warnings. One whose tasks cannot start keeps its own. */
export function joinNewServices(changes: readonly Change[]): Change[] {
  const joined = changes.filter(({ Kind, Action, Problem }) => Kind === 'service' && Action === 'create' && !Problem)
  const [first] = joined
  if (!first || joined.length < joinedMin) return [...changes]
  const all: Change = {
    ...first,
    Name: joined.map(({ Name }) => Name).join(', '),
    Differences: [],
    Started: joined.reduce((sum, { Started }) => sum + Started, 0),
    WaitsFor: '',
    Warnings: joined.flatMap(({ Warnings }) => Warnings),
  }
  return changes.flatMap((change) => (change === first ? all : joined.includes(change) ? [] : change))
}
