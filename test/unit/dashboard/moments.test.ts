import { strict as assert } from 'node:assert'
import { arrangeMoments, commandOf, type MomentDay } from '#dashboard/page/stacks/moment-rows.js'
import { selectOperations } from '#dashboard/page/stacks/shown-operations.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'
import type { OperationJson, StackOperationsJson } from '#model/stacks/stack-operations.js'
import { momentOf } from '../../support/dashboard/moments.js'

const hourMs = 3_600_000
const noonMs = new Date(2027, 0, 12, 12).getTime()

const revisionOf = (number: number, timeMs: number): RevisionJson => ({
  Number: number,
  CreatedAt: new Date(timeMs).toISOString(),
  Actor: { Kind: 'socket', Text: 'root' },
  Cause: 'deploy',
  Outcome: 'completed',
  Message: '',
  Summary: '',
})

const listRows = (days: MomentDay[]): string[] =>
  days.flatMap(({ rows }) => rows.map((row) => ('moment' in row ? row.moment.ID : `#${row.revision.Number}`)))

describe("the timeline of a stack's moments", () => {
  it('puts a revision above its snapshot, although the snapshot was taken after the revision was recorded', () => {
    const moments = [momentOf('later', noonMs + hourMs), momentOf('before-2', noonMs + 5_000)]
    assert.deepEqual(listRows(arrangeMoments(moments, [revisionOf(2, noonMs)])), ['later', '#2', 'before-2'])
  })

  it('marks the revisions without a snapshot too, back to the oldest moment', () => {
    const revisions = [-2, 1, 1, 3].map((hours, at) => revisionOf(at + 1, noonMs + hours * hourMs))
    const moments = [momentOf('new', noonMs + 2 * hourMs), momentOf('old', noonMs)]
    assert.deepEqual(listRows(arrangeMoments(moments, revisions)), ['#4', 'new', '#3', '#2', 'old'])
    assert.deepEqual(arrangeMoments([], revisions), [])
  })

  it('opens the newest days until ten rows are shown', () => {
    const moments = Array.from({ length: 14 }, (_, at) => momentOf(String(at), noonMs - at * 6 * hourMs))
    assert.deepEqual(
      arrangeMoments(moments, []).map(({ title, rows, isOpen }) => `${title}: ${rows.length} ${isOpen}`),
      [
        'Tuesday, January 12, 2027: 3 true',
        'Monday, January 11, 2027: 4 true',
        'Sunday, January 10, 2027: 4 true',
        'Saturday, January 9, 2027: 3 false',
      ],
    )
  })

  it('quotes the name of a copy in the command', () => {
    const request = { stack: 'shop', moment: 'before-2' }
    assert.equal(commandOf(request), 'skep restore shop --at before-2')
    assert.equal(commandOf({ ...request, copy: 'a; b' }), "skep restore shop --at before-2 --as 'a; b'")
  })
})

describe('the operations above a page', () => {
  const ended = (Stack: string, minutesAgo: number, more: Partial<OperationJson> = {}): StackOperationsJson => {
    const Time = new Date(noonMs - minutesAgo * 60_000).toISOString()
    const Last: OperationJson = { ID: '1', Kind: 'deployment', State: 'done', Message: '', Time, ...more }
    return { Stack, Running: [], Last, MomentsVersion: '' }
  }
  const select = (stacks: StackOperationsJson[], stack?: string, hiddenKeys: string[] = []): string[] =>
    selectOperations(stacks, { nowMs: noonMs, stack, hiddenKeys }).map(({ key }) => key)

  it("has each failure of the last day, but only the swarm's newest success and that of the open stack", () => {
    const failed = { State: 'failed' } as const
    const stacks = [ended('a', 2), ended('b', 1), ended('c', 600, failed), ended('d', 1_500, failed)]
    assert.deepEqual(select(stacks), ['b 1 done', 'c 1 failed'])
    assert.deepEqual(select(stacks, 'a'), ['a 1 done', 'b 1 done', 'c 1 failed'])
    assert.deepEqual(select(stacks, undefined, ['b 1 done']), ['c 1 failed'])
  })

  it('keeps the success of a restore for longer than that of a deployment', () => {
    assert.deepEqual(select([ended('a', 60)]), [])
    assert.deepEqual(select([ended('a', 60, { Kind: 'restore' })]), ['a 1 done'])
  })

  it('shows a running restore in place of the last verdict', () => {
    const Running: OperationJson[] = [{ ID: '2', Kind: 'restore', State: 'running', Message: '' }]
    assert.deepEqual(select([{ ...ended('a', 1), Running }]), ['a 2 running'])
  })
})
