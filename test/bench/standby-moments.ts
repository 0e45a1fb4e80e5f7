import type { StandbyStatus } from '#model/data/standby-status.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'

/** A standby copy. The times are those of `Date.now()`. */
export interface SeenCopy {
  momentMs: number
  /** When the manager first named it. */
  seenAtMs: number
  status: StandbyStatus
}

/** `host` is a manager that has the volume. */
export async function readStandby(host: LabHost, volume: string): Promise<StandbyStatus | undefined> {
  const { body } = await host.api('GET', `/volumes/${volume}`)
  return (JSON.parse(body) as { Status?: { Standby?: StandbyStatus } }).Status?.Standby
}

export async function awaitNextCopy(host: LabHost, volume: string): Promise<SeenCopy> {
  const before = (await readStandby(host, volume))?.LastTime
  const findNext = async (): Promise<SeenCopy | undefined> => {
    const status = await readStandby(host, volume)
    const hasFailed = status?.Target !== undefined && status.Error !== undefined
    if (!status || (status.LastTime === before && !hasFailed)) return undefined
    return { momentMs: Date.parse(status.LastTime ?? ''), seenAtMs: Date.now(), status }
  }
  const copy = await eventually(`the next standby copy of ${volume}`, findNext, { timeoutMs: 600_000, everyMs: 250 })
  if (copy.status.Error !== undefined) throw new Error(`a round has failed: ${copy.status.Error}`)
  return copy
}
