import { strict as assert } from 'node:assert'
import { runAskedCheck } from '#agent/executor/asked-check.js'
import { MemberVerdict } from '#agent/executor/member-verdict.js'
import { unlessAborted } from '#base/abort.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { findPrimary, listClaimants } from '#manager/dispatcher/primary-claims.js'
import { StatusBatcher } from '#manager/dispatcher/status-batcher.js'
import { judgeService } from '#manager/monitoring/problems/judge.js'
import type { Control } from '#model/control.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { Node } from '#model/node.js'
import { Answers } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec, UpdateConfig } from '#model/service.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import type { TrafficProbe } from '#model/services/traffic-check.js'
import { TaskState } from '#model/task-state.js'
import { isWanted, type Task, type TrafficStatus } from '#model/task.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'

export const rightCheck = 'http=80/primary,primary,replica-http=80/replica'

export interface Wish {
  image?: string
  check?: string
  update?: Partial<UpdateConfig>
  isCluster?: boolean
  replicas?: number
}

export function specOf({
  image = 'v1',
  check = rightCheck,
  update,
  isCluster = true,
  replicas = 3,
}: Wish = {}): ServiceSpec {
  return serviceSpec('db', {
    labels: isCluster ? { 'skep.cluster': 'true' } : {},
    mode: { kind: 'replicated', replicas },
    update: { ...defaultUpdateConfig, ...update },
    task: taskSpec({
      container: containerSpec({ image, labels: check === '' ? {} : { 'skep.traffic-check': check } }),
      restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
      placement: { constraints: [], preferences: [], maxReplicas: 1, platforms: [] },
    }),
  })
}

export const imageOf = (task: Task): string => task.spec.container?.image ?? ''
const withStatus = (status: number): TrafficStatus =>
  status === 200 ? { passes: true, reason: '' } : { passes: false, reason: `HTTP status ${status}` }

/**
 * A leader, and the service `db`, whose program serves `/primary` and `/replica` on port 80. Its results go through the
 * agent's verdicts and the dispatcher's writer.
 */
export class Database implements AsyncDisposable {
  readonly control: Control
  /** The slots whose running tasks were told to stop, in order. */
  readonly stopped: number[] = []
  /** The slots whose program says that it is the primary. */
  primaries = new Set([1])
  /** Whether a task takes the role when the primary has stopped. */
  mayLead: (task: Task) => boolean = () => true
  /** Whether a task has its port open although it is not the primary. */
  listens: (task: Task) => boolean = () => true
  lags: (task: Task) => boolean = () => false
  failsHealthCheck: (task: Task) => boolean = () => false
  /** The nodes that neither report nor answer. */
  readonly silent = new Set<string>()
  /** How long nodes take to run a check for the leader. */
  answerMs = 0
  private readonly verdicts = new Map<string, MemberVerdict>()
  private readonly reports: StatusBatcher

  private constructor(readonly manager: TestManager) {
    const { store, clock, ids, raft: cluster } = manager
    this.control = controlFixture({ store, clock, ids, cluster }).control
    this.reports = new StatusBatcher(store, clock, 'm1', nullLogger, (...question) => manager.askNode(...question))
    const never = (): Promise<never> => new Promise(() => undefined)
    const answers = new Answers(never)
      .set(questions.clock, () => clock.nowMs())
      .set(questions.trafficCheck, async ({ taskId, check }) => {
        if (this.answerMs > 0) await new Promise<void>((resolve) => clock.setTimer(this.answerMs, resolve))
        const task = must(store.view().get('task', taskId), 'the task exists')
        return runAskedCheck((_, { probe }) => Promise.resolve(this.answer(task, probe)), task, check)
      })
    manager.askNode = (nodeId, kind, body, signal) =>
      unlessAborted(this.silent.has(nodeId) ? never() : answers.answer(kind, body), signal)
    store.watch((event) => {
      if (event.table !== 'task' || event.old?.status.state !== TaskState.running) return false
      if (!isWanted(event.old) || (isWanted(event.object) && event.object.status.state === TaskState.running))
        return false
      if (event.object.status.state === TaskState.running) this.stopped.push(event.object.slot)
      this.primaries.delete(event.object.slot)
      return false
    })
  }

  /** Without a wish, nothing is deployed. */
  static async start(wish?: Wish, nodes = 3): Promise<Database> {
    const db = new Database(await TestManager.lead(nodes))
    if (wish) await db.deploy(wish, 8)
    return db
  }

  get service(): Service {
    return must(this.manager.store.view().byName('service', 'db'), 'db exists')
  }

  get running(): Task[] {
    return this.manager.running(this.service.id).sort((a, b) => a.slot - b.slot)
  }

  /** The slot that gets the clients. */
  get served(): number | undefined {
    const view = this.manager.store.view()
    return findPrimary(view, listClaimants(view, this.service.id))?.slot
  }

  get state(): string | undefined {
    return this.service.updateStatus?.state
  }

  get verdict(): string {
    const { outcome = '', message = '' } = this.service.rollouts?.recent.at(-1) ?? {}
    return outcome === 'failed' ? `${outcome}: ${message}` : outcome
  }

  /** The messages of the faults that have lasted. */
  get problems(): string[] {
    const view = this.manager.store.view()
    return judgeService(view, view.list('node'), this.service, this.manager.clock.nowMs())
      .filter(({ isPassing, level }) => !isPassing && level === 'problem')
      .map(({ message }) => message)
  }

  task(slot: number): Task {
    return must(
      this.running.find((task) => task.slot === slot),
      `db.${slot} runs`,
    )
  }

  async deploy(wish: Wish, seconds: number): Promise<void> {
    const request = { stack: 's', prune: true, secrets: [], configs: [], networks: [], removedServices: [] }
    assert.deepEqual((await this.control.apply({ ...request, services: [specOf(wish)] })).errors, [])
    await this.pass(seconds)
  }

  async rollBack(seconds: number): Promise<void> {
    const { meta, spec } = this.service
    await this.control.updateService('db', meta.version, spec, true)
    await this.pass(seconds)
  }

  async setStatus(nodeId: string, status: Partial<Node['status']>): Promise<void> {
    await this.manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, ...status } }))
  }

  async changeLeader(): Promise<void> {
    await this.manager.stop()
    this.manager.start()
    await this.manager.quiet()
  }

  /** Each task is checked once in a step. */
  async pass(seconds: number, stepSeconds = 2): Promise<void> {
    for (let passed = 0; passed <= seconds; passed += stepSeconds) {
      await this.manager.pass(passed === 0 ? 1 : stepSeconds * 1_000, Infinity)
      const next = this.primaries.size === 0 && this.running.find((task) => this.mayLead(task))
      if (next) this.primaries.add(next.slot)
      for (const task of this.running) await this.check(task)
      await this.manager.quiet()
    }
  }

  async check(task: Task): Promise<void> {
    if (this.silent.has(task.nodeId)) return
    const [check, nowMs] = [trafficCheckOf(task), this.manager.clock.monotonicMs()]
    const verdict = check && (this.verdicts.get(task.id) ?? new MemberVerdict(check, undefined))
    if (verdict) {
      this.verdicts.set(task.id, verdict)
      verdict.note(this.answer(task, check.probe), nowMs)
      if (check.replica && verdict.isReplica) verdict.noteReplica(this.answer(task, check.replica), nowMs)
    }
    const health = this.failsHealthCheck(task) && { failsHealthCheck: true }
    const container = { containerId: task.id, pid: 1, exitCode: 0, ...health }
    const status = { ...task.status, container, ...(verdict?.status && { traffic: verdict.status }) }
    const isAnswerLate = this.silent.size > 0 || this.answerMs > 0
    const reported = this.reports.report(task.nodeId, [{ taskId: task.id, status }])
    if (isAnswerLate) await this.manager.pass(100)
    await reported
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.manager[Symbol.asyncDispose]()
  }

  private answer(task: Task, probe: TrafficProbe): TrafficStatus {
    if (probe.kind === 'command') return { passes: false, reason: 'the command exits with code 1' }
    const isPrimary = this.primaries.has(task.slot)
    if (probe.port !== 80 || !(isPrimary || this.listens(task)))
      return { passes: false, reason: `port ${probe.port} refuses connections`, away: 'silent' }
    const path = probe.kind === 'http' ? probe.path : ''
    if (path === '/primary' || (path === '/leader' && imageOf(task) !== 'v1')) return withStatus(isPrimary ? 200 : 503)
    if (path === '/replica') return withStatus(!isPrimary && this.primaries.size > 0 && !this.lags(task) ? 200 : 503)
    // No task passes `/never`, and each fails it just as a replica fails the right check.
    return withStatus(path === '/never' ? 503 : 404)
  }
}
