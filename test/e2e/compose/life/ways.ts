import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Service, Task } from '#model/engine-api/swarm.js'
import type { StackStatus } from '#model/monitoring/status-report.js'
import type { Outcome } from '../../../lab/lab-host.js'
import { running } from '../../../lab/swarm.js'
import { LabGitea } from '../../../support/sources/lab-gitea.js'
import type { Servers } from './servers.js'
import type { Shop } from './shop.js'

/** The followed stack has a site of its own, and leaves the ports to the other one. */
const pushedFile = `services:
  web: {ports: !reset [], x-http: !override pushed.localhost=8000}
  db: {ports: !reset []}
`

/** Staging builds the image name of production from another branch. It needs no database for that. */
const stagingFile = `services:
  web: {build: ., image: shop-app, command: sleep 1d, stop_signal: KILL, deploy: {update_config: {monitor: 1ms}}}
  worker: {image: shop-app, command: sleep 1d, stop_signal: KILL, deploy: {update_config: {monitor: 1ms}}}
`

/** What one way has made of a commit. */
export interface Deployment extends Outcome {
  /** The keys of the services that have new tasks, once for each task, without the migration. */
  started: string[]
  migrationRuns: number
}

export interface Deployments {
  byCommand: Deployment
  byPush?: Deployment
}

/**
 * Deploys each commit of the shop in two ways, which must agree: to the stack `shop` with `skep deploy`, and to the
 * stack `pushed` by a push to Gitea. At the same time, the stack `staging` builds the same image name from other code.
 * Without `pushed`, there is only the command.
 */
export class Ways implements Disposable {
  /** The owner has rolled the followed stack back, and resumes it with the next commit. */
  isHeld = false
  private startedGitea: LabGitea | undefined
  private readonly stagingDirectory: string
  private stagingVersion = 1_000

  constructor(
    private readonly servers: Servers,
    private readonly shop: Shop,
    private readonly pushed: Shop | undefined,
  ) {
    this.stagingDirectory = join(servers.laptop.projects, 'staging')
  }

  /** Makes the shop a repository, and deploys its first commit. */
  async start(): Promise<Outcome[]> {
    const { servers, stagingDirectory } = this
    const { directory } = this.shop
    this.shop.writeFiles(this.shop.serving)
    if (!this.pushed) return [await this.shop.deploy()]
    this.startedGitea = await LabGitea.start(servers.lab.outside)
    const files = { '.gitignore': '.env\n', 'compose.pushed.yml': pushedFile, 'compose.staging.yml': stagingFile }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
    await this.gitea.git(directory, 'init', '--quiet', '--initial-branch', 'main')
    await this.gitea.git(directory, 'remote', 'add', 'origin', this.gitea.urlOf('shop'))
    await this.commit(directory, 'Open the shop')
    await this.gitea.git(directory, 'worktree', 'add', '--quiet', '-b', 'staging', stagingDirectory)
    await this.push()
    await servers.laptop.skep('stack', 'grant', 'pushed', '--build', 'shop-app', '--route', 'pushed.localhost')
    await servers.laptop.skep('stack', 'grant', 'staging', '--build', 'shop-app')
    const variables = ['--env-file', join(directory, '.env'), '--env', 'DOMAIN=pushed.localhost']
    return Promise.all([
      this.shop.deploy(),
      this.follow('pushed', '--compose-file', 'compose.yml,compose.pushed.yml', ...variables),
      this.follow('staging', '--branch', 'staging', '--compose-file', 'compose.staging.yml'),
    ])
  }

  /** Commits the shop's files as they are, and deploys the commit in both ways. `command` takes the place of the plain one. */
  async deploy(subject: string, command = (): Promise<Outcome> => this.shop.deploy()): Promise<Deployments> {
    const { servers, shop, pushed } = this
    if (!pushed) return this.deployAgain(command)
    await this.commit(shop.directory, subject)
    await this.push()
    const [deployments] = await Promise.all([
      this.deployAgain(command),
      servers.laptop.skep('stack', 'sync', '--quiet', 'staging'),
    ])
    return deployments
  }

  /** Deploys the last commit in both ways. */
  async deployAgain(command = (): Promise<Outcome> => this.shop.deploy()): Promise<Deployments> {
    const { shop, pushed } = this
    const [byCommand, byPush] = await Promise.all([
      this.watch(shop, command),
      pushed && this.watch(pushed, () => this.syncPushed()),
    ])
    return { byCommand, ...(byPush && { byPush }) }
  }

  /** The commit that `skep status` names for a shop must have the code that serves. */
  async checkCommits(stacks: readonly StackStatus[]): Promise<void> {
    const { shop, pushed } = this
    if (!pushed) return
    for (const { Name: name, Versions: versions } of stacks) {
      if (name !== shop.name && name !== pushed.name) continue
      const commit = must(versions[0]?.Commit, `skep status names the commit of ${name}`)
      const code = await this.gitea.git(shop.directory, 'show', `${commit}:shop/__init__.py`)
      assert.equal(code.trim(), `VERSION = ${shop.serving.number}`, `skep status names a wrong commit of ${name}`)
    }
  }

  /** Reads the code in each container of the shop's image, also in those that no visitor can ask. */
  async checkCode(): Promise<void> {
    const { number } = this.shop.serving
    const [byCommand, byPush, staging] = await Promise.all(
      ['shop', 'pushed', 'staging'].map((one) => this.readCode(one)),
    )
    assert.deepEqual(byCommand, Object.fromEntries(this.shop.listProcesses().map((key) => [key, number])))
    if (!this.pushed) return
    assert.deepEqual(byPush, byCommand, 'the push and the command have led to different code')
    assert.deepEqual(staging, { web: this.stagingVersion, worker: this.stagingVersion })
  }

  [Symbol.dispose](): void {
    this.startedGitea?.[Symbol.dispose]()
  }

  private get gitea(): LabGitea {
    return must(this.startedGitea, 'Gitea runs')
  }

  private async commit(directory: string, subject: string): Promise<void> {
    await this.gitea.git(directory, 'add', '--all')
    await this.gitea.git(directory, 'commit', '--quiet', '--message', subject)
  }

  /** Pushes the shop's commit together with a new version of staging. */
  private async push(): Promise<void> {
    writeFileSync(join(this.stagingDirectory, 'shop/__init__.py'), `VERSION = ${++this.stagingVersion}\n`)
    await this.commit(this.stagingDirectory, 'Try something')
    await this.gitea.git(this.shop.directory, 'push', '--quiet', 'origin', 'main', 'staging')
  }

  private async syncPushed(): Promise<Outcome> {
    const { servers } = this
    if (this.isHeld) {
      // Without this, the swarm might resume with the commit that it has seen last.
      await servers.laptop.trySkep('stack', 'sync', 'pushed')
      await servers.laptop.skep('stack', 'resume', 'pushed')
      this.isHeld = false
    }
    return servers.laptop.trySkep('stack', 'sync', 'pushed')
  }

  private follow(stack: string, ...flags: string[]): Promise<Outcome> {
    const { gitea } = this
    const access = ['--cacert', gitea.certificatePath, '--password-stdin']
    const args = ['stack', 'follow', stack, gitea.urlOf('shop'), ...access, ...flags]
    return this.servers.laptop.run(args, { input: gitea.token })
  }

  private async watch(shop: Shop, deploy: () => Promise<Outcome>): Promise<Deployment> {
    const before = new Set((await this.listTasks(shop.name)).map(({ id }) => id))
    const runsBefore = await shop.countMigrationRuns()
    const outcome = await deploy()
    const started = (await this.listTasks(shop.name)).filter(
      ({ id, key }) => !before.has(id) && !/^migrate$|pre-start$/.test(key),
    )
    const migrationRuns = (await shop.countMigrationRuns()) - runsBefore
    return { ...outcome, started: started.map(({ key }) => key).sort(), migrationRuns }
  }

  /** The tasks that have got a container. */
  private async listTasks(stack: string): Promise<{ id: string; key: string }[]> {
    const [services, tasks] = await Promise.all([
      this.listServices(stack),
      this.servers.first.getJson<Task[]>('/tasks'),
    ])
    return services.flatMap(({ id, key }) =>
      tasks
        .filter(({ ServiceID, Status }) => ServiceID === id && Status?.ContainerStatus?.ContainerID)
        .map(({ ID = '' }) => ({ id: ID, key })),
    )
  }

  private async listServices(stack: string): Promise<{ id: string; key: string; image: string }[]> {
    const services = await this.servers.first.getJson<Service[]>('/services')
    return services.flatMap(({ ID: id = '', Spec: { Name: name = '', TaskTemplate: task } = {} }) =>
      name.startsWith(`${stack}_`)
        ? [{ id, key: name.slice(stack.length + 1), image: task?.ContainerSpec?.Image ?? '' }]
        : [],
    )
  }

  private async readCode(stack: string): Promise<Record<string, number>> {
    const { first } = this.servers
    const versions: Record<string, number> = {}
    for (const { id, key, image } of await this.listServices(stack)) {
      if (!image.startsWith('shop-app') || (await running(first, id)).length === 0) continue
      const code = await first.skep('service', 'exec', id, 'cat', 'shop/__init__.py')
      versions[key] = Number(/^VERSION = (\d+)/m.exec(code)?.[1])
    }
    return versions
  }
}
