import { StatusError } from '#base/errors.js'
import { hostVersions } from '#model/hosts/host-versions.js'
import { isAtLeast } from '#model/release.js'
import { exec } from '#sys/exec.js'
import { envProgram, launcher, programEnvironment } from './programs.js'

const oldestVersion = hostVersions.rsync.min

/** Throws `unsupported` with the remedy unless this host has an rsync that copies everything. */
export async function checkRsync(environment: NodeJS.ProcessEnv): Promise<void> {
  const refuse = (problem: string): Error =>
    new StatusError(
      'unsupported',
      `${problem}: install rsync ${oldestVersion} or later and util-linux, for example with "apt install rsync"`,
    )
  const { code, stdout, stderr } = await exec(envProgram, [...launcher, 'rsync', '--version'], {
    env: programEnvironment(environment),
  })
  if (code !== 0)
    throw refuse(/rsync: No such file/.test(stderr) ? 'rsync is not installed' : `cannot run rsync (${stderr.trim()})`)
  const version = /^rsync\s+version v?(\d+\.\d+\.\d+)/.exec(stdout)?.[1]
  if (version === undefined) throw refuse('the program rsync does not name its version')
  if (!isAtLeast(version, oldestVersion)) throw refuse(`rsync ${version} is too old`)
  const lacking = /\bno (ACLs|xattrs|hardlinks|symlinks|symtimes|atimes|inplace)\b/.exec(stdout)?.[1]
  if (lacking !== undefined) throw refuse(`this rsync was built without ${lacking}`)
}
