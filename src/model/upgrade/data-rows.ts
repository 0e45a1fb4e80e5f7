import type { Converters } from './converter.js'

/** Where volumes and directories are, and their moves and copies. */
export const dataRows: Converters = {}
