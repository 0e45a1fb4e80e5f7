import { existsSync } from 'node:fs'
import { realpath } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type ExecResult, exec } from '#sys/exec.js'

export interface GitOptions {
  environment: NodeJS.ProcessEnv
  timeoutMs: number
  outputBytesMax?: number
}

/** The top of the work tree in which this real path lies. */
export function findRepository(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder
  return dirname(folder) === folder ? undefined : findRepository(dirname(folder))
}

/**
 * Runs a git command that only reads, in a directory of the user's project. It neither locks the index nor starts the
 * repository's file monitor. Undefined outside a repository, if git cannot be started, or if the time is up.
 */
export async function runGit(
  directory: string,
  args: readonly string[],
  { environment, timeoutMs, ...limits }: GitOptions,
): Promise<ExecResult | undefined> {
  const real = await realpath(directory).catch(() => directory)
  if (environment['GIT_DIR'] === undefined && findRepository(real) === undefined) return undefined
  return exec('git', ['--no-optional-locks', '-c', 'core.fsmonitor=false', '-C', directory, ...args], {
    env: environment,
    signal: AbortSignal.timeout(timeoutMs),
    ...limits,
  }).catch(() => undefined)
}
