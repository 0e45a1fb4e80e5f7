import { strict as assert } from 'node:assert'
import { execFileSync, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import { postgresPrograms } from '../images/postgres-image.js'
import { replaceInFile } from './patroni.js'

const example = join(repositoryRoot, 'examples/postgres-ha')
const password = `*it's: "a" #secret`
const asPostgres = ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups', '--pdeathsig=keep']

/** A copy takes minutes while the file `slow` exists. */
const slowBaseBackup = `#!/bin/sh
[ -e "$HOME/slow" ] && set -- --max-rate=100k "$@"
exec ${postgresPrograms()}/pg_basebackup "$@"
`

/**
 * A member of `examples/postgres-ha` without skep, which is much cheaper. It has the example's command and files, namespaces
 * like a container's, and a small disk. WAL segments have 1 MB, and the limits are 16 MB for a member that is away and
 * 24 MB for one that is slow.
 */
export class PatroniMember {
  readonly name: string
  readonly home: string
  readonly volume: string
  /** What it has printed since its last start. */
  log = ''
  private process: ChildProcess | undefined
  private readonly env: NodeJS.ProcessEnv

  constructor(
    lab: Lab,
    readonly host: LabHost,
  ) {
    this.name = `db-${host.n}`
    this.home = join(lab.folder, this.name)
    this.volume = join(this.home, 'data')
    cpSync(example, this.home, { recursive: true })
    writeFileSync(join(this.home, 'pg_basebackup'), slowBaseBackup, { mode: 0o755 })
    replaceInFile(join(this.home, 'rebuild.py'), {
      'CHECK_SECONDS = 5': 'CHECK_SECONDS = 1',
      'watch.check()': `os.path.exists('${this.home}/unwatched') or watch.check()`,
    })
    const config = join(this.home, 'patroni.yml')
    replaceInFile(config, {
      'db-{{.Task.Slot}}:': `${host.ipv4}:`,
      '{{.Task.Slot}}': String(host.n),
      '{{secret "password"}}': password,
      'etcd-1:2379,etcd-2:2379,etcd-3:2379': `${lab.outside.ipv4}:2379`,
      '/data/postgres': join(this.volume, 'postgres'),
      '[data-checksums]': '[data-checksums, wal-segsize: "1"]',
      'wal_keep_size: 2GB': 'wal_keep_size: 16MB',
      'max_slot_wal_keep_size: 10GB': 'max_slot_wal_keep_size: 24MB',
    })
    appendFileSync(config, '        shared_buffers: 8MB\n        min_wal_size: 2MB\n')
    mkdirSync(this.volume)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m', 'tmpfs', this.volume])
    execFileSync('chown', ['-R', 'postgres:', this.home])
    this.env = {
      PATH: `${this.home}:${postgresPrograms()}:/usr/bin:/bin`,
      HOME: this.home,
      LANG: 'C.UTF-8',
      PATRONICTL_CONFIG_FILE: config,
      PGPASSWORD: password,
    }
  }

  get isRunning(): boolean {
    return this.process?.exitCode === null && this.process.signalCode === null
  }

  start(): void {
    const { command } = parse(readFileSync(join(example, 'compose.yml'), 'utf8')).services.db as { command: string }
    const script = [
      'mount -t tmpfs tmpfs /dev/shm',
      'mount -t tmpfs tmpfs /run',
      'mkdir -m 777 /run/postgresql',
      `exec ${asPostgres.join(' ')} ${command.replace('/patroni.yml', '$HOME/patroni.yml')}`,
    ].join(' && ')
    const namespaces = ['--pid', '--ipc', '--mount-proc', '--kill-child']
    this.process = this.host.spawn('unshare', [...namespaces, 'sh', '-c', script], { env: this.env, cwd: this.home })
    this.log = ''
    for (const stream of [this.process.stdout, this.process.stderr]) stream?.on('data', (text) => (this.log += text))
  }

  /** SIGKILL ends all of its processes at once, as the death of its host would. */
  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (!this.process || !this.isRunning) return
    const ended = once(this.process, 'exit')
    process.kill(this.firstPid(), signal)
    await ended
  }

  /** Runs a program as `skep service exec` would. */
  exec(...words: string[]): Promise<string> {
    const enter = ['-t', String(this.firstPid()), '--mount', '--pid', `--wd=${this.home}`]
    return this.host.runOk('nsenter', [...enter, ...asPostgres, ...words], { env: this.env, timeoutMs: 120_000 })
  }

  sql(...commands: string[]): Promise<string> {
    return this.exec('psql', '-qAt', '-v', 'ON_ERROR_STOP=1', ...commands.flatMap((command) => ['-c', command]))
  }

  private firstPid(): number {
    const { pid } = this.process ?? {}
    const child = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'))
    assert.ok(child > 1, `${this.name} does not run`)
    return child
  }
}
