import type { HttpCertificateStatus, HttpRouteStatus } from '#model/http/http-status.js'
import type { Health } from '../live/objects.js'

export function routeHealth({ Error: error, Asleep, HealthyTasks, DesiredTasks }: HttpRouteStatus): Health {
  if (error !== undefined) return { tone: 'bad', label: 'not served' }
  if (Asleep) return { tone: 'idle', label: 'asleep' }
  const tone = HealthyTasks === 0 ? 'bad' : HealthyTasks < DesiredTasks ? 'warning' : 'good'
  return { tone, label: `${HealthyTasks} of ${DesiredTasks}` }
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
