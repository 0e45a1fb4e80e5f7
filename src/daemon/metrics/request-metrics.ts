import { TimeSlice } from '#base/time-slice.js'
import type { RequestFigures } from '#manager/monitoring/usage/request-figures.js'
import { failuresOf, requestsOf, statusClasses } from '#model/monitoring/request-figures.js'
import { MetricsWriter } from './metrics-writer.js'

export const helps = {
  skep_http_requests_total: 'The number of requests that have ended at all proxies',
  skep_http_request_errors_total: 'The number of requests that got a status of 500 or more, from a task or a proxy',
  skep_http_request_latency_seconds: 'The time until the answer began',
  skep_http_open_requests: 'The number of requests that have begun and not ended, such as WebSockets',
  skep_http_missing_proxies: 'The number of nodes that are not down and have sent no recent figures of their proxy',
}

/** The requests of each route. No label has a client's text. Empty in a swarm without routes. */
export async function requestMetrics(requests: RequestFigures): Promise<string> {
  const writer = new MetricsWriter(helps)
  const slice = new TimeSlice()
  const services = new Map<string, string>()
  for (const { service, route, counts } of requests.listRoutes()) {
    const labels = { route, service_id: service.id, service_name: service.spec.name }
    services.set(service.id, service.spec.name)
    for (const [at, code] of statusClasses.entries())
      writer.add('skep_http_requests_total', { ...labels, code }, counts.byStatusClass[at] ?? 0)
    writer.add('skep_http_request_errors_total', labels, failuresOf(counts))
    writer.addSummary('skep_http_request_latency_seconds', labels, counts.latencyMs / 1_000, requestsOf(counts))
    await slice.pause()
  }
  if (services.size === 0) return ''
  const view = requests.read()
  writer.add('skep_http_missing_proxies', {}, view.missingNodes.length)
  for (const [id, name] of view.hasReports ? services : [])
    writer.add('skep_http_open_requests', { service_id: id, service_name: name }, view.ofService(id).open)
  return writer.text()
}
