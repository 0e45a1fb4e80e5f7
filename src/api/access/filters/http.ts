import type { HttpLogPage } from '#model/http/http-log.js'
import type { HttpProxyProblem, HttpRouteWithoutTasks } from '#model/http/http-status.js'
import type { Scope } from '../scope.js'
import { describeInGeneral } from './problems.js'
import { filterMessages } from './values.js'

export function filterRoutes(scope: Scope, routes: HttpRouteWithoutTasks[]): HttpRouteWithoutTasks[] {
  return routes.filter(({ ServiceID }) => scope.sees('service', ServiceID)).map((route) => filterMessages(scope, route))
}

/** The error of a proxy may quote the route of any stack, with its headers. */
export function filterProxyProblems(_scope: Scope, problems: HttpProxyProblem[]): HttpProxyProblem[] {
  return problems.map((problem) => ({ ...problem, Error: describeInGeneral('proxy-failed') }))
}

export function filterHttpLog(scope: Scope, page: HttpLogPage): HttpLogPage {
  return { ...page, Entries: page.Entries.filter(({ ServiceID }) => scope.sees('service', ServiceID)) }
}
