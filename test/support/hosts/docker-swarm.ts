import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DockerEngine } from '../../bench/docker-engine.js'
import { nodes } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { busyboxArchive, type ImageRecipe } from '../images/busybox-image.js'
import { eventually } from '../eventually.js'
import type { Outcome } from '../../lab/run-program.js'

const flagsOfDocker = process.env['DOCKERD_FLAGS']?.match(/\S+/g) ?? []
/** Without this, Docker asks a registry before each task, also for an image that it has. */
const offline = { DOCKER_SERVICE_PREFER_OFFLINE_IMAGE: '1' }

interface RunningCommand {
  child: ChildProcess
  ended: Promise<{ code: number | null; output: string }>
  reached: (text: string) => Promise<void>
}

/** A swarm of real Docker engines and one of skep on all hosts of a lab. The first hosts manage both. */
export class TwoSwarms {
  private readonly engines: DockerEngine[]

  /** Both kinds of daemon get the `flags`. */
  constructor(
    readonly lab: Lab,
    readonly flags: readonly string[] = [],
  ) {
    this.engines = lab.hosts.map((host) => new DockerEngine(dockerSideOf(host), [...flagsOfDocker, ...flags], offline))
  }

  /** The flags that lead `skep migrate` to the lab's engines, and to no other. */
  get from(): string[] {
    return this.lab.hosts.flatMap(({ n, name }) => ['--from', `${name}=${this.engine(n).host.socketPath}`])
  }

  engine(n: number): DockerEngine {
    return this.engines[n - 1] as DockerEngine
  }

  /** Runs the docker client with the manager of Docker's swarm. */
  docker(...args: string[]): Promise<string> {
    return this.engine(1).host.docker(...args)
  }

  async start(managers = 1): Promise<void> {
    const first = this.lab.host(1)
    for (const engine of this.engines) await engine.start()
    await this.docker('swarm', 'init', '--advertise-addr', first.ipv4)
    const token = await this.docker('swarm', 'join-token', '-q', 'worker')
    for (const { host } of this.engines.slice(1)) await host.docker('swarm', 'join', '--token', token, first.ipv4)
    await Promise.all(this.lab.hosts.map((host) => host.startDaemon(this.flags)))
    const printed = await first.skep('swarm', 'init', '--advertise-addr', first.ipv4)
    const joining = /swarm join --token .*/.exec(printed)?.[0].split(' ') ?? []
    for (const host of this.lab.hosts.slice(1)) await host.skep(...joining)
    for (const { n, name } of this.lab.hosts.slice(1, managers)) {
      await this.docker('node', 'promote', await this.engine(n).host.docker('info', '-f', '{{.Swarm.NodeID}}'))
      await eventually(`${name} is promoted`, () => first.skep('node', 'promote', name))
    }
    await this.waitForNodes()
  }

  /** Starts `skep migrate` on the first host. `reached` resolves when it prints the text, and rejects if it ends without. */
  startMigrate(args: readonly string[]): RunningCommand {
    const host = this.lab.host(1)
    const command = [process.execPath, join(programsFolder, 'skep'), '-H', `unix://${host.socketPath}`, 'migrate']
    const child = host.spawn('sh', ['-c', 'exec "$@" 2>&1', 'sh', ...command, ...args, ...this.from])
    let output = ''
    child.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()))
    const ended = once(child, 'close').then(() => ({ code: child.exitCode, output }))
    const reached = (text: string): Promise<void> =>
      new Promise((resolve, reject) => {
        child.stdout?.on('data', () => output.includes(text) && resolve())
        child.once('close', () => reject(new Error(`the command has ended before "${text}":\n${output}`)))
      })
    return { child, ended, reached }
  }

  /** Runs `skep migrate`, checks its exit code, and returns what it has printed to both streams. */
  async migrate(wantedCode: number, ...args: string[]): Promise<string> {
    const { code, output } = await this.startMigrate(args).ended
    assert.equal(code, wantedCode, output)
    return output
  }

  /** Runs a command on the first host, as `followAdvice` needs it. `skep migrate` is led to the lab's engines. */
  trySkep(...words: string[]): Promise<Outcome> {
    return this.lab.host(1).trySkep(...words, ...(words.includes('migrate') ? this.from : []))
  }

  async waitForNodes(): Promise<void> {
    for (const manager of [this.lab.host(1), this.engine(1).host]) {
      const areReady = async (): Promise<boolean> =>
        (await nodes(manager)).filter(({ status }) => status === 'Ready').length === this.engines.length
      await eventually('all nodes are ready', areReady, { timeoutMs: 120_000, everyMs: 500 })
    }
  }

  async loadIntoDocker(recipes: ImageRecipe[], hosts: readonly number[]): Promise<void> {
    const path = join(this.lab.folder, 'images.tar')
    writeFileSync(path, await busyboxArchive(recipes))
    for (const n of hosts) await this.engine(n).host.docker('load', '-i', path)
  }

  /** Closes the lab too. */
  async close(): Promise<void> {
    try {
      await Promise.all(this.engines.map(({ host }) => host.tryDocker('swarm', 'leave', '--force')))
      await Promise.all(this.engines.map((engine) => engine.end()))
      for (const engine of this.engines) await engine.stop()
    } finally {
      await this.lab.close()
    }
  }
}

/** The same network namespace with a directory of its own, and so with other paths for a second daemon. */
export function dockerSideOf(host: LabHost): LabHost {
  const folder = join(host.folder, '..', `d${host.n}`)
  mkdirSync(folder, { recursive: true })
  return Object.create(host, { folder: { value: folder }, name: { value: `d${host.n}` } }) as LabHost
}
