import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import type { CatalogListing } from '#model/backups/backup-catalog.js'
import { chooseStackBackup } from '#model/backups/backup-choice.js'
import { chooseRecovery } from '#model/backups/recovery-choice.js'
import type { Authored } from '#model/backups/twin-swarms.js'

describe('the backups from which a swarm is recovered', () => {
  const hourMs = 3_600_000
  const nowMs = 100 * hourMs

  /** Each run is its hour, and that of its swarm's recovery. It saves a stack, and a minute later the state. */
  function listRuns(...runs: [number, number?][]): CatalogListing {
    const toRecord = ([hour, recovered]: [number, number?], letter: string, laterMs: number) => ({
      id: `${letter.repeat(4)}${hour}`.padEnd(64, 'f'),
      timeMs: hour * hourMs + laterMs,
      ...(recovered !== undefined && { recoveredAtMs: recovered * hourMs }),
    })
    const common = { stack: 'shop', clusterId: 'swarm', revision: 1, bytes: 0, isScheduled: true }
    return {
      stacks: runs.map((run) => ({ ...common, ...toRecord(run, 'a', 0) })),
      swarms: runs.map((run) => toRecord(run, 'b', 60_000)),
      imageIds: [],
    }
  }

  /** The hours of the state and of the stack's backup. */
  function choose(listing: CatalogListing, at = ''): number[] {
    const { states, backups } = chooseRecovery(listing, at, nowMs)
    return [states, backups].map((list) => Math.floor((list.at(-1)?.timeMs ?? Number.NaN) / hourMs))
  }

  function listOffers(listing: CatalogListing, at = ''): string[] {
    try {
      return assert.fail(`it has chosen ${choose(listing, at).join()}`)
    } catch (thrown) {
      assert.match(messageOf(thrown), /^two swarms have written/)
      return messageOf(thrown).match(/(?<=--at )\w+/g) ?? []
    }
  }

  it('are the newest, also after earlier recoveries', () => {
    assert.deepEqual(choose(listRuns([1], [3, 2], [5, 4])), [5, 5])
  })

  it('are chosen by the user if the old host has written again, whichever was last', () => {
    const listing = listRuns([1], [3, 2], [4])
    assert.deepEqual(
      listOffers(listing).map((id) => choose(listing, id)),
      [
        [4, 4],
        [3, 3],
      ],
    )
    const later = listRuns([1], [3], [4, 2])
    assert.deepEqual(
      listOffers(later).map((id) => choose(later, id)),
      [
        [4, 4],
        [3, 3],
      ],
    )
    assert.throws(() => chooseStackBackup(listing, 'shop', undefined, nowMs), /two swarms have written/)
  })

  it('include none of the other swarm', () => {
    const listing = listRuns([1], [3, 2], [4], [5, 2])
    const { backups } = chooseRecovery(listing, 'bbbb5f', nowMs)
    assert.deepEqual(
      backups.map(({ timeMs }) => timeMs / hourMs),
      [1, 3, 5],
    )
  })

  it('need no choice between twins that a later recovery has settled', () => {
    assert.deepEqual(choose(listRuns([1], [3, 2], [4], [6, 5])), [6, 6])
  })

  it('end at a time, an age or an id', () => {
    const listing = listRuns([1], [3], [5], [7, 6], [8])
    for (const at of ['1970-01-01T04:00Z', '96h', 'BBBB3F']) assert.deepEqual(choose(listing, at), [3, 3])
    assert.deepEqual(choose(listing, 'aaaa1f'), [1, 1])
    assert.equal(listOffers(listing, '1h').length, 2)
    for (const [at, expected] of [
      ['100h', /no backup up to 1970-01-01T00:00.*its first is of 1970-01-01T01:00/],
      ['cccccc', /no backup cccccc/],
      ['old-1', /no backup old-1/],
      ['soon', /--at needs a time/],
    ] as const)
      assert.throws(() => choose(listing, at), expected)
  })

  it('are not those of a swarm that has gone back to an earlier moment, until it is resumed', () => {
    const wentBack = <Saved extends Authored>(one: Saved): Saved =>
      one.timeMs > 10 * hourMs && one.timeMs < 12 * hourMs ? { ...one, wentBackToMs: 2 * hourMs } : one
    const mark = (all: CatalogListing) => ({
      ...all,
      stacks: all.stacks.map(wentBack),
      swarms: all.swarms.map(wentBack),
    })
    assert.throws(() => choose(mark(listRuns([1], [5], [11, 10]))), /two swarms.*--at bbbb11.*--at bbbb5/s)
    assert.deepEqual(choose(mark(listRuns([1], [5], [11, 10])), 'bbbb5f'), [5, 5])
    assert.deepEqual(choose(mark(listRuns([1], [11, 10]))), [11, 11])
    assert.deepEqual(choose(mark(listRuns([1], [5], [11, 10], [13, 10]))), [13, 13])
  })
})
