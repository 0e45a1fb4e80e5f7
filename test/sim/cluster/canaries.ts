import { matchesPlacement } from '#manager/orchestrator/rules/placement.js'
import { slotKey } from '#manager/orchestrator/slots.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { isCanaryTask } from '#model/services/canary.js'
import { decisionsSince } from '#model/services/decision.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { nameOf } from './committed-state.js'
import { kindOfImage } from './specs.js'

/** A version that is not promoted gets no second slot. The figures decide once about each canary, and rightly. */
export class CanaryStaysSmall {
  private readonly decided = new Set<string>()

  constructor(private readonly violation: (what: string) => void) {}

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'service' && event.action === 'update') this.checkDecisions(event.old, event.object)
    if (event.table === 'task' && event.action === 'create') this.checkTask(view, event.object)
  }

  private checkDecisions(old: Service, next: Service): void {
    const { name, task } = old.spec
    for (const { kind, reason } of decisionsSince(old.decisions, next.decisions)) {
      if (kind !== 'canary-promoted' && kind !== 'canary-failed') continue
      const trial = `${old.id} ${old.canary?.version}`
      if (!old.canary || this.decided.has(trial)) return this.violation(`${kind} came a second time for ${name}`)
      // If its rollback is refused, a user may try it again.
      if (!next.canary) this.decided.add(trial)
      if (reason.includes('a user asked')) continue
      if ((kindOfImage(task) === 'buggy') !== (kind === 'canary-failed'))
        this.violation(`${kind} is wrong for ${task.container?.image} of ${name}`)
      const image = next.spec.task.container?.image
      if (!next.canary && image !== (kind === 'canary-failed' ? old.previousSpec?.task : task)?.container?.image)
        this.violation(`${kind} has led ${name} to ${image}`)
    }
  }

  private checkTask(view: ReadTx, task: Task): void {
    const service = view.get('service', task.serviceId)
    if (!service?.canary) return
    // A task of a global service can only be a canary on a node that the stable version excludes.
    const hadChoice = ({ slot, nodeId }: Task): boolean => {
      const node = view.get('node', nodeId)
      return slot > 0 || !node || matchesPlacement(service.previousSpec?.task.placement, node)
    }
    const canaries = view
      .tasksByService(service.id)
      .filter((one) => one.desiredState <= TaskState.running && isCanaryTask(service, one) && hadChoice(one))
    if (new Set(canaries.map((one) => slotKey(service, one))).size > 1)
      this.violation(`${nameOf(task)} is a second canary`)
  }
}
