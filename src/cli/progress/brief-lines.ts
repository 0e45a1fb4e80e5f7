import type { Context } from '../context.js'
import { FoldingLines } from './folding-lines.js'
import { ProgressLines } from './lines.js'
import { PacedLines } from './paced-lines.js'

/**
 * The progress of a command that sums up its result by itself. A short wait leaves no line, with or without a terminal. Until
 * the lines have ended, write all other output through the returned context.
 */
export function openBriefLines(outer: Context, quiet = false): { lines: ProgressLines; context: Context } {
  const { stdout, stderr, clock } = outer
  if (quiet) return { lines: new ProgressLines(undefined), context: outer }
  if (!stdout.isTTY) return { lines: new PacedLines(stdout, clock), context: outer }
  const lines = new FoldingLines(stdout)
  return { lines, context: Object.create(outer, { stderr: { value: lines.above(stderr) } }) as Context }
}
