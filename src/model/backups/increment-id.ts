/*
 * Records name a node's data by the id of a restic snapshot. An increment is read in another way than a whole backup, so
 * its id tells them apart: zeros take the place of its last digits, and restic finds it by the rest.
 */

const mark = '0'.repeat(16)

export const toIncrementId = (snapshotId: string): string => snapshotId.slice(0, -mark.length) + mark

export const isIncrementId = (id: string): boolean => id.endsWith(mark)

/** The text by which restic finds the snapshot of any part. */
export const toResticId = (id: string): string => (isIncrementId(id) ? id.slice(0, -mark.length) : id)
