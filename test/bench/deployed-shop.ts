import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import type { Lab } from '../lab/lab.js'
import { environment } from '../lab/lab-host.js'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { eventually } from '../support/eventually.js'
import { LabClient } from '../support/http/lab-client.js'
import { copyForAllUsers } from '../lab/public-copy.js'
import { shopImages } from '../support/images/application-images.js'
import { startMirror } from '../support/images/public-images.js'
import { uploadImage } from '../support/registries/upload-image.js'
import { emptyWriteCache, getJson, type MeasuredEngine } from './measured-engine.js'
import { SteadyVisitor } from './steady-visitor.js'

export interface NewVersion {
  /** From the command's start until a visitor has the new page. */
  servedMs: number
  endedMs: number
  failures: string[]
  slowestRequestMs: number
}

export interface SameVersion {
  endedMs: number
  startedContainers: number
}

const commandMaxMs = 600_000
/** scripts/bench.sh installs Docker's current clients there. */
const clients = join(repositoryRoot, '.cache')
const plugins = { 'docker-compose': 'compose-5', 'docker-buildx': 'debian-buildx' }

/** A copy of examples/shop on one engine, which `skep deploy` or `docker compose up -d --build` deploys. */
export class DeployedShop {
  private readonly directory: string
  private version = 1

  private constructor(
    private readonly engine: MeasuredEngine,
    private readonly command: readonly string[],
  ) {
    this.directory = join(engine.host.folder, 'shop')
    copyForAllUsers(join(repositoryRoot, 'examples/shop'), this.directory)
    // The visitor comes from another machine.
    const file = join(this.directory, 'compose.yml')
    writeFileSync(file, readFileSync(file, 'utf8').replace('127.0.0.1:8000', '8000'))
  }

  /** Deploys the first version. The engine has to run, with a mirror that has the shop's images. */
  static async create(engine: MeasuredEngine): Promise<DeployedShop> {
    const { host, name } = engine
    const daemon = ['-H', `unix://${host.socketPath}`]
    // Otherwise each build of Docker's would ask the registry for its base.
    await host.docker('pull', '-q', 'python:3.13-slim')
    if (name === 'skep') {
      await host.skep('swarm', 'init')
      const shop = new DeployedShop(engine, [join(programsFolder, 'skep'), ...daemon, 'deploy'])
      await shop.deploy()
      return shop
    }
    const compose = [installCompose(engine), ...daemon, 'compose']
    const shop = new DeployedShop(engine, [...compose, 'up', '-d', '--build'])
    // Otherwise Compose would look for the worker's image in a registry.
    await shop.run([...compose, 'build'])
    await shop.deploy()
    return shop
  }

  /** Changes one line, and deploys it under the eyes of a visitor. */
  async deployNewVersion(browser: LabClient): Promise<NewVersion> {
    await eventually('the shop answers', () => browser.expect(200, '/'), { timeoutMs: 60_000 })
    writeFileSync(join(this.directory, 'shop/__init__.py'), `VERSION = ${++this.version}\n`)
    emptyWriteCache()
    const visitor = new SteadyVisitor(browser, `<h1>Shop, version ${this.version}</h1>`)
    const startMs = performance.now()
    let endedMs: number
    try {
      endedMs = await this.deploy()
      await eventually('a visitor gets the new version', () => visitor.seenAtMs !== undefined, { timeoutMs: 60_000 })
    } finally {
      await visitor.stop()
    }
    const servedMs = must(visitor.seenAtMs, 'the new version was seen') - startMs
    return { servedMs, endedMs, failures: visitor.failures, slowestRequestMs: visitor.slowestMs }
  }

  async deploySameVersion(): Promise<SameVersion> {
    emptyWriteCache()
    const sinceMs = Date.now()
    const endedMs = await this.deploy()
    let startedContainers = 0
    for (const { Id: id } of await getJson<ContainerSummary[]>(this.engine, '/containers/json?all=1')) {
      const { State: state } = await getJson<ContainerInspectResponse>(this.engine, `/containers/${id}/json`)
      if (Date.parse(state?.StartedAt ?? '') >= sinceMs) startedContainers++
    }
    return { endedMs, startedContainers }
  }

  /** Returns the command's duration in milliseconds. */
  private async deploy(): Promise<number> {
    const startMs = performance.now()
    await this.run(this.command)
    return performance.now() - startMs
  }

  private async run(command: readonly string[]): Promise<void> {
    await this.engine.host.runOk('env', ['-C', this.directory, ...command], { timeoutMs: commandMaxMs })
  }
}

/** Starts a registry mirror with the shop's images. */
export async function fillMirror(lab: Lab): Promise<void> {
  const { outside } = lab
  using mirror = new LabClient(outside, `http://${await startMirror(lab)}`, { address: outside.publicAddress })
  for (const makeRecipe of shopImages) await uploadImage(mirror, makeRecipe())
}

/** Gives Docker's client its plugins on this host, and returns the client's path. */
function installCompose({ host }: MeasuredEngine): string {
  const directory = join(environment(host.folder)['DOCKER_CONFIG'] ?? '', 'cli-plugins')
  mkdirSync(directory, { recursive: true })
  for (const [name, installed] of Object.entries(plugins))
    symlinkSync(join(clients, installed, 'bin', name), join(directory, name))
  return join(clients, 'docker-29/bin/docker')
}
