import { must } from '#base/assert.js'
import { autoscaleOf, awakeReplicasMin } from '#model/services/autoscale.js'
import type { SleepPhase } from '#model/service.js'
import { isAsleep, sleepStateOf } from '#model/services/sleep.js'
import { scaleService } from './scale-service.js'
import type { WriteTx } from '../store/store.js'

export function setSleepPhase(tx: WriteTx, serviceId: string, kind: SleepPhase['kind'] | undefined): void {
  const { sleep: _ended, ...service } = must(tx.get('service', serviceId), 'the service is there')
  tx.update('service', kind ? { ...service, sleep: { kind, specVersion: service.specVersion } } : service)
}

/** Wakes a service for `cause`, such as a request that a node holds. Does nothing unless it sleeps or is about to. */
export function wakeService(tx: WriteTx, serviceId: string, cause: string, timeMs: number): void {
  const service = tx.get('service', serviceId)
  const autoscale = service && autoscaleOf(service.spec)
  if (!service || !autoscale || sleepStateOf(service) !== 'asleep') return
  if (!isAsleep(service.spec)) return setSleepPhase(tx, serviceId, undefined)
  const reason = `woke for ${cause}`
  if (scaleService(tx, serviceId, awakeReplicasMin(autoscale), { timeMs, kind: 'wake', reason }))
    setSleepPhase(tx, serviceId, 'waking')
}
