import { useState } from 'preact/hooks'
import { isPassingCause } from '#model/monitoring/host-loss.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import { useCall, type CallState } from '../live/hooks.js'
import { host } from '../live/state.js'
import { isLoading, operationsVersion } from '../stacks/live-operations.js'

/** Each round asks the nodes for their copies. */
const settledEveryMs = 30_000
const unsettledEveryMs = 5_000
const afterChangeMs = 2_000

/** Loads the report of `skep status` without its findings and sites, which the page has live: see `useSites`. */
export function useStatus(stack?: string, isNeedless = false): CallState<StatusReport> {
  const [everyMs, setEveryMs] = useState(settledEveryMs)
  const state = useCall('state.status', stack, {
    everyMs,
    afterChangeMs,
    version: operationsVersion.value,
    // The first operations change the version, which would repeat the call.
    skip: isNeedless || (host.value?.isManager === true && isLoading.value),
  })
  setEveryMs(state.value?.Stacks.some(isUnsettled) ? unsettledEveryMs : settledEveryMs)
  return state
}

const isUnsettled = ({ Versions, Backup, HostLosses = [] }: StatusReport['Stacks'][number]): boolean =>
  Versions.length > 1 ||
  HostLosses.some(({ Causes }) => Causes.some(isPassingCause)) ||
  Backup?.State === 'waiting' ||
  Backup?.IsRestoring === true ||
  Versions[0]?.Outcome === 'running'
