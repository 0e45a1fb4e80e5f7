import { readdir, stat } from 'node:fs/promises'
import { fileStamp, findProgram } from '#engine/runtime/programs.js'
import type { HostProgram } from '#model/hosts/host-programs.js'

/**
 * Where each entry was last found, by the search path and the entry. A node checks its programs every few seconds, and
 * searching all directories each time would be a quarter of its CPU time at rest.
 */
const lastFound = new Map<string, { path: string; stamp: string }>()

/** The entries of `files` for which this host has none of the choices. */
export async function findMissingFiles({ files }: HostProgram, environment: NodeJS.ProcessEnv): Promise<string[][]> {
  const missing: string[][] = []
  for (const choices of files) if (!(await hasAny(choices, environment))) missing.push(choices)
  return missing
}

async function hasAny(choices: readonly string[], environment: NodeJS.ProcessEnv): Promise<boolean> {
  const key = [environment['PATH'], ...choices].join('\n')
  const last = lastFound.get(key)
  if (last?.stamp && last.stamp === fileStamp(last.path)) return true
  for (const file of choices) {
    const path = await (file.startsWith('/') ? findFile(file) : findProgram(file, environment))
    if (path === undefined) continue
    lastFound.set(key, { path, stamp: fileStamp(path) })
    return true
  }
  return false
}

/** `pattern` may have one `*`, for the name of a directory. */
async function findFile(pattern: string): Promise<string | undefined> {
  const [before = '', after] = pattern.split('*')
  const names = after === undefined ? [''] : await readdir(before).catch(() => [])
  for (const name of names) {
    const path = `${before}${name}${after ?? ''}`
    if (await isFile(path)) return path
  }
  return undefined
}

function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (stats) => stats.isFile(),
    () => false,
  )
}
