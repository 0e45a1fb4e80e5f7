import { strict as assert } from 'node:assert'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { joinWords } from '#base/words.js'
import { Lab, type LabOptions } from '../../lab/lab.js'
import { builtDaemon, type Outcome } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { skepScript, SshHosts } from '../../lab/ssh-hosts.js'
import { matchesPage, readSteps, withoutProgressBars, type PageCommand, type PageFile } from './console-page.js'
import { eventually } from '../eventually.js'
import { runInPageShell, timedOutCode } from './page-shell.js'

/**
 * A reader types slower than a swarm settles. So commands that change nothing are repeated, and so is the removal of
 * something that is still in use.
 */
const repeatable = [
  /^curl (?!(.* )?(-d|--data\S*|-X) )/,
  /^skep (--node \S+ )?(\w+ )?(ls|ps|inspect|logs|services|runs|stats|moves|backups|trace|ca|doctor|status)( |$)/,
  /^skep (--node \S+ )?(volume|secret|config|network) rm /,
  /^skep (service )?exec (\S+ (cat|wget|nslookup) |(?!.*\b(insert|create)\b).*\bselect )/i,
]

const newCopyId =
  /(?:^Backed up \S+ as|^Took a snapshot .* --at|Open them .* --at|repeat the command with --if-plan) ([\w-]+)/m

/** How long a command is repeated. Whoever writes a page can set less, to see its mismatches sooner. */
const settleTimeoutMs = Number(process.env['PAGE_WAIT_SECONDS'] ?? 120) * 1000
const settleTimeoutAfterMismatchMs = 10_000

/** The host directories that pages may use. They are moved into the lab, where all hosts share them, as with NFS. */
const hostDirectories = ['/srv', '/mnt', '/var/backups']
const hostPath = new RegExp(`(?<=^|[\\s='"<>])(${hostDirectories.join('|')})\\b`, 'g')
/** The daemon writes to a backup's repository, so the read-only shell does not protect the machine from it. */
const repositoryPath = /(?<=(--to|--from|backup setup|skep\.backup\.\w+)[\s:='"]+)\/\S+/g

/** Gives the lab's `h2` the manual's name `host2`. Each daemon has a UTS namespace of its own. */
const renameHost =
  'name=$(uname -n); case $name in h?) echo "host${name#h}" >/proc/sys/kernel/hostname; esac; exec "$@"'

/** The hosts on which a test follows a page of the manual, as its reader would. */
export class PageLab {
  /** The token and address of the last join command that was printed. A reader pastes these. */
  private joinArguments = ''
  /** The real ids of backups, snapshots and plans, by those that the page shows. A reader pastes these too. */
  private readonly copyIds = new Map<string, string>()
  /** The directory that has the pages' files. */
  readonly root: string
  private ssh: SshHosts | undefined
  /** A program that runs its arguments on the laptop, in place of what `serveSsh` sets up. */
  laptop: string | undefined
  /** Runs before each command of a page, and returns the command with the lab's values in place of the reader's. */
  adaptCommand: (command: string) => string | Promise<string> = (command) => command

  /** The commands that have ended well, with all that they have printed. */
  readonly transcript: { command: string; output: string }[] = []

  private constructor(readonly lab: Lab) {
    this.root = join(lab.folder, 'root')
    for (const path of ['/home', '/mnt/backups', ...hostDirectories])
      mkdirSync(join(this.root, path), { recursive: true })
  }

  /** The caller starts the daemons, and closes the lab. */
  static async create({ hosts = 3, daemon = builtDaemon, ...more }: Partial<LabOptions> = {}): Promise<PageLab> {
    return new PageLab(await Lab.create({ ...more, hosts, daemon: ['sh', '-c', renameHost, 'sh', ...daemon] }))
  }

  /** Lets the commands after `laptop$` log in to the hosts, which have skep already. */
  async serveSsh(sshd: string): Promise<Disposable> {
    // The page's shell cannot write to /tmp, where skep would put the socket.
    this.ssh = await SshHosts.create(this.lab, sshd, `ControlPath ${this.root}/login-%h`)
    for (const host of this.lab.hosts) this.ssh.write(host, { 'usr/bin/skep': skepScript })
    this.setLaptopNames()
    return this.ssh
  }

  /** Writes the laptop's /etc/hosts, with the lab's hosts and these further lines. */
  setLaptopNames(...lines: string[]): void {
    const hosts = this.lab.hosts.map(({ ipv4, n }) => `${ipv4} host${n}`)
    writeFileSync(join(this.root, 'hosts'), `${[...hosts, ...lines].join('\n')}\n`)
  }

  /** Copies an example's files, with the lab's paths for the host directories in them. Returns the copy's directory. */
  copyExample(name: string): string {
    const [source, directory] = [join(repositoryRoot, 'examples', name), join(this.root, 'home', name)]
    for (const path of readdirSync(source))
      this.write({ path, content: readFileSync(join(source, path), 'utf8') }, directory)
    return directory
  }

  /**
   * Writes the page's files and runs its commands, by default in an empty directory. Throws with the real output of
   * all commands that failed or printed something else.
   */
  async follow(page: string, directory: string = join(this.root, 'home')): Promise<void> {
    const steps = readSteps(readFileSync(join(repositoryRoot, page), 'utf8'))
    assert.ok(
      steps.some((step) => 'command' in step),
      `${page} has no commands`,
    )
    const mismatches: string[] = []
    for (const step of steps) {
      if ('path' in step) {
        this.write(step, directory)
        continue
      }
      const timeoutMs = mismatches.length === 0 ? settleTimeoutMs : settleTimeoutAfterMismatchMs
      const command = await this.adaptCommand(step.command)
      const { code, printed, isAsShown } = await this.runUntilSettled({ ...step, command }, directory, timeoutMs)
      if (process.env['PAGE_PRINT']) process.stdout.write(`$ ${command}\n${printed}`)
      directory = join(directory, /^cd ([\w.][\w./-]*)$/.exec(command)?.[1] ?? '')
      if (isAsShown) continue
      mismatches.push(
        `${step.host === 0 ? 'laptop$' : `host${step.host}#`} ${step.command}\n${printed}---- It ended with ${code}. The page shows:\n${step.output}`,
      )
      if (code === timedOutCode) break
    }
    assert.ok(mismatches.length === 0, `${page} differs from what these commands print:\n\n${mismatches.join('\n')}`)
  }

  private write({ path, content }: PageFile, directory: string): void {
    const target = path.startsWith('/') ? this.withLabPaths(path) : join(directory, path)
    assert.ok(target.startsWith(`${this.root}/`), `the page's file ${path} would be written outside of the lab`)
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, this.withLabPaths(content))
  }

  private async runUntilSettled(step: PageCommand, directory: string, timeoutMs: number): Promise<CommandResult> {
    let result = await this.run(step, directory)
    if (result.isAsShown || !repeatable.some((pattern) => pattern.test(step.command))) return result
    const runAgain = async (): Promise<boolean> => (result = await this.run(step, directory)).isAsShown
    await eventually('the output is as shown', runAgain, { timeoutMs, everyMs: 1_000 }).catch(() => undefined)
    return result
  }

  private async run({ host, command, output }: PageCommand, directory: string): Promise<CommandResult> {
    const typed = this.withLabPaths(command)
      .replace(/SWMTKN-\S+ \S+/, this.joinArguments)
      .replaceAll(/\b([a-f0-9]{12}|old-[a-f0-9]{8})\b/g, (id) => this.copyIds.get(id) ?? id)
    const { code, stdout } = await (host === 0
      ? this.runOnLaptop(directory, typed)
      : runInPageShell(this.lab.host(host), directory, typed))
    if (code === 0) this.transcript.push({ command, output: stdout })
    this.joinArguments = /SWMTKN-\S+ \S+/.exec(stdout)?.[0] ?? this.joinArguments
    const [shownId, printedId] = [output, stdout].map((text) => newCopyId.exec(text)?.[1])
    if (shownId && printedId) this.copyIds.set(shownId, printedId)
    const printed = withoutProgressBars(stdout).replaceAll(this.root, '')
    return { code, printed, isAsShown: code === 0 && matchesPage(printed, output) }
  }

  private runOnLaptop(directory: string, typed: string): Promise<Outcome> {
    if (this.laptop) return runInPageShell(this.lab.outside, directory, joinWords([this.laptop, 'bash', '-c', typed]))
    assert.ok(this.ssh, 'a page with a laptop needs serveSsh')
    const env = { ...this.ssh.env, SKEP_HOST: '', DOCKER_HOST: '' }
    return runInPageShell(this.lab.outside, directory, `mount --bind ${this.root}/hosts /etc/hosts && ${typed}`, env)
  }

  private withLabPaths(text: string): string {
    const moved = text.replaceAll(hostPath, `${this.root}$1`)
    for (const [path] of moved.matchAll(repositoryPath))
      assert.ok(path.startsWith(this.root), `${path} is outside of the lab: use one of ${hostDirectories.join(', ')}`)
    return moved
  }
}

interface CommandResult {
  code: number | null
  printed: string
  isAsShown: boolean
}
