import type { LineRange } from '#model/builds/dockerfile-error.js'

/** The answer to a question about a Dockerfile, as BuildKit's frontend gives it (frontend/subrequests). */
export interface CallAnswer {
  version: string
  json: unknown
  text: string
  /** The exit code for clients, if the question has one. */
  status?: number
}

/** BuildKit's names of the answer's parts. */
export function answerParts({ version, json, text, status }: CallAnswer): Record<string, string> {
  return {
    'result.json': JSON.stringify(json, undefined, 2),
    'result.txt': text,
    ...(status !== undefined && { 'result.statuscode': String(status) }),
    version,
  }
}

/** A location in a Dockerfile as BuildKit writes it: a range for each line. */
export function locationOf({ first, last }: LineRange): unknown {
  const ranges = Array.from({ length: Math.max(last - first, 0) + 1 }, (_, n) => ({
    start: { line: first + n },
    end: { line: first + n },
  }))
  return { ranges }
}

/** A table as Go's tabwriter aligns it: all cells except the last are padded. */
export function alignedRows(rows: readonly (readonly string[])[], gap: number): string {
  const widths = (rows[0] ?? []).map((_, n) => gap + Math.max(...rows.map((row) => row[n]?.length ?? 0)))
  return rows
    .map((row) => `${row.map((cell, n) => (n < row.length - 1 ? cell.padEnd(widths[n] ?? 0) : cell)).join('')}\n`)
    .join('')
}
