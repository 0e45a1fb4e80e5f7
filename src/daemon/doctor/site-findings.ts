import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { findingsOf, type DoctorReport, type Finding } from '#model/monitoring/doctor-report.js'
import { siteName, type Site } from '#model/monitoring/site.js'
import { serviceSettings } from '#model/settings/service-settings.js'

/** These lines of the report would contradict a site that does not answer. */
const passedChecks = ['tasks', 'routes']

/**
 * Adds a problem for each site that does not answer, unless the report has a problem of its service already. The answers
 * hold only for this moment and this host, so they are not in the leader's set of problems.
 */
export function withSiteFindings(report: DoctorReport, sites: readonly Site[]): DoctorReport {
  const failing = sites.filter(({ State }) => State === 'fails')
  if (failing.length === 0) return report
  const troubled = new Set(
    findingsOf(report).flatMap(({ Level, Subject }) => (Level === 'problem' && Subject?.ID) || []),
  )
  const others = (report.Services ?? []).filter(({ Level, Check }) => Level !== 'ok' || !passedChecks.includes(Check))
  const unexplained = failing.filter(({ ServiceID = '' }) => !troubled.has(ServiceID))
  let lastIncident = Math.max(0, ...findingsOf(report).map(({ Incident = 0 }) => Incident))
  const added = [...groupBy(unexplained, ({ Service, Detail }) => `${Service} ${Detail}`).values()].flatMap((alike) => {
    const at = others.findIndex((one) => alike.some((site) => hasFailedFor(one, site)))
    const deployment = others[at]
    if (!deployment) return describeSites(alike)
    const Incident = deployment.Incident ?? ++lastIncident
    others[at] = { ...deployment, Incident }
    return describeSites(alike).map((one) => ({ ...one, Incident, IsEffect: true }))
  })
  return { ...report, Services: [...others, ...added] }
}

/** Whether the finding is about a deployment that has failed because of this site. */
function hasFailedFor({ Level, Subject, Failure }: Finding, site: Site): boolean {
  const isOfStack = Level === 'problem' && Subject?.Kind === 'stack' && Subject.ID === site.Stack
  return isOfStack && Failure?.Kind === 'site-fails' && Failure.Name === siteName(site)
}

/** One finding for the sites of a service that fail alike. */
function describeSites(sites: readonly Site[]): Finding[] {
  return sites.slice(0, 1).map((site) => {
    const { Service, ServiceID, Stack = '', Detail } = site
    return {
      Check: 'site',
      Level: 'problem',
      Message: `${Service} does not answer at ${listSome(sites.map(siteName))}: ${Detail}.`,
      Remedy: remedyFor(site),
      Subject:
        ServiceID === undefined
          ? { Kind: 'stack', ID: Stack, Name: Stack }
          : { Kind: 'service', ID: ServiceID, Name: Service },
    }
  })
}

function remedyFor({ Kind, Service, ServiceID, Status, IsSealed }: Site): string {
  const logs = ServiceID === undefined ? `"skep logs ${Service}"` : `"skep service logs ${Service}"`
  if (IsSealed)
    return `See ${logs}. If it fails only because it is sealed off, give the service the label ${serviceSettings.expectsErrors.label}=true.`
  if (Kind === 'route' && Status === undefined) return `See "skep http ls" and ${logs}.`
  const intent = Status === undefined ? 'the port is meant to be closed, or speaks no HTTP' : 'that status is intended'
  return `See ${logs}. If ${intent}, give the service the label ${serviceSettings.expectsErrors.label}=true.`
}
