import { constants, statSync } from 'node:fs'
import { access } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { hostPrograms } from '#model/hosts/host-programs.js'
import { exec } from '#sys/exec.js'
import type { RuntimeChoice } from './oci-runtime.js'

/** The programs that run containers. */
export interface InstalledPrograms {
  /** The first is the default. */
  runtimes: readonly RuntimeChoice[]
  /** The path of conmon. */
  conmon: string
}

/** The default OCI runtimes, best first. */
export const knownRuntimes: readonly string[] = hostPrograms.runtime.files.flat()

/** Searched besides PATH, which is short under init systems. */
const programFolders = [
  '/usr/local/sbin',
  '/usr/local/bin',
  '/usr/sbin',
  '/usr/bin',
  '/sbin',
  '/bin',
  '/usr/libexec/podman',
  '/usr/lib/podman',
]

export function searchedFolders(environment: NodeJS.ProcessEnv): string[] {
  return [...new Set([...(environment['PATH'] ?? '').split(delimiter), ...programFolders])].filter(Boolean)
}

/** The path of a program. Undefined if it is not installed. */
export async function findProgram(name: string, environment: NodeJS.ProcessEnv): Promise<string | undefined> {
  for (const folder of searchedFolders(environment)) {
    const path = join(folder, name)
    if (await isExecutable(path)) return path
  }
  return undefined
}

export function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  )
}

/** A text that changes when the file is replaced, rewritten or given another mode. Empty if there is no file. */
export function fileStamp(path: string): string {
  try {
    const file = statSync(path, { throwIfNoEntry: false })
    return file ? `${file.dev}:${file.ino}:${file.size}:${file.mtimeMs}:${file.mode}` : ''
  } catch {
    return ''
  }
}

/** The output of a program with `--version`. Undefined if it cannot be run. */
export async function versionOf(program: string): Promise<string | undefined> {
  try {
    const { code, stdout } = await exec(program, ['--version'])
    return code === 0 ? (/version:?\s+(\S+)/.exec(stdout)?.[1] ?? '') : undefined
  } catch {
    return undefined
  }
}
