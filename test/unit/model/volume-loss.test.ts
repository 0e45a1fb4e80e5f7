import { strict as assert } from 'node:assert'
import type { VolumeBackup } from '#model/data/volume-backup.js'
import {
  addSample,
  backupsBeforeLosses,
  lossesOf,
  lostContentLabel,
  withLosses,
  type ContentHistory,
  type VolumeLoss,
} from '#model/data/volume-loss.js'

/** The losses in a series of sizes in kB, as `MINUTE_BEFORE-MINUTE_NOTICED`. */
function findLosses(sizes: number[], { everyMinutes = 1, isCopied = false } = {}): string[] {
  let old: ContentHistory | undefined
  return sizes.flatMap((size, at) => {
    const sample = { atMs: at * everyMinutes * 60_000, bytes: size * 1000, isEmpty: size === 0 }
    const { history, loss } = addSample(old, sample, isCopied && at === 0)
    old = history
    return loss ? `${loss.beforeMs / 60_000}-${loss.noticedMs / 60_000}` : []
  })
}

describe("the loss of a volume's content", () => {
  const loss: VolumeLoss = { beforeMs: 2_000, noticedMs: 5_000, bytesBefore: 100, bytesAfter: 1 }

  it('is noticed once, when less than half is left', () => {
    assert.deepEqual(findLosses([9000, 10_000, 4900, 4000, 4000]), ['1-2'])
    assert.deepEqual(findLosses([10_000, 5100, 10_000]), [])
  })

  it('is noticed in a deletion that takes minutes, but not in data that expires over days', () => {
    const sizes = [10_000, 9900, 8000, 6000, 4000]
    assert.deepEqual(findLosses(sizes), ['1-4'])
    assert.deepEqual(findLosses(sizes, { everyMinutes: 24 * 60 }), [])
    assert.deepEqual(findLosses([10_000, 4], { everyMinutes: 24 * 60 }), ['0-1440'])
  })

  it('counts for little data only if the volume has copies', () => {
    assert.deepEqual(findLosses([100, 8, 1, 0]), [])
    assert.deepEqual(findLosses([100, 8, 1, 0], { isCopied: true }), ['0-1', '1-3'])
  })

  it('survives in a label, of which a malformed part is left out', () => {
    const labels = withLosses({ other: 'x' }, [loss, loss])
    assert.deepEqual([lossesOf(labels), withLosses(labels, [])], [[loss, loss], { other: 'x' }])
    assert.deepEqual(lossesOf({ [lostContentLabel]: `1@then 2@now;${labels[lostContentLabel]}` }), [loss, loss])
  })

  it('holds the last backup that is surely whole, and a later one that may be', () => {
    const findHeld = (sizes: number[]): string[] => {
      const backups = sizes.map(
        (Bytes, at) => ({ ID: `${at}`, Time: new Date(at * 1000).toISOString(), Bytes }) as VolumeBackup,
      )
      return [...new Set(backupsBeforeLosses(backups, [loss]).map(({ ID }) => ID))]
    }
    assert.deepEqual(findHeld([100, 100, 100, 1, 1, 1, 100]), ['2'])
    assert.deepEqual(findHeld([100, 100, 100, 100, 1, 1]), ['2', '3'])
  })
})
