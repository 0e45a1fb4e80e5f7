import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { JudgedFault } from '#manager/monitoring/problems/causes.js'
import type { NodeAnswers } from '#manager/monitoring/problems/node-answers.js'
import { listUnjudged } from '#manager/monitoring/problems/rows.js'
import type { ReadTx } from '#manager/store/store.js'
import { isAboutRoot, type DoctorReport, type Finding, type HostReport } from '#model/monitoring/doctor-report.js'
import { effectiveMtu } from '#model/networks/path-mtu.js'
import { nodeName } from '#model/node.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import { problemKindOf, type ProblemCode } from '#model/monitoring/problem-codes.js'
import { findingOf } from '#model/monitoring/problem-json.js'
import { isAsleep } from '#model/services/sleep.js'
import { ok } from './finding.js'
import { maintenanceFindings } from './maintenance-findings.js'
import { isMtuProblem, withoutPassedMtu } from './mtu-findings.js'

const routeChecks = new Set(['proxy', 'route', 'certificate', 'name'])
/** These faults keep clients from services whose tasks run. */
const trafficCodes = new Set<string>([
  'port-taken',
  'port-blocked',
  'route-port-closed',
  'route-failing',
  'network-damaged',
  'tunnel-down',
  'path-narrow',
] satisfies ProblemCode[])

type ShownFault = JudgedFault | (Problem & { finding?: never })

/** Lays out the swarm's problems as doctor's report, with a line for each check that has found nothing. */
export function swarmReport(
  tx: ReadTx,
  judged: readonly JudgedFault[],
  answers: NodeAnswers,
  ofNames: readonly Finding[],
): DoctorReport {
  const stored = new Map(
    tx
      .list('problem')
      .filter(isOpenProblem)
      .map((problem) => [problem.id, problem]),
  )
  const faults: ShownFault[] = [...judged, ...listUnjudged(tx, judged, answers)]
  const incidents = numberIncidents(faults)
  const show = (fault: ShownFault): Finding => ({
    ...findingOf(fault, stored.get(fault.id)?.sinceMs),
    ...incidents.get(fault.id),
  })
  const sections = groupBy(faults, ({ code }) => problemKindOf(code).section)
  const reported = new Map(sections.get('host')?.map((fault) => [fault.finding, show(fault)]))
  const Hosts = [...answers.values()].flatMap((answer): HostReport[] => {
    if (typeof answer === 'string') return []
    // The report has a section for each host, so the message need not name it.
    const Findings = answer.report.Findings.filter((own) => !isAboutRoot(own)).map((own) => ({
      ...own,
      ...reported.get(own),
      Check: own.Check,
      Message: own.Message,
    }))
    return [{ ...answer.report, Findings }]
  })
  // A node that does not answer has no section, but its record may tell why.
  const unreported = sections.get('host')?.filter(({ finding }) => !finding) ?? []
  const between = [...(sections.get('between') ?? []), ...unreported].map(show)
  const services = [...(sections.get('services') ?? []).map(show), ...ofNames]
  const isTrafficBroken = faults.some(({ code }) => trafficCodes.has(code))
  const isMtuWrong = [...between, ...Hosts.flatMap(({ Findings }) => Findings)].some(isMtuProblem)
  const truthful = (findings: Finding[]): Finding[] => (isMtuWrong ? withoutPassedMtu(findings) : findings)
  return {
    Hosts: Hosts.map((host) => ({ ...host, Findings: truthful(host.Findings) })),
    Between: truthful([...passedBetween(tx, Hosts, between), ...between]),
    Services: [
      ...(isTrafficBroken ? [] : passedOfServices(tx, services, faults)),
      ...maintenanceFindings(tx),
      ...services,
    ],
  }
}

/** By the ids of the causes and their effects. As for alerts, a warning does not stand for a problem. */
function numberIncidents(faults: readonly ShownFault[]): Map<string, Pick<Finding, 'Incident' | 'IsEffect'>> {
  const byCause = groupBy(faults, ({ causeId }) => causeId)
  const marks = new Map<string, Pick<Finding, 'Incident' | 'IsEffect'>>()
  let Incident = 0
  for (const cause of byCause.get('') ?? []) {
    const effects = byCause.get(cause.id)?.filter(({ level }) => cause.level === 'problem' || level === 'warning')
    if (!effects?.length) continue
    marks.set(cause.id, { Incident: ++Incident })
    for (const { id } of effects) marks.set(id, { Incident, IsEffect: true })
  }
  return marks
}

function passedBetween(tx: ReadTx, hosts: readonly HostReport[], found: readonly Finding[]): Finding[] {
  const [subjects, codes] = [new Set(found.map(({ Subject }) => Subject?.ID)), new Set(found.map(({ Code }) => Code))]
  const passed = tx
    .list('node')
    .flatMap((node) => (subjects.has(node.id) ? [] : ok('nodes', `${nodeName(node)} answers`)))
  if (hosts.length > 1 && !codes.has('clocks-differ')) passed.push(ok('clocks', 'show the same time'))
  const setting = tx.list('cluster')[0]?.spec.dataPathMtu
  const mtus = hosts.map((host) => effectiveMtu(host.DataPathMtu, setting)).filter((mtu) => mtu > 0)
  if (mtus.length > 1) passed.push(ok('mtu', `${mtus[0]} on all hosts`))
  return passed
}

function passedOfServices(tx: ReadTx, found: readonly Finding[], faults: readonly ShownFault[]): Finding[] {
  const passed: Finding[] = []
  if (
    tx.count('service') > 0 &&
    // Such a problem marks a service on the dashboard, whichever section shows it here.
    !faults.some(
      ({ level, subject }) => level === 'problem' && ['service', 'volume', 'route'].includes(subject.kind),
    ) &&
    found.every(
      ({ Check, Code, Subject }) => routeChecks.has(Check) || Code === 'backup-missing' || Subject?.Kind === 'swarm',
    )
  ) {
    const asleep = tx.list('service').flatMap(({ spec }) => (isAsleep(spec) ? spec.name : []))
    const note = asleep.length > 0 ? `, or is asleep: ${listSome(asleep.sort())}` : ''
    passed.push(ok('tasks', `every service runs as it should${note}`))
  }
  if (tx.servicesWithRoute('any', '', 1).length > 0 && !found.some(({ Check }) => routeChecks.has(Check)))
    passed.push(ok('routes', 'proxies, names and certificates work'))
  return passed
}
