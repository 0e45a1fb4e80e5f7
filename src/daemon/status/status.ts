import { hostname } from 'node:os'
import type { Selection, StatusOptions } from '#api/system/backend.js'
import type { CopiesBackend } from '#api/volumes/copies-backend.js'
import { rfc3339, withTimeout, type Clock } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { Container } from '#engine/containers/container.js'
import { listAskingSubjects } from '#manager/forecast/faults.js'
import type { Forecast } from '#manager/forecast/forecast.js'
import { subjectKeyOf } from '#manager/forecast/needs.js'
import { judgeLooseData } from '#manager/volume-copies/inventory/list-protection.js'
import { summarizeBackups } from '#manager/stack-copies/rules/backup-summary.js'
import { summarizeUndo } from '#manager/stack-copies/rules/undo-summary.js'
import { backupOwnerOf } from '#manager/stack-copies/rules/policy.js'
import { listRunningImages, listRunningVersions } from '#manager/stacks/running-versions.js'
import { stackOf } from '#manager/stacks/rules/members.js'
import type { ReadTx } from '#manager/store/store.js'
import { httpRoutesOf, namesOf, routeAddress } from '#model/http/http-route.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { mergeLosses } from '#model/monitoring/host-loss.js'
import type { Site } from '#model/monitoring/site.js'
import type { StackStatus, StatusReport } from '#model/monitoring/status-report.js'
import { portName } from '#model/networks/port-access.js'
import type { Service } from '#model/service.js'
import { isWanted } from '#model/task.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { isStopped } from '#model/services/stop.js'
import type { Doctor } from '../doctor/doctor.js'
import { withSiteFindings } from '../doctor/site-findings.js'
import type { HostParts } from '../host-parts.js'
import { selectProjects, selectsService, type Sites } from '../sites/sites.js'
import { readForecast } from './forecast.js'
import { listOtherData, listProjectData, withoutRepeats } from './stack-data.js'
import { hasOwnProblem, selectFindings, type StackParts } from './stack-findings.js'

export interface StatusDeps {
  parts: Pick<HostParts, 'engine'>
  swarm: Pick<SwarmNode, 'membership' | 'isInSwarm' | 'control'>
  doctor: Pick<Doctor, 'examineAll'>
  sites: Pick<Sites, 'check'>
  copies: Pick<CopiesBackend, 'listProtection'>
  clock: Clock
}

const catchUpMaxMs = 5_000

/** A stack, a service outside of stacks, or a Compose project. */
interface Subject extends Pick<StackStatus, 'Name' | 'Kind'> {
  services: Service[]
  containers: Container[]
}

/**
 * Answers from this host's copy of the store, so also without a leader. Without `asksDoctor`, no host is examined, and the
 * findings are only those of the sites. Throws `notFound` for a stack that is missing or hidden.
 */
export async function readStatus(deps: StatusDeps, wanted: Selection, options: StatusOptions): Promise<StatusReport> {
  const isCurrent = await catchUp(deps)
  const report = await readStore(deps, wanted, options)
  if (isCurrent) return report
  // A manager that has just started replays its log, and its store passes through the stacks of the past.
  if (await catchUp(deps)) return readStore(deps, wanted, options)
  return { ...report, WhyStale: 'the swarm has no leader' }
}

/** Whether the store has all that the leader has committed. */
async function catchUp({ swarm, clock }: StatusDeps): Promise<boolean> {
  const manager = swarm.membership?.manager
  if (!manager?.hasLeader) return !manager
  return withTimeout(clock, catchUpMaxMs, manager.raft.confirmRead(), () => unavailable('no answer')).then(
    () => true,
    () => false,
  )
}

async function readStore(deps: StatusDeps, wanted: Selection, options: StatusOptions): Promise<StatusReport> {
  const { asksDoctor, skipsSites, signal } = options
  const manager = deps.swarm.membership?.manager
  const view = manager?.store.view()
  const Role = manager ? 'manager' : (await deps.swarm.isInSwarm()) ? 'member' : 'alone'
  const { selection, subjects } = select(deps, view, wanted)
  if (wanted.stack !== undefined && subjects.length === 0)
    throw Role === 'member'
      ? unavailable(`${hostname()} is not a running manager, so it knows no stacks: run the command on a manager`)
      : notFound(`stack ${wanted.stack} not found: "skep status" lists all`)
  const asked = skipsSites ? Promise.resolve([]) : deps.sites.check(signal, selection)
  const foreseen = foresee(deps, view, subjects, asksDoctor)
  const [report, statuses] = await Promise.all([
    asksDoctor
      ? deps.doctor.examineAll(signal, selection, asked, foreseen)
      : asked.then((sites) => withSiteFindings({ Hosts: [], Between: [] }, sites)),
    describeSubjects(deps, view, subjects, asked, foreseen),
  ])
  const parts = wanted.stack === undefined ? undefined : listParts(view, wanted.stack, subjects, statuses, deps)
  const Findings = selectFindings(report, parts)
  const Stacks = statuses.map((one, at) => {
    const own = listParts(view, one.Name, subjects.slice(at, at + 1), [one], deps)
    return hasOwnProblem(own, Findings) ? { ...one, HasProblem: true as const } : one
  })
  return { Hostname: hostname(), Role, Stacks, Findings }
}

/** Doctor's warnings come from the same forecast. */
async function foresee(
  deps: StatusDeps,
  view: ReadTx | undefined,
  subjects: readonly Subject[],
  asksDoctor: boolean,
): Promise<Forecast> {
  if (!view) return new Map()
  const shown = subjects.flatMap(({ services: [first] }) => (first ? subjectKeyOf(first) : []))
  return readForecast(deps, view, [...shown, ...(asksDoctor ? listAskingSubjects(view) : [])])
}

/** A name that no stack or project has may be that of a service outside of stacks. */
function select(
  { parts }: StatusDeps,
  view: ReadTx | undefined,
  wanted: Selection,
): { selection: Selection; subjects: Subject[] } {
  const list = (selection: Selection): Subject[] => listSubjects(view, parts.engine.all(), selection)
  const subjects = list(wanted)
  const service = subjects.length === 0 ? view?.byName('service', wanted.stack ?? '') : undefined
  if (!service || stackOf(service) !== undefined) return { selection: wanted, subjects }
  const seesService = (id: string): boolean => id === service.id && wanted.seesService(id)
  const selection = { seesService, seesStack: () => false, seesProjects: false }
  return { selection, subjects: list(selection) }
}

function listSubjects(view: ReadTx | undefined, containers: readonly Container[], selection: Selection): Subject[] {
  const services = (view?.list('service') ?? []).filter(
    (one) => selectsService(selection, one) && !isHelperJob(one.spec),
  )
  const byStack = groupBy(services, stackOf)
  // A stack that follows a repository has no services before its first deployment.
  for (const { id } of view?.list('stackSource') ?? [])
    if (!byStack.has(id) && selection.seesStack(id) && id === (selection.stack ?? id)) byStack.set(id, [])
  return [
    ...[...byStack].flatMap(([Name, own]): Subject[] =>
      Name === undefined
        ? own.map((one) => ({ Name: one.spec.name, Kind: 'service', services: [one], containers: [] }))
        : [{ Name, Kind: 'stack', services: own, containers: [] }],
    ),
    ...selectProjects(selection, containers).map(
      ([Name, own]): Subject => ({ Name, Kind: 'project', services: [], containers: own }),
    ),
  ].sort((a, b) => a.Name.localeCompare(b.Name, 'en', { numeric: true }))
}

async function describeSubjects(
  deps: StatusDeps,
  view: ReadTx | undefined,
  subjects: readonly Subject[],
  asked: Promise<Site[]>,
  foreseen: Promise<Forecast>,
): Promise<StackStatus[]> {
  const [allSites, forecast, protection] = await Promise.all([
    asked,
    foreseen,
    view ? deps.copies.listProtection() : [],
  ])
  const sites = groupBy(allSites, ({ ServiceID, Service }) => ServiceID ?? `/${Service}`)
  const data = groupBy(protection, ({ Service }) => Service)
  const host = { NodeID: deps.swarm.membership?.identity.nodeId ?? '', NodeName: hostname() }
  const judge = judgeProjectData(deps, host.NodeID, subjects)
  const describe = async ({ Name, Kind, services, containers }: Subject): Promise<StackStatus> => {
    const keys = [...services.map(({ id }) => id), ...containers.map(({ name }) => `/${name}`)]
    const own = keys.flatMap((key) => sites.get(key) ?? [])
    const Sites = own.sort(
      (a, b) => b.Kind.localeCompare(a.Kind) || a.Address.localeCompare(b.Address, 'en', { numeric: true }),
    )
    if (!view || Kind === 'project') {
      const Since = rfc3339(Math.max(...containers.map(({ record }) => record.createdMs)))
      const Versions = [{ Since, Services: containers.map(({ name }) => name).sort() }]
      return { Name, Kind, Sites, Versions, Data: withoutRepeats(await listProjectData(host, containers, judge)) }
    }
    const Versions =
      Kind === 'stack'
        ? listRunningVersions(view, Name, services)
        : services.flatMap((one) => listRunningImages(view, one))
    const rows = services.flatMap((one) => [...(data.get(one.spec.name) ?? []), ...listOtherData(view, one)])
    const owner = services[0] && backupOwnerOf(services[0].spec)
    const Backup = owner && summarizeBackups(view, owner, services, deps.clock.nowMs())
    const Undo = Kind === 'stack' && summarizeUndo(view, Name)
    const losses = services[0] && forecast.get(subjectKeyOf(services[0]))
    const stopped = services.filter(isStopped).map(({ spec }) => spec.name)
    const Stopped = stopped.length > 0 && { Services: stopped.sort(), IsWhole: stopped.length === services.length }
    return {
      Name,
      Kind,
      Sites,
      Versions,
      ...(Stopped && { Stopped }),
      Data: withoutRepeats(rows),
      ...(Backup && { Backup }),
      ...(Undo && { Undo }),
      ...(losses && { HostLosses: mergeLosses(losses) }),
    }
  }
  return Promise.all(subjects.map(describe))
}

function judgeProjectData(
  { swarm, clock }: StatusDeps,
  nodeId: string,
  subjects: readonly Subject[],
): Parameters<typeof listProjectData>[2] {
  const store = swarm.membership?.manager?.store
  if (!store || subjects.every(({ Kind }) => Kind !== 'project')) {
    const Details = [nodeId === '' ? 'no scheduled backup' : 'only a manager knows its backups']
    return () => Promise.resolve({ Details })
  }
  const judge = judgeLooseData({ store, clock, askNode: (...question) => swarm.control().askNode(...question) })
  return (source) => judge(nodeId, source)
}

function listParts(
  view: ReadTx | undefined,
  name: string,
  subjects: readonly Subject[],
  statuses: readonly StackStatus[],
  { swarm }: StatusDeps,
): StackParts {
  const services = subjects.flatMap((one) => one.services)
  const containers = subjects.flatMap((one) => one.containers)
  const data = statuses.flatMap(({ Data }) => Data)
  const routes = services.flatMap(({ spec }) => httpRoutesOf(spec.labels))
  const tasks = services.flatMap(({ id }) => view?.tasksByService(id) ?? []).filter(isWanted)
  return {
    name,
    hasLateBackup: statuses.some(({ Backup }) => Backup?.State === 'failed' || Backup?.State === 'overdue'),
    serviceIds: new Set(services.map(({ id }) => id)),
    volumes: new Set(data.map(({ Data }) => Data)),
    routes: new Set(routes.flatMap((route) => [routeAddress(route), ...namesOf(route)])),
    ports: new Set(services.flatMap(({ endpoint }) => endpoint?.ports.map(portName) ?? [])),
    containerNames: new Set(containers.map((one) => one.name)),
    nodeIds: new Set([
      ...tasks.flatMap(({ nodeId }) => nodeId || []),
      ...data.map(({ NodeID }) => NodeID),
      ...(containers.length > 0 ? [swarm.membership?.identity.nodeId ?? ''] : []),
    ]),
  }
}
