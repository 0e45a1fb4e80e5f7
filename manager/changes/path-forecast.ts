import { listSome } from '#base/list-some.js'
import { showSlot } from '#model/data/default-volumes.js'
import { isInside } from '#model/access/root-grants.js'
import { boundPathsOf } from '#model/data/bound-paths.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { findNewPath, isTimeZoneFile } from '#model/data/new-paths.js'
import { askedPathsMax } from '#model/data/path-gap.js'
import { cleanPath, isSystemPath } from '#model/data/task-data.js'
import { engineSocketPath, isDockerSocket, isEngineSocket } from '#model/hosts/engine-socket.js'
import { nodeName } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Service } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { isWanted } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { listConcernedNodes, listPathUses, type PathAnswers, type PathUse } from '../data/rules/path-gaps.js'
import { askForPaths, recordAnswers } from '../data/rules/path-survey.js'
import { findFormerUse, listUsedPaths, type UsedPath } from '../data/rules/used-paths.js'
import { makesSameTasks } from '../specs/worked.js'
import { membersOf } from '../stacks/rules/members.js'
import type { ReadTx, Store } from '../store/store.js'

/** Sentences about the paths that no node has. */
export interface PathForecast {
  /** By the names of the services. */
  warnings: Map<string, string[]>
  errors: string[]
  notes: string[]
}

interface Finding {
  kind: 'warning' | 'error' | 'note'
  text: string
}

/**
 * Asks the nodes about the paths of those of these services that differ in a plan's copy of the store, as the scheduler would, and
 * records the gaps in that copy.
 */
export async function forecastPaths(
  deps: AskDeps,
  before: ReadTx,
  copy: Store,
  request: ChangeRequest,
  names: readonly string[],
): Promise<PathForecast> {
  const after = copy.view()
  const services = names
    .flatMap((name) => after.byName('service', name) ?? [])
    .filter((service) => before.get('service', service.id)?.spec !== service.spec)
    .filter((service) => listUses(after, service).length > 0)
  const forecast: PathForecast = { warnings: new Map(), errors: [], notes: [] }
  if (services.length === 0) return forecast
  const answers = await askForPaths(deps, after, services, listUses)
  await copy.update((tx) => {
    for (const { id } of services) recordAnswers(tx, id, answers)
  })
  const judge = new MissingPaths(before, after, request, answers)
  const notes = new Set<string>()
  for (const service of services) {
    const { name } = service.spec
    const findings = judge.examine(service)
    const list = (wanted: Finding['kind']): string[] =>
      findings.flatMap(({ kind, text }) => (kind === wanted ? text : []))
    forecast.warnings.set(name, limited(list('warning'), `paths of ${name} are missing`))
    forecast.errors.push(...limited(list('error'), `paths of ${name} are missing`))
    for (const note of list('note')) notes.add(note)
  }
  return { ...forecast, notes: [...notes] }
}

/** The scheduler has no choice for a global service, but its plan can still tell of its paths. */
function listUses(tx: ReadTx, service: Service): PathUse[] {
  if (!service.spec.defaults || slotCountOf(service.spec) !== undefined) return listPathUses(tx, service)
  const user = volumeUserOf(service, 1)
  return boundPathsOf(user)
    .filter(({ path, isPerSlot }) => !isPerSlot && !isEngineSocket(path))
    .slice(0, askedPathsMax)
    .map((bound) => ({ ...bound, user }))
}

class MissingPaths {
  private used: UsedPath[] | undefined

  constructor(
    private readonly before: ReadTx,
    private readonly after: ReadTx,
    private readonly request: ChangeRequest,
    private readonly answers: PathAnswers,
  ) {}

  examine(service: Service): Finding[] {
    const concerned = listConcernedNodes(this.after, service)
    const nodes = concerned.filter(({ id }) => this.answers.has(id))
    const isMissing = (path: string): boolean =>
      nodes.length > 0 && nodes.every(({ id }) => this.answers.get(id)?.get(path) === 'missing')
    const where = listSome(nodes.map(nodeName))
    // The paths that only its present tasks bind are about to go.
    const uses = listUses(this.after, service).filter(({ path, user }) => binds(service, user.slot, path))
    return uses
      .filter(({ path }) => isMissing(path))
      .flatMap((use): Finding[] => {
        const { path } = use
        const mount = service.spec.task.container?.mounts.find(({ target }) => cleanPath(target) === use.target)
        if (mount?.bind?.createMountpoint) return []
        if (service.spec.defaults && isTimeZoneFile(path))
          return [{ kind: 'note', text: `${path} is missing on ${where}, so tasks start without that mount` }]
        const marked = mount && findNewPath(service, cleanPath(mount.source))
        if (marked && !isMissing(marked.within))
          return [{ kind: 'note', text: `${path} is missing on ${where}, so it is created as an empty directory` }]
        const text = `${service.spec.name} cannot start, because it binds ${path}, which none of its nodes has. ${this.advise(service, use, where)}`
        const isCertain = nodes.length === concerned.length && !this.mayAppear(path)
        return [{ kind: isCertain && this.breaks(service, use) ? 'error' : 'warning', text }]
      })
  }

  /** Whether a file of `skep deploy` starts tasks with the path, in a service that does not lack it already. */
  private breaks(service: Service, { path, user }: PathUse): boolean {
    if (!service.spec.defaults || !this.request.file?.hostPaths || slotCountOf(service.spec) === 0) return false
    const old = this.before.get('service', service.id)
    if (!old || !binds(old, user.slot, path)) return true
    const runs = this.before
      .tasksByService(old.id)
      .some((task) => isWanted(task) && task.status.state === TaskState.running)
    return runs && !makesSameTasks(old.spec, service.spec)
  }

  /** Another task of the stack may write it into a directory that it binds, or bring it along with a new one. */
  private mayAppear(path: string): boolean {
    const isThere = (other: string): boolean =>
      [...this.answers.values()].some((states) => states.get(other) !== 'missing')
    return membersOf(this.after, this.request.stack ?? '', 'service').some((service) =>
      boundPathsOf(volumeUserOf(service, 1)).some(({ path: other, readOnly, isCreated }) => {
        const marked = findNewPath(service, other)
        const isMade = isCreated || (marked !== undefined && isThere(marked.within))
        if (other === path || isInside(other, path)) return isMade
        return !readOnly && isInside(path, other) && (isMade || isThere(other))
      }),
    )
  }

  private advise({ spec }: Service, { path, target }: PathUse, nodes: string): string {
    // Proxies and monitors ask for Docker's socket, which nobody can create by hand.
    if (isDockerSocket(path)) return `skep serves Docker's API at ${engineSocketPath}: use that as the mount's source`
    const { stack } = this.request
    this.used ??= stack === undefined || !spec.defaults ? [] : listUsedPaths(this.before, stack)
    const former = findFormerUse(this.used, { serviceName: spec.name, source: path, target })
    if (!former || isSystemPath(path)) return `Create that on ${nodes}, or correct the mount`
    const had = former.source === path ? 'that path' : `${showSlot(former.source)} in its place`
    return `The stack has had ${had}, so it gets no empty directory. Mount its disk or bring the data there, or create the path on ${nodes} to start without it`
  }
}

function binds(service: Service, slot: number, path: string): boolean {
  return boundPathsOf(volumeUserOf(service, slot)).some((bound) => bound.path === path)
}
