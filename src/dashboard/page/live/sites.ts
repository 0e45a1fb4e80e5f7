import { signal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { followedSitesQuietMaxMs, type FollowedSite, type FollowedSites } from '#model/monitoring/followed-sites.js'
import type { Health } from '#model/monitoring/health.js'
import { reachesDaemon } from './connection.js'
import { followStream } from './follow-stream.js'
import { host, services } from './state.js'

const oldAfterMs = 2 * followedSitesQuietMaxMs

const isVisible = signal(!document.hidden)
document.addEventListener('visibilitychange', () => (isVisible.value = !document.hidden))

export interface LiveSites {
  /** Undefined until the first answer. Routes come before ports. */
  sites: FollowedSite[] | undefined
  findings: Finding[]
  /** Whether the checks have stopped arriving, so that a site may have died since. */
  isOld: boolean
  error: string | undefined
}

/** Has the daemon check the sites of one stack, or of all, for as long as somebody can see the page. */
export function useSites(stack?: string): LiveSites {
  const [state, setState] = useState<{ line?: FollowedSites; isOld?: boolean; error?: string | undefined }>({})
  useEffect(() => {
    if (!isVisible.value) return undefined
    let timer: number | undefined
    const markOld = (error?: string): void => setState((old) => ({ ...old, isOld: true, error }))
    const stop = followStream('state.sites', {
      getInput: () => stack,
      onItem(line) {
        setState({ line })
        clearTimeout(timer)
        timer = window.setTimeout(() => markOld(), oldAfterMs)
      },
      onEnd: (error) => markOld(error?.message),
    })
    return () => {
      stop()
      clearTimeout(timer)
      markOld()
    }
    // The host is replaced when its role changes, or the user's rights do, or another manager takes over.
  }, [stack, host.value, isVisible.value])
  const isKnown = (serviceId: string | undefined): boolean => serviceId === undefined || services.value.has(serviceId)
  const { Sites, Findings = [] } = state.line ?? {}
  return {
    sites: Sites?.filter(({ ServiceID }) => isKnown(ServiceID)).sort(
      (a, b) => b.Kind.localeCompare(a.Kind) || a.Address.localeCompare(b.Address, 'en', { numeric: true }),
    ),
    findings: Findings.filter(({ Subject }) => Subject?.Kind !== 'service' || isKnown(Subject.ID)),
    isOld: state.isOld === true || !reachesDaemon.value,
    error: state.error,
  }
}

/** Running tasks do not make a stack look well while a site fails or hangs. */
export function withSites<Known extends Health | undefined>(
  health: Known,
  sites: readonly FollowedSite[] = [],
): Known | Health {
  if (health?.tone === 'bad') return health
  if (sites.some(({ State }) => State === 'fails')) return { tone: 'bad', label: 'a site fails' }
  return sites.some(({ WaitsSince }) => WaitsSince) ? { tone: 'warning', label: 'a site hangs' } : health
}
