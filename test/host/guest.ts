import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, openSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { eventually } from '../support/eventually.js'

/** The folder that disk.sh fills. */
export const diskFolder = process.env['SKEP_HOST_DISK'] ?? join(import.meta.dirname, '../../.cache/host')

/** An address outside of the guests, which answers "outside" on port 80. */
export const outside = '10.0.2.100'

const webPorts = [8080, 8081, 8082, 8083] as const
export type WebPort = (typeof webPorts)[number]

/** The settings that differ between the architectures. `scripts` is the directory with the architecture's disk.sh. */
const machines = {
  amd64: {
    folder: diskFolder,
    scripts: import.meta.dirname,
    emulator: 'qemu-system-x86_64',
    // On later processors, programs use wide vectors and copy memory with `rep movsb`. Both are slow to emulate.
    board: ['-machine', 'pc', '-cpu', 'Nehalem'],
    serialPort: 'ttyS0',
  },
  arm64: {
    folder: join(diskFolder, 'arm64'),
    scripts: join(import.meta.dirname, '../arm64'),
    emulator: 'qemu-system-aarch64',
    // Later processors authenticate pointers, which is very slow to emulate.
    board: ['-machine', 'virt', '-cpu', 'cortex-a57'],
    serialPort: 'ttyAMA0',
  },
}
export type Architecture = keyof typeof machines

const filesDiskName = 'files.img'
/** Always the same, because saved states know the size. */
const filesDiskBytes = 800e6
const skep = join(import.meta.dirname, '../../dist/skep')
const sshOptions = [
  ...['StrictHostKeyChecking=no', 'UserKnownHostsFile=/dev/null', 'LogLevel=ERROR', 'ConnectTimeout=300'],
  // A login costs a guest more than most commands do, so all share one connection. It ends with the guest.
  ...['ControlMaster=auto', 'ControlPersist=yes', 'StreamLocalBindUnlink=yes'],
].flatMap((option) => ['-o', option])

/** An emulated processor is 20 to 500 times slower than a real one, by what else the computer does. */
const guestTimeoutMs = 60 * 60_000

/** `eventually` at the pace of a guest, for which each question is much work. */
export function waitFor<T>(what: string, check: () => Promise<T | undefined | false>): Promise<T> {
  return eventually(what, check, { timeoutMs: guestTimeoutMs / 3, everyMs: 2_000 })
}

/** Writes the files of a folder to a disk of all guests. The guests mount it at /mnt when they start. */
export async function writeFilesDisk(folder: string, architecture: Architecture = 'amd64'): Promise<void> {
  const filesDisk = join(machines[architecture].folder, filesDiskName)
  rmSync(filesDisk, { force: true })
  writeFileSync(filesDisk, '')
  truncateSync(filesDisk, filesDiskBytes)
  await execOk('mkfs.ext4', ['-q', '-F', '-O', '^has_journal', '-d', folder, filesDisk])
}

/** A Debian machine in QEMU. Its changes and saved states are in a file beside the disk. */
export class Guest {
  private readonly login: readonly string[]
  readonly machine: (typeof machines)[Architecture]

  constructor(
    readonly number: 1 | 2,
    architecture: Architecture = 'amd64',
  ) {
    this.machine = machines[architecture]
    const sockets = ['-S', this.path('ssh'), '-L', `${this.path('sock')}:/run/skep.sock`]
    this.login = [
      '-i',
      join(this.folder, 'key'),
      '-p',
      String(this.sshPort),
      ...sshOptions,
      ...sockets,
      'root@127.0.0.1',
    ]
  }

  /** The directory of its disks. */
  get folder(): string {
    return this.machine.folder
  }

  get name(): string {
    return `skep${this.number}`
  }

  /** Its address on the wire to the other guest. */
  get address(): string {
    return `192.168.77.${this.number}`
  }

  get sshPort(): number {
    return 2200 + this.number
  }

  /** Port 443 of the guest as a client outside of it reaches it. */
  get httpsPort(): number {
    return 2240 + this.number
  }

  /** One of the guest's `webPorts` as a client outside of it reaches it. */
  forwardedPort(port: WebPort): number {
    return 2280 + 10 * webPorts.indexOf(port) + this.number
  }

  /** Starts the machine as it was after its first start, which takes seconds instead of minutes. */
  async startFresh(): Promise<void> {
    const disk = this.path('qcow2')
    const states = existsSync(disk) ? await execOk('qemu-img', ['snapshot', '-l', disk]) : ''
    if (states.includes('booted')) return this.restore('booted')
    rmSync(disk, { force: true })
    await execOk('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', 'raw', '-b', 'disk.img', disk])
    await this.power()
    await this.save('booted')
  }

  /** Starts the machine with its disk as it is. Resolves when it accepts commands. */
  async power(options: readonly string[] = []): Promise<void> {
    const log = openSync(this.path('qemu'), 'w')
    const machine = spawn(this.machine.emulator, [...this.machineOptions(), ...options], {
      cwd: this.folder,
      detached: true,
      stdio: ['ignore', log, log],
    })
    machine.unref()
    // The nice value of its session (sched(7), "autogroup"). Beside other tests, the guests take the longest.
    const share = `/proc/${machine.pid}/autogroup`
    if (existsSync(share)) writeFileSync(share, '-5')
    await eventually(
      'the guest accepts commands',
      async () => machine.exitCode !== null || (await this.run('true')).code === 0,
      { timeoutMs: guestTimeoutMs, everyMs: 500 },
    )
    if (machine.exitCode !== null) throw new Error(`QEMU ended: ${readFileSync(this.path('qemu'), 'utf8')}`)
    // What the guest knows of the disk may be older than its files.
    await this.output('umount -q /mnt; blockdev --flushbufs /dev/vdb && mount -o ro /dev/vdb /mnt')
  }

  /** Saves the machine: its memory, devices and disk. */
  save(state: string): Promise<void> {
    return this.monitor(`savevm ${state}`)
  }

  /** Halts the processor. Machines that talk to each other are all halted before one is saved. */
  halt(): Promise<void> {
    return this.monitor('stop')
  }

  /** Shuts the machine down in good order. */
  async shutDown(): Promise<void> {
    const { pid } = this
    // The connection may end before the command does.
    await this.run('systemctl poweroff')
    await this.off(pid)
  }

  /** Starts the machine as it was when this state was saved. */
  async restore(state: string): Promise<void> {
    await this.kill()
    await this.power(['-loadvm', state])
  }

  /** Makes this machine a copy of another, which is off, with its saved states. */
  async copy(other: Guest): Promise<void> {
    await execOk('cp', ['--sparse=always', other.path('qcow2'), this.path('qcow2')])
  }

  /** Forgets the machine. The next start is a first one. */
  removeDisk(): void {
    rmSync(this.path('qcow2'), { force: true })
  }

  /** A dying process loses its command line before its locks and ports, so this waits until it is wholly gone. */
  private async off(pid: number | undefined): Promise<void> {
    const isGone = (): boolean => pid === undefined || !existsSync(`/proc/${pid}`)
    await eventually('the guest is off', isGone, { timeoutMs: guestTimeoutMs, everyMs: 100 })
  }

  /** Ends the machine at once. */
  async kill(): Promise<void> {
    const { pid } = this
    if (pid !== undefined) process.kill(pid, 'SIGKILL')
    await this.off(pid)
  }

  get isRunning(): boolean {
    return this.pid !== undefined
  }

  /** Runs a shell command as root. */
  run(command: string): Promise<ExecResult> {
    return exec('ssh', [...this.login, command])
  }

  /** The output of a shell command. Throws if it fails. */
  output(command: string): Promise<string> {
    return execOk('ssh', [...this.login, command]).then((text) => text.trim())
  }

  /** The output of a skep command. It runs outside of the guest, where it is fast. */
  async skep(...words: string[]): Promise<string> {
    const env = { ...process.env, DOCKER_HOST: `unix://${this.path('sock')}` }
    return (await execOk(skep, words, { env })).trim()
  }

  /** A field of a container, such as `.State.Pid`. */
  inspect(container: string, field: string): Promise<string> {
    return this.skep('inspect', '-f', `{{${field}}}`, container)
  }

  /** Runs a command of QEMU's monitor. */
  private async monitor(command: string): Promise<void> {
    const socket = connect(this.path('monitor'))
    await once(socket, 'connect')
    let text = ''
    socket.on('data', (data: Buffer) => (text += data.toString('utf8')))
    const prompts = (count: number): Promise<unknown> =>
      eventually('QEMU answers', () => text.split('(qemu) ').length > count, { timeoutMs: guestTimeoutMs })
    await prompts(1)
    socket.write(`${command}\n`)
    await prompts(2)
    socket.destroy()
    if (/error/i.test(text)) throw new Error(`${command}: ${text}`)
  }

  private get pid(): number | undefined {
    const file = this.path('pid')
    const pid = existsSync(file) ? readFileSync(file, 'utf8').trim() : ''
    // The number may belong to another process by now.
    const commandLine = existsSync(`/proc/${pid}/cmdline`) ? readFileSync(`/proc/${pid}/cmdline`, 'utf8') : ''
    return pid !== '' && commandLine.includes(this.path('qcow2')) ? Number(pid) : undefined
  }

  private path(kind: string): string {
    return join(this.folder, `guest${this.number}.${kind}`)
  }

  private machineOptions(): string[] {
    const kernel = [
      ...['root=/dev/vda', 'rw', `console=${this.machine.serialPort}`, `systemd.hostname=${this.name}`],
      // Many servers have an interface of this name.
      'net.ifnames=0',
      // Turn off features that cost an emulated processor much time.
      ...['mitigations=off', 'nokaslr', 'no5lvl', 'nowatchdog', 'tsc=reliable', 'init_on_alloc=0', 'cryptomgr.notests'],
    ]
    const ofWeb = webPorts.map((port) => `${this.forwardedPort(port)}-:${port}`)
    const ports = [`${this.sshPort}-:22`, `${this.httpsPort}-:443`, ...ofWeb].map(
      (pair) => `hostfwd=tcp:127.0.0.1:${pair}`,
    )
    const network = ['user', 'id=net', 'restrict=on', ...ports, `guestfwd=tcp:${outside}:80-cmd:echo outside`]
    const wire = join(this.folder, 'wire')
    return [
      ...this.machine.board,
      ...['-smp', '1', '-m', '2G', '-nodefaults', '-display', 'none'],
      // The guest's clock follows what it has computed, so that a busy computer causes no time-outs in it.
      ...['-accel', 'tcg,tb-size=1024', '-icount', 'shift=1,sleep=on,align=off', '-rtc', 'clock=vm'],
      ...['-kernel', 'vmlinuz', '-initrd', 'initrd', '-append', kernel.join(' ')],
      ...['-drive', `file=${this.path('qcow2')},if=virtio,format=qcow2,cache=unsafe`],
      ...['-drive', `file=${join(this.folder, filesDiskName)},if=virtio,format=raw,readonly=on`],
      ...['-netdev', network.join(','), '-device', 'virtio-net-pci,netdev=net,romfile='],
      ...['-device', 'virtio-rng-pci'],
      // A wire to the other guest.
      '-netdev',
      `dgram,id=wire,local.type=unix,local.path=${wire}${this.number},remote.type=unix,remote.path=${wire}${3 - this.number}`,
      ...['-device', 'virtio-net-pci,netdev=wire,romfile='],
      ...['-serial', `file:${this.path('console')}`, '-monitor', `unix:${this.path('monitor')},server=on,wait=off`],
      ...['-pidfile', this.path('pid')],
    ]
  }
}
