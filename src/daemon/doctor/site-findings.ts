import { capitalize } from '#base/sentence.js'
import { findingsOf, type DoctorReport, type Finding } from '#model/monitoring/doctor-report.js'
import { siteName, type Site } from '#model/monitoring/site.js'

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
  const added = failing.filter(({ ServiceID = '' }) => !troubled.has(ServiceID)).map(siteFinding)
  return { ...report, Services: [...others, ...added] }
}

export function siteFinding(site: Site): Finding {
  const { Kind, Service, ServiceID, Stack = '', Detail, Status } = site
  const name = Kind === 'port' ? capitalize(siteName(site)) : siteName(site)
  const logs = `See "skep ${ServiceID === undefined ? '' : 'service '}logs ${Service}".`
  const ofPort = Status === undefined ? `${logs} If nothing is meant to listen there, do not publish the port.` : logs
  return {
    Check: 'site',
    Level: 'problem',
    Message: `${name} of ${Service} does not answer: ${Detail}.`,
    Remedy:
      Kind === 'port' ? ofPort : Status === undefined ? `See "skep http ls" and "skep service ps ${Service}".` : logs,
    Subject:
      ServiceID === undefined
        ? { Kind: 'stack', ID: Stack, Name: Stack }
        : { Kind: 'service', ID: ServiceID, Name: Service },
  }
}
