import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { execOk } from '#sys/exec.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { joinSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive, type ImageRecipe } from '../../support/images/busybox-image.js'
import { timed } from '../move.js'
import { DiskImage } from './disk-image.js'
import { diskBytesPerSecond, Limits, memoryBytes } from './limits.js'

export const patiently = { timeoutMs: 900_000 }
const daemonFlags = ['--log-level', 'info']
/** The daemon is at rest once it uses less than a tenth of a core for this long. */
const restMs = 400

/** A release of skep, as the commands that start its two programs. */
export interface Release {
  name: string
  daemon: readonly string[]
  command: readonly string[]
}

/** A swarm of one host with little memory and a slow disk. Its command line and its clients run outside the limits. */
export class SmallHost implements AsyncDisposable {
  readonly host: LabHost
  readonly limits: Limits

  private constructor(
    readonly lab: Lab,
    private readonly release: Release,
  ) {
    this.host = lab.host(1)
    this.limits = new Limits(`/${lab.name}`, this.host.dataRoot)
  }

  static async start(release: Release, disk: DiskImage, images: readonly ImageRecipe[]): Promise<SmallHost> {
    // A daemon starts in its host's folder.
    const daemon = ['sh', '-ec', '[ ! -e limits.sh ] || . ./limits.sh; exec "$@"', 'sh', ...release.daemon]
    const lab = await Lab.create({ hosts: 2, daemon })
    let small: SmallHost | undefined
    try {
      await disk.mount(lab.host(1).dataRoot)
      small = new SmallHost(lab, release)
      await small.checkLimits()
      await small.startSwarm(images)
      return small
    } catch (thrown) {
      await (small ? small[Symbol.asyncDispose]() : Lab.remove(lab.name))
      throw thrown
    }
  }

  /** Runs the command line. Throws if it fails. */
  async skep(...args: string[]): Promise<string> {
    const [program = '', ...first] = this.release.command
    const words = [...first, '-H', `unix://${this.host.socketPath}`, ...args]
    const { code, signal, stdout, stderr } = await this.host.run(program, words, patiently)
    if (code === 0) return stdout
    throw new Error(`${stderr.trim() || `skep ${args[0]} has ended with ${signal ?? code}`}\n${stdout}`)
  }

  /** Runs a script under the limits, in the host's folder. Throws if it fails. */
  runScript(script: string, ...args: string[]): Promise<string> {
    const lines = [this.limits.joinScript('others'), `cd ${this.host.folder}`, script]
    return this.host.runOk('sh', ['-ec', lines.join('\n'), 'sh', ...args], patiently)
  }

  /** The repository is on the machine's own disk, which stands for a bucket. */
  async setUpBackups(): Promise<void> {
    const { folder } = this.lab
    await this.skep('backup', 'setup', join(folder, 'repository'), '--recovery-file', join(folder, 'recovery'))
  }

  /** It has no limits. Its disk is its own, so that the room for a copy does not depend on how full the machine's is. */
  async addSecondHost(): Promise<void> {
    if (this.lab.host(2).running) return
    await (await DiskImage.create(this.lab.host(2).folder)).mount(this.lab.host(2).dataRoot)
    await this.lab.host(2).startDaemon(daemonFlags)
    await joinSwarm(this.lab.host(2), this.host)
  }

  async flushDisk(): Promise<void> {
    await execOk('sync', ['-f', this.host.dataRoot])
  }

  async emptyCache(): Promise<void> {
    await this.flushDisk()
    this.limits.emptyCache()
  }

  /** The CPU time of the daemon and its programs, including what they do after the command has ended. */
  async measureCpuMs(work: () => Promise<unknown>): Promise<number> {
    const beforeMs = this.limits.cpuMs('daemon')
    await work()
    return (await this.waitForRest()) - beforeMs
  }

  /** Returns the daemon's CPU time at the start of its rest. */
  async waitForRest(): Promise<number> {
    const findRest = async (): Promise<number | undefined> => {
      const beforeMs = this.limits.cpuMs('daemon')
      await wait(restMs)
      return this.limits.cpuMs('daemon') - beforeMs < restMs / 10 ? beforeMs : undefined
    }
    return eventually('the daemon comes to rest', findRest, { ...patiently, everyMs: 0 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.limits[Symbol.dispose]()
    // Tests check for leaks, not benchmarks.
    await Lab.remove(this.lab.name)
  }

  private async startSwarm(images: readonly ImageRecipe[]): Promise<void> {
    const archive = join(this.lab.folder, 'images.tar')
    writeFileSync(archive, await busyboxArchive([...images]))
    writeFileSync(join(this.host.folder, 'limits.sh'), this.limits.joinScript('daemon'))
    await this.host.startDaemon(daemonFlags)
    await this.skep('load', '-i', archive)
    await this.skep('swarm', 'init', '--advertise-addr', this.host.address)
  }

  /** Throws unless buffered writes, reads and the page cache keep to the limits. */
  private async checkLimits(): Promise<void> {
    const file = join(this.host.dataRoot, 'probe')
    const scripts = {
      writes: `head -c ${diskBytesPerSecond} /dev/zero >"$1"; sync -f "$1"`,
      reads: 'cat "$1" >/dev/null',
    }
    for (const [what, script] of Object.entries(scripts)) {
      await this.emptyCache()
      const ms = await timed(() => this.runScript(script, file))
      // The kernel allows a short burst.
      if (ms < 750) throw new Error(`the disk's limit does not hold: the ${what} of a second took ${Math.round(ms)} ms`)
    }
    // Holes fill the page cache without the disk.
    const fill = `truncate -s ${1.25 * memoryBytes} "$1"; cat "$1" >/dev/null; fincore -nbo RES "$1"; rm "$1"`
    const cachedBytes = Number(await this.runScript(fill, file))
    if (!(cachedBytes <= memoryBytes))
      throw new Error(`the memory's limit does not hold: ${cachedBytes} bytes are cached`)
  }
}
