import { isUpdateOver, type Service } from '../service.js'
import { hasActivity } from '../services/activity.js'
import { withFields } from './changed-parts.js'
import type { Stored } from './converter.js'
import { withValidTaskNameservers } from './nameservers.js'

type StoredService = Stored<Service, 'worked'>

export function upgradeService(row: StoredService): Service {
  const service = row.worked ? (row as Service) : withVersionRecords(row)
  return withFields(service, {
    spec: withValidTaskNameservers(service.spec),
    previousSpec: service.previousSpec && withValidTaskNameservers(service.previousSpec),
  })
}

/** Before 0.3.0, a version counted as good unless its update was still open, and only the update had a time. */
function withVersionRecords(row: StoredService): Service {
  const isOpen = row.canary !== undefined || !isUpdateOver(row.updateStatus?.state)
  const specChangedAtMs = row.specChangedAtMs ?? row.updateStatus?.startedAtMs
  return {
    ...row,
    worked: { current: !isOpen && !hasActivity(row, 'held'), previous: true },
    ...(specChangedAtMs !== undefined && { specChangedAtMs }),
  }
}
