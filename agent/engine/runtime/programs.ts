import { constants } from 'node:fs'
import { access } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { hostPrograms } from '#model/hosts/host-programs.js'
import { exec } from '#sys/exec.js'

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

/** The path of a program. Undefined if it is not installed. */
export async function findProgram(name: string, environment: NodeJS.ProcessEnv): Promise<string | undefined> {
  for (const folder of [...(environment['PATH'] ?? '').split(delimiter), ...programFolders]) {
    if (folder === '') continue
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

/** The output of a program with `--version`. Undefined if it cannot be run. */
export async function versionOf(program: string): Promise<string | undefined> {
  try {
    const { code, stdout } = await exec(program, ['--version'])
    return code === 0 ? (/version:?\s+(\S+)/.exec(stdout)?.[1] ?? '') : undefined
  } catch {
    return undefined
  }
}
