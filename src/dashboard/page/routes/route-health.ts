import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import type { HttpCertificateStatus, HttpRouteStatus } from '#model/http/http-status.js'
import { withFindings, type Health } from '#model/monitoring/health.js'

/** `findings` are those of the route's service. Those of a volume or route have badges of their own. */
export function routeHealth(route: HttpRouteStatus, findings: readonly ObjectFinding[] = []): Health {
  const { Error: error, Asleep, HealthyTasks, DesiredTasks } = route
  if (error !== undefined) return { tone: 'bad', label: 'not served' }
  if (route.Maintenance) return { tone: 'idle', label: 'maintenance' }
  if (Asleep) return { tone: 'idle', label: 'asleep' }
  const tone = HealthyTasks === 0 ? 'bad' : HealthyTasks < DesiredTasks ? 'warning' : 'good'
  const problems = findings.filter(({ Level, UsedBy }) => Level === 'problem' && !UsedBy)
  return withFindings({ tone, label: `${HealthyTasks} of ${DesiredTasks}` }, problems)
}

/** As grave as the doctor finds it. */
export function certificateHealth({ State: state, Error: error }: HttpCertificateStatus): Health {
  if (state === 'pending')
    return error === undefined ? { tone: 'busy', label: state } : { tone: 'bad', label: 'failed' }
  if (state === 'valid') return { tone: error === undefined ? 'good' : 'warning', label: state }
  return { tone: state === 'expired' ? 'bad' : 'warning', label: state }
}

export function hasFault(route: HttpRouteStatus): boolean {
  return [routeHealth(route), ...route.Certificates.map(certificateHealth)].some(
    ({ tone }) => tone === 'bad' || tone === 'warning',
  )
}
