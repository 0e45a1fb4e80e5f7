import type { Converters } from './converter.js'

/** The backups, snapshots and restores of stacks. */
export const backupRows: Converters = {}
