import { getOrCreate } from '#base/get-or-create.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { isJobMode, isUpdateOver, type Service, type ServiceSpec, type TaskSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { impossibleConstraint } from './mistakes.js'
import { kindOfImage } from './specs.js'

/** Longer than the monitor time of any update, and than the life of any program that crashes. */
const provenAfterMs = 5_000

const versionOf = ({ container, placement }: TaskSpec): string =>
  `${container?.image}${placement?.constraints.includes(impossibleConstraint) ? ' on no node' : ''}`

/**
 * Once a service has worked, it or its rollback has a version that has run, however many changes fail. The evidence is what
 * tasks did, and not the managers' own record.
 */
export class KeepsWorkingVersion {
  /** By the id of each service, the versions of which a task has run. */
  private readonly versions = new Map<string, Set<string>>()
  private readonly runningSinceMs = new Map<string, number>()
  private readonly worked = new Set<string>()

  constructor(
    private readonly nowMs: () => number,
    private readonly violation: (what: string) => void,
  ) {}

  /** Whether the service has worked, but never with the version that it has now. */
  hasFailedChange({ id, spec }: Service): boolean {
    return this.worked.has(id) && !this.hasRun(id, spec)
  }

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'task' && event.object.status.state === TaskState.running) {
      const { id, serviceId, spec } = event.object
      getOrCreate(this.versions, serviceId, () => new Set()).add(versionOf(spec))
      getOrCreate(this.runningSinceMs, id, this.nowMs)
    }
    if (event.table !== 'service' || event.action !== 'update' || isJobMode(event.object.spec.mode)) return
    const { id, spec, previousSpec } = event.object
    if (this.works(view, event.old)) this.worked.add(id)
    if (!this.hasFailedChange(event.object) || this.hasRun(id, previousSpec)) return
    const target = previousSpec ? versionOf(previousSpec.task) : 'nothing'
    this.violation(
      `${spec.name} has worked, but neither with ${versionOf(spec.task)} nor with its rollback to ${target}`,
    )
  }

  private hasRun(id: string, spec: ServiceSpec | undefined): boolean {
    return spec !== undefined && this.versions.get(id)?.has(versionOf(spec.task)) === true
  }

  private works(view: ReadTx, { id, spec, specVersion, updateStatus, canary }: Service): boolean {
    if (canary || !isUpdateOver(updateStatus?.state) || kindOfImage(spec.task) === 'crash') return false
    return view
      .tasksByService(id)
      .some(
        (task) =>
          task.specVersion === specVersion &&
          task.status.state === TaskState.running &&
          this.nowMs() - (this.runningSinceMs.get(task.id) ?? Infinity) >= provenAfterMs,
      )
  }
}
