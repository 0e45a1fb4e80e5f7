import { alignedDelayMs } from '#base/clock.js'
import { boundPathsOf } from '#model/data/bound-paths.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { Availability, type Node } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Service } from '#model/service.js'
import { isWanted } from '#model/task.js'
import { fitsSameTasks } from '../../orchestrator/rules/placement.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { refreshPaths } from '../rules/path-survey.js'

const tickMs = 10_000
/** The paths of a service for which nobody waits are checked at every so many ticks. */
const idleTicks = 30

const bindsPaths = (service: Service): boolean => boundPathsOf(volumeUserOf(service, 1)).length > 0
const listRecordedIds = ({ paths }: Node): string[] => paths?.findings.map(({ serviceId }) => serviceId) ?? []

/** Keeps the nodes' gaps current for the parts that do not ask first: drains that wait, the balancer and standby copies. */
class PathChecker implements LoopHandler {
  readonly name = 'path checker'
  readonly ignoresTasks = true
  private readonly jobs: Jobs<string[]>
  private readonly bindingIds = new Set<string>()
  private readonly dueIds = new Set<string>()
  private ticks = 0

  constructor(
    private readonly deps: LoopDeps & AskDeps,
    private readonly loop: Loop,
  ) {
    this.jobs = loop.jobs({
      run: (ids) => refreshPaths(deps, ids),
      onFailure: (ids, err) => {
        deps.log.warn('cannot record the paths that nodes lack', { err })
        this.markDue(ids)
      },
      pauseMs: () => tickMs,
    })
  }

  reset(tx: ReadTx): void {
    this.bindingIds.clear()
    for (const service of tx.list('service')) if (bindsPaths(service)) this.bindingIds.add(service.id)
    this.markDue([...this.bindingIds, ...tx.list('node').flatMap(listRecordedIds)])
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const { id, spec } = change.object
      if (change.action === 'update' && change.old.spec === spec) return
      const binds = change.action !== 'remove' && bindsPaths(change.object)
      if (binds || this.bindingIds.delete(id)) this.dueIds.add(id)
      if (binds) this.bindingIds.add(id)
    } else if (change.table === 'directoryLocation') {
      const service = this.deps.store.view().byName('service', change.object.serviceName)
      if (service) this.dueIds.add(service.id)
    } else if (change.table === 'stackRestore') {
      if (change.old?.isMixed && !change.object.isMixed) this.markDue(this.bindingIds)
    } else if (change.table === 'node' && this.bindingIds.size > 0) {
      const { old, object: node } = change
      if (old?.status.state !== node.status.state || !fitsSameTasks(old, node)) this.markDue(this.bindingIds)
    }
  }

  run(): Promise<void> {
    const { clock, store } = this.deps
    if (this.dueIds.size > 0 && !this.jobs.has('survey')) {
      this.jobs.start('survey', [...this.dueIds])
      this.dueIds.clear()
    }
    if (this.bindingIds.size > 0 && store.view().count('node') > 1)
      this.loop.wakeWithin('tick', alignedDelayMs(clock, tickMs), () => this.tick())
    return Promise.resolve()
  }

  private tick(): void {
    const view = this.deps.store.view()
    const recordedIds = new Set(view.list('node').flatMap(listRecordedIds))
    if (++this.ticks % idleTicks === 0) this.markDue([...this.bindingIds, ...recordedIds])
    else this.markDue([...recordedIds].filter((id) => isWaiting(view, id)))
  }

  private markDue(ids: Iterable<string>): void {
    for (const id of ids) this.dueIds.add(id)
  }
}

/** Whether a task of the service has no node, or a drained one. */
function isWaiting(tx: ReadTx, serviceId: string): boolean {
  return tx
    .tasksByService(serviceId)
    .filter(isWanted)
    .some(({ nodeId }) => nodeId === '' || tx.get('node', nodeId)?.spec.availability === Availability.drain)
}

/** The loop that records which nodes lack the paths that services bind. Start it while leading. */
export function pathCheckerLoop(deps: LoopDeps & AskDeps): StoreLoop {
  return new StoreLoop(deps, PathChecker)
}
