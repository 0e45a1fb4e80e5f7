import { type ExecResult, exec } from '#sys/exec.js'

export interface GitOptions {
  environment: NodeJS.ProcessEnv
  timeoutMs: number
  outputBytesMax?: number
}

/**
 * Runs a git command that only reads, in a directory of the user's project. It neither locks the index nor starts the
 * repository's file monitor. Undefined if git cannot be started, or the time is up.
 */
export function runGit(
  directory: string,
  args: readonly string[],
  { environment, timeoutMs, ...limits }: GitOptions,
): Promise<ExecResult | undefined> {
  return exec('git', ['--no-optional-locks', '-c', 'core.fsmonitor=false', '-C', directory, ...args], {
    env: environment,
    signal: AbortSignal.timeout(timeoutMs),
    ...limits,
  }).catch(() => undefined)
}
