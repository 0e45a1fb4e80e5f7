import { StatusError } from '#base/errors.js'
import type { ServiceId } from '#model/ids.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { pendingPortsLabel, privatePortsLabel } from '#model/networks/private-port-label.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { checkPortGrants } from '../specs/access/services.js'
import { withPrivatePorts } from '../specs/private-ports.js'
import { writeSpec } from '../specs/write-spec.js'
import { batch } from '../store/batch.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/**
 * Opens the private ports that a stored spec has only in a label, because they were asked for while a manager had 0.4.0.
 */
class PendingPorts implements LoopHandler {
  readonly name = 'private ports'
  readonly ignoresTasks = true
  private readonly waiting = new Set<ServiceId>()

  constructor(private readonly deps: LoopDeps) {}

  reset(tx: ReadTx): void {
    this.waiting.clear()
    for (const service of tx.list('service')) if (isWaiting(service)) this.waiting.add(service.id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'service' && change.action !== 'remove' && pendingPortsLabel in change.object.spec.labels)
      this.waiting.add(change.object.id)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    if (this.waiting.size === 0) return
    const ids = [...this.waiting]
    await batch(store, ids, (tx, id) => this.open(tx, id))
    for (const id of ids) this.waiting.delete(id)
  }

  /** A refusal leaves the ports closed, which is a problem of the service. */
  private open(tx: WriteTx, id: ServiceId): void {
    const service = tx.get('service', id)
    if (!service || !isWaiting(service)) return
    const origin = { actor: { kind: 'loop', name: this.name } as const, nowMs: this.deps.clock.nowMs() }
    try {
      // An older leader has not compared these ports with the grants of a deployer.
      checkPortGrants(tx, service, withPrivatePorts(service.spec))
      writeSpec(tx, { cause: 'restart', service, spec: service.spec }, origin)
    } catch (thrown) {
      if (!(thrown instanceof StatusError) || thrown.kind === 'outOfSequence') throw thrown
      this.deps.log.warn('cannot open the private ports of a service', { service: service.spec.name, err: thrown })
    }
  }
}

/** An older leader copies the labels of a service to the jobs that it derives from it. */
function isWaiting({ spec }: Service): boolean {
  const hasLabel = pendingPortsLabel in spec.labels || privatePortsLabel in spec.labels
  return hasLabel && !isHelperJob(spec) && !deepEqual(withPrivatePorts(spec).endpoint, spec.endpoint)
}

/** The loop that opens private ports after an upgrade. Start it while leading. */
export function pendingPortsLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, PendingPorts)
}
