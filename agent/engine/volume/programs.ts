/** Finds a program on the `PATH`. */
export const envProgram = '/usr/bin/env'

/** Only `PATH` is passed on, because variables such as `RSYNC_OLD_ARGS` change what rsync does. */
export function programEnvironment(environment: NodeJS.ProcessEnv): Record<string, string> {
  return { PATH: environment['PATH'] ?? '/usr/local/bin:/usr/bin:/bin', LC_ALL: 'C' }
}
