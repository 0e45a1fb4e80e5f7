import { findProgram } from '#engine/runtime/programs.js'
import { hostVersions } from '#model/hosts/host-versions.js'
import { isAtLeast } from '#model/release.js'
import { execOk } from '#sys/exec.js'
import { ProxyError } from './proxy-error.js'

const versionMin = hostVersions.haproxy.min
const howToInstall = '`apt install haproxy` on Debian 12 and Ubuntu 24.04 or later, `dnf install haproxy` on Fedora'

/** The path of HAProxy, as it is installed now. Throws `unavailable` with the remedy if it is missing or too old. */
export async function findHaproxy(environment: NodeJS.ProcessEnv): Promise<string> {
  const program = await findProgram('haproxy', environment)
  if (program === undefined)
    throw new ProxyError('unavailable', { cause: 'HAProxy is not installed', remedy: `install it (${howToInstall})` })
  const [, version] = /version (\d+\.\d+)/.exec(await execOk(program, ['-v'])) ?? []
  if (version === undefined || !isAtLeast(`${version}.0`, `${versionMin}.0`))
    throw new ProxyError('unavailable', {
      cause: `${program} has version ${version ?? 'unknown'}`,
      remedy: `install HAProxy ${versionMin} or later (${howToInstall})`,
    })
  return program
}
