import { isUpdateOver, type Service } from '../service.js'
import { hasActivity } from '../services/activity.js'
import type { Stored } from './converter.js'
import { withValidTaskNameservers } from './nameservers.js'

type StoredService = Stored<Service, 'worked'>

export function upgradeService(row: StoredService): Service {
  return withTodaysSpecs(row.worked ? (row as Service) : withVersionRecords(row))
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

function withTodaysSpecs(row: Service): Service {
  const spec = withValidTaskNameservers(row.spec)
  const previousSpec = row.previousSpec && withValidTaskNameservers(row.previousSpec)
  if (spec === row.spec && previousSpec === row.previousSpec) return row
  return { ...row, spec, ...(previousSpec && { previousSpec }) }
}
