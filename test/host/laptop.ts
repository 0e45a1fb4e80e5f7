import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { environment } from '../lab/lab-host.js'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { copyForAllUsers } from '../lab/public-copy.js'
import { earlierCommand, type EarlierRelease } from '../support/releases/earlier-release.js'
import { diskFolder, waitFor, type Guest } from './guest.js'

/**
 * The flags of `swarm init` for a guest, which has two interfaces. While a guest installs a package, its clock falls
 * minutes behind the clock of an idle manager, which must not take it for down.
 */
export const guestInitFlags = ['--advertise-addr=eth1', '--dispatcher-heartbeat=5m']

/** A user's computer without contexts, whose ssh knows the guests by their names. */
export class Laptop {
  readonly folder = join(diskFolder, 'laptop')
  /** The working directory of its commands. */
  readonly project = join(this.folder, 'project')

  /** The project is a copy of a directory in examples/. */
  constructor(guests: readonly Guest[], example: string) {
    rmSync(this.folder, { recursive: true, force: true })
    copyForAllUsers(join(repositoryRoot, 'examples', example), this.project)
    const config = join(this.folder, 'config')
    const settings = [
      ...['HostName 127.0.0.1', `IdentityFile ${join(diskFolder, 'key')}`, 'LogLevel ERROR', 'ServerAliveInterval 30'],
      ...[`UserKnownHostsFile ${join(this.folder, 'known')}`, 'StrictHostKeyChecking accept-new'],
      ...guests.map(({ name, sshPort }) => `Host ${name}\nPort ${sshPort}`),
      'Host * !skep?\nProxyCommand false',
    ]
    writeFileSync(config, `${settings.join('\n')}\n`)
    const ssh = `#!/bin/sh\nPATH='${process.env['PATH']}' exec ssh -F '${config}' -o ConnectTimeout=300 "$@"\n`
    writeFileSync(join(this.folder, 'ssh'), ssh, { mode: 0o755 })
  }

  /** Runs a command, whose progress goes to the test's output. Throws if it fails. */
  skep(...words: string[]): Promise<void> {
    return this.run([join(programsFolder, 'skep')], words)
  }

  /** As `skep`, with the command of an earlier release. */
  async earlierSkep(release: EarlierRelease, ...words: string[]): Promise<void> {
    await this.run(await earlierCommand(release), words)
  }

  private async run([program = '', ...args]: string[], words: string[]): Promise<void> {
    const env = {
      ...environment(this.folder),
      PATH: `${this.folder}:${process.env['PATH']}`,
    }
    const child = spawn(program, [...args, ...words], {
      env,
      cwd: this.project,
      stdio: ['ignore', 'inherit', 'inherit'],
    })
    const [code] = (await once(child, 'exit')) as [number | null]
    if (code !== 0) throw new Error(`skep ${words.join(' ')} has ended with ${code}`)
  }

  /** A swarm has its certificate authority once it has a route. */
  async trustSwarm(manager: Guest): Promise<void> {
    const authority = await waitFor('the swarm has an authority', () => manager.skep('http', 'ca'))
    writeFileSync(join(this.folder, 'ca.pem'), authority)
  }

  /** Sends an HTTPS request to a guest, whichever name the URL has. Throws if the certificate or the status is bad. */
  curl({ httpsPort }: Guest, url: string, ...flags: string[]): Promise<string> {
    const route = ['--noproxy', '*', '--connect-to', `::127.0.0.1:${httpsPort}`]
    return execOk('curl', ['-fsS', '-m', '300', '--cacert', join(this.folder, 'ca.pem'), ...route, ...flags, url])
  }
}
