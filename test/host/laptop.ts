import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { environment } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { diskFolder, type Guest } from './guest.js'

/** A user's computer without contexts, whose ssh knows the guests by their names. */
export class Laptop {
  readonly folder = join(diskFolder, 'laptop')

  constructor(guests: readonly Guest[]) {
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(this.folder)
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
  async skep(...words: string[]): Promise<void> {
    const env = {
      ...environment(this.folder),
      PATH: `${this.folder}:${process.env['PATH']}`,
    }
    const child = spawn(join(programsFolder, 'skep'), words, { env, stdio: ['ignore', 'inherit', 'inherit'] })
    const [code] = (await once(child, 'exit')) as [number | null]
    if (code !== 0) throw new Error(`skep ${words.join(' ')} has ended with ${code}`)
  }
}
