import { isAboutVisitors, type DoctorReport, type Finding } from '#model/monitoring/doctor-report.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { problemKindOf } from '#model/monitoring/problem-codes.js'
import { splitHostProblem } from '#model/monitoring/host-problem.js'
import type { FailureKind } from '#model/monitoring/failure.js'
import { compareNames } from '../format.js'
import { containerHealth, containerName, serviceName } from '../live/objects.js'
import { paths } from '../paths.js'

/** A sentence about something that is wrong, and the page that shows more. */
export interface Problem extends ObjectFinding {
  href?: string | undefined
}

export interface ProblemSources {
  findings: readonly ObjectFinding[]
  services: ReadonlyMap<string, SwarmService>
  containers: readonly ContainerSummary[]
  /** Only where no leader keeps the set of problems. Up to a minute old. */
  report: DoctorReport | undefined
  /** The findings of the sites that do not answer. They replace those of `report`, which are older. */
  ofSites?: readonly Finding[]
  isManager: boolean
}

/** The doctor's checks that the live findings have sooner. */
const liveChecks = new Set(['nodes', 'ports', 'managers', 'tasks', 'job', 'update', 'settings', 'site'])
const routeChecks = new Set(['proxy', 'route', 'certificate', 'name', 'visitors'])
const volumeChecks = new Set(['backup', 'standby copy', 'protection', 'volume move', 'volume kept aside'])

/** Problems before warnings, and within each, nodes before services, because they are often the cause. */
export function listProblems(sources: ProblemSources): Problem[] {
  const { findings, services, containers, report, ofSites = [], isManager } = sources
  const ofServices = findings.flatMap((finding) => {
    const service = services.get(finding.ServiceID ?? '')
    return service ? { ...finding, href: paths.service(serviceName(service)) } : []
  })
  const others = findings
    .filter(({ ServiceID }) => ServiceID === undefined)
    .map((finding) => ({ ...finding, href: findPage(finding) }))
  const isDown = ({ Code }: Finding): number => Number(Code === 'node-down')
  const all: Problem[] = [
    ...others.filter(isBetweenHosts).sort((a, b) => isDown(b) - isDown(a)),
    ...mergeHosts(others.filter((finding) => sectionOf(finding) === 'host')),
    ...ofServices.sort((a, b) => compareNames(a.Message, b.Message)),
    ...describeSites(ofSites, findings),
    ...others.filter((finding) => sectionOf(finding) === 'services'),
    ...containers.flatMap(describeContainer),
    ...(report ? describeReport(report, isManager) : []),
  ]
  return ['problem', 'warning'].flatMap((level) => all.filter(({ Level }) => Level === level))
}

const sectionOf = ({ Code }: Finding): string | undefined => Code && problemKindOf(Code).section

export const isBetweenHosts = (finding: ObjectFinding): boolean =>
  finding.ServiceID === undefined && sectionOf(finding) === 'between'

const codesWithLogs = new Set(['service-restarting', 'update-failed', 'job-late', 'route-failing', 'several-primaries'])
/** A task with such a failure has not started. */
const kindsWithoutLogs = new Set<FailureKind>([
  'unschedulable',
  'data-node',
  'data-obstacle',
  'no-address',
  'dependencies',
  'pre-start-running',
  'migration-running',
  'waiting',
  'obstacle',
])

/** Whether the logs of a service may tell more about its problem. */
export function hasLogsToShow({ Code = 'host-fault', Failure }: Finding): boolean {
  if (Code !== 'service-down' && Code !== 'job-failed') return codesWithLogs.has(Code)
  return !Failure || !kindsWithoutLogs.has(Failure.Kind)
}

function findPage(finding: ObjectFinding): string | undefined {
  const { Check, Subject, NodeID } = finding
  if (routeChecks.has(Check) || Subject?.Kind === 'route') return paths.routes
  if (Subject?.Kind === 'stack') return paths.stack(Subject.Name)
  if (volumeChecks.has(Check) || Subject?.Kind === 'volume') return paths.volumes
  if (NodeID) return paths.node(NodeID)
  return isBetweenHosts(finding) ? paths.nodes : undefined
}

/** Hosts that were set up alike have the same faults, which are told once. */
function mergeHosts(problems: readonly Problem[]): Problem[] {
  const merged = new Map<string, { first: Problem; text: string; names: string[] }>()
  for (const problem of problems.toSorted((a, b) => compareNames(a.Since ?? '', b.Since ?? ''))) {
    const { host: name, text } = splitHostProblem(problem.Message)
    const same = merged.get(problem.Level + text) ?? { first: problem, text, names: [] }
    same.names.push(name)
    merged.set(problem.Level + text, same)
  }
  return [...merged.values()].map(({ first, text, names }) => {
    const subject =
      names.length > 3 ? `${names[0] ?? ''} and ${names.length - 1} other nodes` : names.sort(compareNames).join(', ')
    return { ...first, Message: subject === '' ? text : `${subject}: ${text}` }
  })
}

/** What a report adds to the leader's problems: the checks that have passed, and those of the visitors' way, which only doctor makes. */
export function withoutKeptProblems({ Hosts, Between, Services = [] }: DoctorReport): DoctorReport {
  const isExtra = (finding: Finding): boolean => finding.Level === 'ok' || isAboutVisitors(finding)
  return {
    Hosts: Hosts.map((host) => ({ ...host, Findings: host.Findings.filter(isExtra) })),
    Between: Between.filter(isExtra),
    Services: Services.filter(isExtra),
  }
}

/** The findings that lead to the page of routes or of volumes. */
export function listFindingsAbout(
  kind: 'routes' | 'volumes',
  live: readonly Finding[],
  report: DoctorReport | undefined,
): Finding[] {
  const all = [...live, ...(report?.Services ?? []), ...(report?.Hosts.flatMap(({ Findings }) => Findings) ?? [])]
  const [checks, subject] = kind === 'routes' ? [routeChecks, 'route'] : [volumeChecks, 'volume']
  return all.filter(({ Check, Subject }) => checks.has(Check) || Subject?.Kind === subject)
}

/** As in doctor's report, a problem of a service stands for those of its sites. */
function describeSites(ofSites: readonly Finding[], live: readonly ObjectFinding[]): Problem[] {
  const troubled = new Set(live.flatMap(({ Level, ServiceID }) => (Level === 'problem' && ServiceID) || []))
  return ofSites
    .filter(({ Subject }) => !troubled.has(Subject?.ID ?? ''))
    .map((one) => ({ ...one, href: one.Subject?.Kind === 'service' ? paths.service(one.Subject.Name) : undefined }))
}

function describeContainer(container: ContainerSummary): Problem[] {
  const { tone, label } = containerHealth(container)
  if (tone !== 'bad') return []
  const exitCode = /^Restarting \((\d+)\)/.exec(container.Status ?? '')?.[1]
  const state = exitCode === undefined ? `is ${label}.` : `keeps restarting. It exited with code ${exitCode}.`
  const Message = `${containerName(container)} ${state}`
  return [{ Check: 'container', Level: 'problem', Message, href: paths.container(container.Id ?? '') }]
}

function describeReport({ Hosts, Between, Services = [] }: DoctorReport, isManager: boolean): Problem[] {
  const ofSwarm = [...Between, ...Services]
    .filter(({ Check }) => !liveChecks.has(Check))
    .map((finding) => ({ ...finding, href: findPage(finding) }))
  const ofHosts = Hosts.flatMap(({ Hostname, NodeID, Findings }) =>
    Findings.map((finding): Problem => {
      const place = volumeChecks.has(finding.Check) ? paths.volumes : undefined
      if (!isManager) return { ...finding, href: place }
      return { ...finding, Message: `${Hostname}: ${finding.Message}`, href: place ?? paths.node(NodeID) }
    }),
  )
  return [...ofSwarm, ...(isManager ? mergeHosts(ofHosts) : ofHosts)]
}
