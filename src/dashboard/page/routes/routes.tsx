import type { VNode } from 'preact'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { HttpCertificateStatus, HttpRouteStatus } from '#model/http/http-status.js'
import { DoctorFindings } from '../components/doctor-findings.js'
import { FilterField, filterRows } from '../components/filter.js'
import { Empty, ErrorNote, Loading, PageHeader } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { compareNames, formatCount } from '../format.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { healthByService } from '../live/state.js'
import { listFindingsAbout } from '../overview/problem-list.js'
import type { Page, PageProps, SearchEntry } from '../page.js'
import { paths } from '../paths.js'
import { Requests } from './requests.js'
import { certificateHealth, hasFault, routeHealth } from './route-health.js'

const everyMs = 2_000
const sourceNames = { acme: 'ACME', swarm: "the swarm's authority", secret: 'a secret' }

export const routesPage: Page = {
  path: paths.routes,
  navigation: 'Routes',
  needsSwarm: true,
  component: Routes,
  listSearchEntries,
}

async function listSearchEntries(): Promise<SearchEntry[]> {
  return (await call('routes.list', undefined)).map(({ Name, Path, ServiceName }) => ({
    kind: 'route',
    name: Name + Path,
    detail: ServiceName,
    href: `${paths.routes}?search=${encodeURIComponent(Name + Path)}`,
  }))
}

function Routes({ query }: PageProps): VNode {
  const { value: listed, error } = useCall('routes.list', undefined, { everyMs })
  const routes = listed?.map((route): HttpRouteStatus => {
    const { running = 0, desired = 0 } = healthByService.value.get(route.ServiceID) ?? {}
    return { ...route, HealthyTasks: running, DesiredTasks: desired }
  })
  const { value: problems = [] } = useCall('routes.proxyProblems', undefined, { everyMs, skip: !routes?.length })
  const rows = filterRows(
    routes ?? [],
    query,
    ({ URL, Name, Path, ServiceName }) => `${URL} ${Name}${Path} ${ServiceName}`,
  ).sort((a, b) => Number(hasFault(b)) - Number(hasFault(a)) || compareNames(a.Name + a.Path, b.Name + b.Path))
  const columns: Column<HttpRouteStatus>[] = [
    { title: 'Route', render: (route) => <RouteName {...route} /> },
    {
      title: 'Tasks',
      render: (route) => <Badge {...routeHealth(route, healthByService.value.get(route.ServiceID)?.findings)} />,
    },
    {
      title: 'Certificate',
      render: ({ Name, Certificates }) =>
        Certificates.length === 0 ? (
          <span class="muted">no HTTPS</span>
        ) : (
          Certificates.map((one) => <Certificate key={one.Name} certificate={one} routeName={Name} />)
        ),
    },
  ]
  return (
    <>
      <PageHeader title="Routes" summary={routes?.length ? formatCount(routes.length, 'route') : undefined}>
        {routes?.length ? <FilterField label="Filter routes" /> : undefined}
        <a class="button" href={paths.accessLog()}>
          Access log
        </a>
      </PageHeader>
      <ErrorNote error={error} />
      {!routes && error === undefined && <Loading what="routes" />}
      {[...groupBy(problems, ({ Error: text }) => text)].map(([text, same]) => (
        <ErrorNote key={text} error={`The proxy on ${listSome(same.map(({ NodeName }) => NodeName))}: ${text}`} />
      ))}
      {rows.length > 0 && (
        <>
          <Table
            isStacked
            label="Routes"
            columns={columns}
            rows={rows}
            keyOf={({ URL, ServiceID }) => `${URL} ${ServiceID}`}
          />
          <DoctorFindings
            isOptional
            title="Doctor"
            select={(live, report) => listFindingsAbout('routes', live, report)}
          />
          <Requests serviceIds={new Set(rows.map(({ ServiceID }) => ServiceID))} />
        </>
      )}
      {routes && routes.length > 0 && rows.length === 0 && <Empty title="No route matches" />}
      {routes?.length === 0 && (
        <Empty title="No routes yet" command="skep service update --http-add shop.example.com=8080 SERVICE">
          A route serves a service's port under a domain name, with HTTPS.
        </Empty>
      )}
    </>
  )
}

function RouteName({ URL, Name, ServiceName, Port, Error: error }: HttpRouteStatus): VNode {
  return (
    <>
      {Name.startsWith('*') ? (
        <strong>{URL}</strong>
      ) : (
        <a href={URL} target="_blank" rel="noreferrer">
          {URL}
        </a>
      )}
      <p class="cell-note">
        to <a href={paths.service(ServiceName)}>{ServiceName}</a>, port {Port}
      </p>
      {error !== undefined && (
        <p class="cell-note" data-tone="bad">
          {error}
        </p>
      )}
    </>
  )
}

function Certificate({ certificate, routeName }: { certificate: HttpCertificateStatus; routeName: string }): VNode {
  const { Name, Source, State, NotAfter, Error: error, NextAttempt } = certificate
  const health = certificateHealth(certificate)
  return (
    <div>
      <Badge {...health} /> {Name !== routeName && `${Name} `}
      {NotAfter && (
        <>
          {State === 'expired' ? 'expired' : 'expires'} <Time at={NotAfter} />
        </>
      )}
      <p class="cell-note">
        from {sourceNames[Source]}
        {NextAttempt && (
          <>
            , next attempt <Time at={NextAttempt} />
          </>
        )}
      </p>
      {error !== undefined && (
        <p class="cell-note" data-tone={health.tone}>
          {error}
        </p>
      )}
    </div>
  )
}
