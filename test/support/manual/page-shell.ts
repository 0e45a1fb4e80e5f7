import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { stretchByLoad } from '../eventually.js'
import { pathWithDocker } from '../hosts/docker-client.js'

/** The exit code of a script that did not end in time. */
export const timedOutCode = 124

/** Makes the root file system read-only, except for the directory `$1`, and runs the script `$3` in `$2` for up to `$4` seconds. */
const confined = `exec 2>&1
mount --rbind "$1" "$1" && mount -o remount,bind,ro / && cd "$2" && exec timeout "$4" bash -c "$3"`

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
  const timeoutMs = stretchByLoad(180_000)
  const args = [dirname(host.folder), directory, script, String(timeoutMs / 1000)]
  return host.run('unshare', ['--mount', 'sh', '-c', confined, 'sh', ...args], {
    env: {
      PATH: `${programsFolder}:${dirname(process.execPath)}:${pathWithDocker}`,
      SKEP_HOST: `unix://${host.socketPath}`,
      DOCKER_HOST: `unix://${host.socketPath}`,
      HOME: home,
      TMPDIR: home,
      ...env,
    },
    timeoutMs: timeoutMs + 20_000,
  })
}
