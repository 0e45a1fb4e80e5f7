import { resolve } from 'node:path'
import { invalid } from '#base/errors.js'
import { closest } from '#base/suggest.js'
import { parsePathKind, pathKinds, type PathKind } from '#compose/path-kinds.js'
import type { StackFile } from '../load.js'

/**
 * The kinds in `x-paths`, by absolute paths. Throws `invalid` for a path with another value. Whatever does not look like a
 * path is the user's own data.
 */
export function readPathSetting({
  'x-paths': given,
  locations,
}: Pick<StackFile, 'x-paths' | 'locations'>): Map<string, PathKind> {
  const kinds = new Map<string, PathKind>()
  const mistakes: string[] = []
  const entries = typeof given === 'object' && given !== null ? Object.entries(given) : []
  for (const [key, value] of entries) {
    const kind = parsePathKind(value)
    if (kind) kinds.set(resolve(key), kind)
    else if (/^[.~/]/.test(key)) {
      const meant = typeof value === 'string' ? closest(value, pathKinds) : undefined
      const message = `x-paths: ${key} must be ship, volume or host${meant ? `: did you mean ${meant}?` : ''}`
      mistakes.push(locations.prefix({ key: `x-paths.${key}`, message }))
    }
  }
  if (mistakes.length > 0) throw invalid(mistakes.join('\n'))
  return kinds
}

/** The lines of a Compose file for these paths, each with the other kinds that it could have. */
export function settingLines(paths: readonly (readonly [string, PathKind, (readonly PathKind[])?])[]): string {
  const lines = paths.map(
    ([written, kind, others = []]) =>
      `  ${yamlKey(written)}: ${kind}${others.length > 0 ? `  # or ${others.join(', or ')}` : ''}`,
  )
  return ['x-paths:', ...lines].join('\n')
}

/** The setting for one path, within a sentence. */
export function settingText(written: string, kind: PathKind): string {
  return `x-paths: {${yamlKey(written)}: ${kind}}`
}

function yamlKey(written: string): string {
  return /^[./][\w./-]*$/.test(written) ? written : JSON.stringify(written)
}
