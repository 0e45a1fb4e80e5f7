import { httpRoutesOf, routeAddress } from '#model/http/http-route.js'
import { isOpenProblem, problemId, serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import type { ReadTx } from '../../store/store.js'
import type { RequestFigures } from '../usage/request-figures.js'
import { expectsErrors } from '../usage/route-outcomes.js'

export type RouteJudge = Pick<RequestFigures, 'listFailingServiceIds' | 'judgeRoute'>

const code = 'route-failing'

/** Only an answered request ends such a problem. Silence does not, nor a manager that has restarted and has no figures. */
export function requestFaults(tx: ReadTx, requests: RouteJudge): Fault[] {
  const open = tx.list('problem').filter((problem) => problem.code === code && isOpenProblem(problem))
  const openIds = new Set(open.map(({ id }) => id))
  const serviceIds = new Set([...open.map(({ subject }) => subject.id), ...requests.listFailingServiceIds()])
  return [...serviceIds].flatMap((id) => {
    const service = tx.get('service', id)
    if (!service || expectsErrors(tx, service)) return []
    const subject = serviceSubject(service)
    const { name, labels } = service.spec
    return httpRoutesOf(labels)
      .map(routeAddress)
      .filter((key) => {
        const state = requests.judgeRoute(id, key)
        return state === 'failing' || (state === undefined && openIds.has(problemId({ code, subject, key })))
      })
      .map(
        (key): Fault => ({
          code,
          subject,
          key,
          level: 'problem',
          message: `${name} fails nearly all requests to ${key}. They get a 5xx status, or no answer.`,
          remedy: `See "skep http logs ${name}" and "skep service logs ${name}". If the errors are intended, give the service the label ${serviceSettings.expectsErrors.label}=true.`,
        }),
      )
  })
}
