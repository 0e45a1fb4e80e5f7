import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { pathWithDocker } from '../hosts/docker-client.js'

/** The exit code of a script that did not end in time. */
export const timedOutCode = 124

/** Makes the root file system read-only, except for the directory `$1`, and runs the script `$3` in `$2`. */
const confined = `exec 2>&1
mount --rbind "$1" "$1" && mount -o remount,bind,ro / && cd "$2" && exec timeout 180 bash -c "$3"`

/**
 * Runs commands of the manual in bash, where `skep` and `docker` reach the host's daemon. Both streams are in `stdout`.
 * The commands run as root, so they see the machine's root file system read-only, apart from the lab's directory.
 */
export function runInPageShell(
  host: LabHost,
  directory: string,
  script: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Outcome> {
  const home = join(host.folder, 'home')
  mkdirSync(home, { recursive: true })
  return host.run('unshare', ['--mount', 'sh', '-c', confined, 'sh', dirname(host.folder), directory, script], {
    env: {
      PATH: `${programsFolder}:${dirname(process.execPath)}:${pathWithDocker}`,
      SKEP_HOST: `unix://${host.socketPath}`,
      DOCKER_HOST: `unix://${host.socketPath}`,
      HOME: home,
      TMPDIR: home,
      ...env,
    },
    timeoutMs: 200_000,
  })
}
