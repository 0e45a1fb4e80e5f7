import { flag } from '#base/flags.js'
import { humanDuration } from '#base/human-duration.js'
import type { HttpCertificateStatus, HttpRouteStatus } from '#model/http/http-status.js'
import { verb } from '../../command.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { warnOfProxies } from '../../route-urls.js'

interface Row {
  route: HttpRouteStatus
  /** Of the route's certificates, the one that is missing or ends first. */
  certificate: HttpCertificateStatus | undefined
  nowMs: number
}

const listing: Listing<Row> = {
  columns: {
    URL: { header: 'URL', value: ({ route }) => route.URL },
    Name: { header: 'NAME', value: ({ route }) => route.Name },
    Path: { header: 'PATH', value: ({ route }) => route.Path },
    Service: { header: 'SERVICE', value: ({ route }) => route.ServiceName },
    Port: { header: 'PORT', value: ({ route }) => String(route.Port) },
    Tasks: {
      header: 'TASKS',
      value: ({ route }) =>
        `${route.Asleep ? 'asleep' : `${route.HealthyTasks}/${route.DesiredTasks}`}${route.Maintenance ? ' (maintenance)' : ''}`,
    },
    Certificate: { header: 'CERTIFICATE', value: ({ certificate }) => certificate?.Source ?? '' },
    State: { header: 'STATE', value: ({ certificate }) => certificate?.State ?? '' },
    Expires: { header: 'EXPIRES', value: ({ certificate }) => certificate?.NotAfter ?? '', cell: describeEnd },
    Error: { header: 'ERROR', value: errorOf },
  },
  table: ['URL', 'Service', 'Port', 'Tasks', 'Certificate', 'Expires', 'Error'],
  quiet: 'URL',
}

export const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'List HTTP routes with their healthy tasks and their certificates',
  flags: { format: flag.string(listFormatHelp), quiet: flag.bool('Print URLs and nothing else', { short: 'q' }) },
  async run({ context, flags }) {
    const [routes, problems] = await Promise.all([context.api.http.list(), context.api.http.listProxyProblems()])
    const nowMs = context.clock.nowMs()
    const rows = routes.map((route) => ({ route, certificate: firstToEnd(route.Certificates), nowMs }))
    printListing(context, rows, listing, flags)
    warnOfProxies(context, problems)
    return 0
  },
})

function firstToEnd(certificates: readonly HttpCertificateStatus[]): HttpCertificateStatus | undefined {
  return [...certificates].sort((a, b) => (a.NotAfter ?? '').localeCompare(b.NotAfter ?? ''))[0]
}

function describeEnd({ certificate, nowMs }: Row): string {
  if (certificate?.NotAfter === undefined) return certificate?.State ?? ''
  if (certificate.State === 'expired') return 'expired'
  const end = `${certificate.NotAfter.slice(0, 10)} (${humanDuration(Date.parse(certificate.NotAfter) - nowMs).toLowerCase()})`
  return certificate.State === 'expiring' ? `${end}, soon` : end
}

function errorOf({ route }: Row): string {
  const ofCertificates = route.Certificates.map(({ Error: error, NextAttempt: next }) =>
    error && next ? `${error} (next attempt at ${next.slice(0, 16).replace('T', ' ')} UTC)` : error,
  )
  const errors = [route.Error, ...ofCertificates].filter((error) => error !== undefined)
  return [...new Set(errors)].join('; ')
}
