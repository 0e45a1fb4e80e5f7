import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { Scope } from '#base/scope.js'
import { splitWords } from '#base/words.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import type { AskSites } from '#model/stacks/proof.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine, type LineOptions } from '../cli/support/run-line.js'
import { WatchedSwarm } from '../manager/monitoring/problems/fixture.js'

const waitMaxSeconds = 900
const stepSeconds = 5

/**
 * The real command line, API, store and loops of a leader, with its problems. It is a `Terminal` for `followAdvice`.
 * The tasks of images whose names begin with `bad` fail, those of `job` complete, and all others run.
 */
export class AdvisedSwarm implements AsyncDisposable {
  readonly scope = new Scope()
  readonly folder = mkdtempSync(join(tmpdir(), 'skep-advice-'))
  readonly failing = new Set(['bad:1'])

  private constructor(
    readonly daemon: ManagerDaemon,
    readonly watched: WatchedSwarm,
  ) {
    this.scope.defer(() => rmSync(this.folder, { recursive: true }))
    this.scope.use(daemon)
    this.scope.use(watched)
    daemon.manager.agent.behave = ({ spec }) => {
      const image = spec.container?.image ?? ''
      return this.failing.has(image) ? 'fail' : image.startsWith('job') ? 'complete' : 'run'
    }
  }

  static async start(nodes = 1, askSites?: AskSites): Promise<AdvisedSwarm> {
    const daemon = await startManagerDaemon(nodes, undefined, undefined, askSites)
    const watched = new WatchedSwarm(daemon.manager)
    await watched.beginTerm()
    return new AdvisedSwarm(daemon, watched)
  }

  trySkep(...words: string[]): ReturnType<typeof runLine> {
    return this.run(words)
  }

  run(words: string[], options: LineOptions = {}): ReturnType<typeof runLine> {
    return runLine(words, { host: this.daemon.host, ...options })
  }

  /** Returns all output of a command that has to exit with `wantedCode`. */
  async skep(line: string, wantedCode = 0, options: LineOptions = {}): Promise<string> {
    const { code, stdout, stderr } = await this.run(splitWords(line), options)
    assert.equal(code, wantedCode, `skep ${line}\n${stdout}${stderr}`)
    await this.daemon.manager.quiet()
    return stdout + stderr
  }

  /** Returns the path of the file. */
  write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text)
    return join(this.folder, name)
  }

  /** Deploys a Compose file as the stack `shop`. */
  deploy(file: object, wantedCode = 0, flags = '', options: LineOptions = {}): Promise<string> {
    const path = this.write('compose.yml', JSON.stringify(file))
    return this.skep(`stack deploy --detach --yes --resolve-image never -c ${path} ${flags} shop`, wantedCode, options)
  }

  /** Deploys the first version of a stack, waits until it has worked, and protects it as the guides recommend. */
  async found(file: object): Promise<void> {
    await this.deploy(file)
    await this.skep('stack protect shop')
    await this.watched.pass(10)
  }

  service(name: string): Service {
    return must(this.daemon.manager.store.view().byName('service', name), `there is the service ${name}`)
  }

  running(name: string): Task[] {
    return this.daemon.manager.running(this.service(name).id)
  }

  /** The images of the service's running tasks, sorted. */
  images(name: string): string {
    return this.running(name)
      .map(({ spec }) => spec.container?.image)
      .sort()
      .join()
  }

  /** Lets the running tasks of a service fail once. */
  async crash(name: string): Promise<void> {
    for (const { id } of this.running(name)) await this.daemon.manager.agent.end(id, TaskState.failed)
  }

  /** Lets time pass until there is the problem, and returns what a user reads of it. */
  async problem(code: string): Promise<string> {
    await this.waitUntil(`there is the problem ${code}`, () => this.listOpen(code).length > 0)
    return this.show(this.listOpen(code))
  }

  /** Lets time pass until the problem has ended. */
  resolved(code: string): Promise<void> {
    return this.waitUntil(`the problem ${code} ends`, () => this.listOpen(code).length === 0)
  }

  async waitUntil(what: string, isDone: () => boolean): Promise<void> {
    for (let seconds = 0; !isDone(); seconds += stepSeconds) {
      assert.ok(seconds < waitMaxSeconds, `in vain: ${what}\n${this.show(this.watched.rows().filter(isOpenProblem))}`)
      await this.daemon.manager.pass(stepSeconds * 1000, stepSeconds * 500)
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.scope[Symbol.asyncDispose]()
  }

  private listOpen(code: string): Problem[] {
    return this.watched.rows().filter((row) => isOpenProblem(row) && row.code === code)
  }

  private show(problems: readonly Problem[]): string {
    return problems.map(({ code, message, remedy }) => `${code}: ${message}\n${remedy}`).join('\n')
  }
}
