import { useState } from 'preact/hooks'
import { isPassingCause } from '#model/monitoring/host-loss.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import { useCall, type CallState } from '../live/hooks.js'
import { containers, findings, host, services } from '../live/state.js'

/** Each round sends a request to every site. */
const settledEveryMs = 30_000
const unsettledEveryMs = 5_000

/** Loads the report of `skep status` without doctor's findings, which the page has live. */
export function useStatus(stack?: string, isNeedless = false): CallState<StatusReport> {
  const [everyMs, setEveryMs] = useState(settledEveryMs)
  const version = [host.value?.isManager, services.value.size, containers.value.length, findings.value.length].join()
  const state = useCall('state.status', stack, { everyMs, version, skip: isNeedless })
  setEveryMs(state.value?.Stacks.some(isUnsettled) ? unsettledEveryMs : settledEveryMs)
  return state
}

const isUnsettled = ({ Sites, Versions, Backup, HostLosses = [] }: StatusReport['Stacks'][number]): boolean =>
  Versions.length > 1 ||
  HostLosses.some(({ Causes }) => Causes.some(isPassingCause)) ||
  Backup?.State === 'waiting' ||
  Backup?.IsRestoring === true ||
  Versions[0]?.Outcome === 'running' ||
  Sites.some(({ State }) => State === 'fails' || State === 'pending')
