import type { Converters } from './converter.js'

/** Stacks, their revisions and sources, events, problems and alerts. */
export const stackRows: Converters = {}
