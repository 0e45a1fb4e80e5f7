import { readdir, stat } from 'node:fs/promises'
import { findProgram } from '#engine/runtime/programs.js'
import type { HostProgram } from '#model/hosts/host-programs.js'

/** The entries of `files` for which this host has none of the choices. */
export async function findMissingFiles({ files }: HostProgram, environment: NodeJS.ProcessEnv): Promise<string[][]> {
  const missing: string[][] = []
  for (const choices of files) {
    const found = await Promise.all(choices.map((file) => isInstalled(file, environment)))
    if (!found.includes(true)) missing.push(choices)
  }
  return missing
}

async function isInstalled(file: string, environment: NodeJS.ProcessEnv): Promise<boolean> {
  if (!file.startsWith('/')) return (await findProgram(file, environment)) !== undefined
  const [before = '', after] = file.split('*')
  if (after === undefined) return isFile(file)
  for (const name of await readdir(before).catch(() => [])) if (await isFile(`${before}${name}${after}`)) return true
  return false
}

function isFile(path: string): Promise<boolean> {
  return stat(path).then(
    (stats) => stats.isFile(),
    () => false,
  )
}
