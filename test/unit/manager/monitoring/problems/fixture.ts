import { must } from '#base/assert.js'
import { problemLoop, type ProblemLoopDeps } from '#manager/monitoring/problems/problem-loop.js'
import { RequestFigures } from '#manager/monitoring/usage/request-figures.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import type { Node } from '#model/node.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import { digestOfFindings } from '#model/monitoring/problem-text.js'
import { questions } from '#model/questions/questions.js'
import { TaskState } from '#model/task-state.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import type { Failure } from '#model/monitoring/failure.js'
import { errorFields } from '#model/monitoring/failure-message.js'

/** A leader with its problem loop, and nodes that report what a test gives them. */
export class WatchedSwarm implements AsyncDisposable {
  readonly findings = new Map<string, Finding[]>()
  readonly aheadMs = new Map<string, number>()
  loops: ReturnType<ProblemLoopDeps['listLoops']> = []
  examinations = 0
  /** The figures of the manager that has begun the term. */
  requests!: RequestFigures
  private loop: AsyncDisposable | undefined

  constructor(readonly manager: TestManager) {}

  static async start(nodes = 3): Promise<WatchedSwarm> {
    const swarm = new WatchedSwarm(await TestManager.lead(nodes))
    await swarm.beginTerm()
    return swarm
  }

  /** Starts a new loop, which knows only the store. */
  async beginTerm(): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    this.requests = new RequestFigures({ ...this.manager.deps, oldestFreshMs: () => 0 })
    const loop = problemLoop({
      ...this.manager.deps,
      requests: this.requests,
      listLoops: () => this.loops,
      findingsDigestOf: (id) => digestOfFindings(this.findings.get(id) ?? []),
      askNode: (id, kind, body) =>
        noAnswers()
          .set(questions.clock, () => this.manager.clock.nowMs() + (this.aheadMs.get(id) ?? 0))
          .set(questions.doctor, () => {
            this.examinations++
            return { Hostname: id, NodeID: id, DataPathMtu: 1500, Findings: this.findings.get(id) ?? [] }
          })
          .answer(kind, body),
    })
    this.loop = loop
    loop.start()
    await this.manager.quiet()
  }

  pass(seconds: number): Promise<void> {
    return this.manager.pass(seconds * 1000, seconds > 100 ? 5_000 : 1_000)
  }

  rows(): Problem[] {
    return this.manager.store.view().list('problem')
  }

  row(id: string): Problem {
    return must(this.manager.store.view().get('problem', id), `there is the problem ${id}`)
  }

  /** `ID` or `ID < CAUSE` of each open problem. */
  open(): string[] {
    return this.rows()
      .filter(isOpenProblem)
      .map(({ id, causeId }) => (causeId === '' ? id : `${id} < ${causeId}`))
  }

  setState(id: string, state: Node['status']['state']): Promise<void> {
    return this.manager.setNode(id, (node) => ({ ...node, status: { state, message: '', address: '192.0.2.1' } }))
  }

  /** Fails the service's first task that should run. */
  async crash(name: string, failure: Failure = { kind: 'exited', exitCode: 1 }): Promise<void> {
    const { store, clock } = this.manager
    await store.update((tx) => {
      const task = must(
        tx.tasksByService(name).find(({ desiredState }) => desiredState <= TaskState.complete),
        'a task should run',
      )
      const times = { timestampMs: clock.nowMs(), appliedAtMs: clock.nowMs() }
      tx.update('task', {
        ...task,
        status: { ...task.status, ...times, state: TaskState.failed, ...errorFields(failure) },
      })
    })
    await this.manager.quiet()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    await this.manager[Symbol.asyncDispose]()
  }
}
