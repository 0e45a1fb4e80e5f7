import { posix, relative } from 'node:path'
import { invalid } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { PathKind } from '#compose/path-kinds.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { withSlashes } from '#sys/portable-files.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import type { ReplacedProject } from '../takeover/project.js'
import { askForKind, refuseDoubts, type OpenPath } from './ask.js'
import { findBoundPaths, listLocalBinds, realPathOf } from './bound-paths.js'
import { classify, isMissingFile, missingFile, type Doubt, type Mistake } from './classify.js'
import { DeployedPaths, type DeployedPath } from './deployed-paths.js'
import { isSettingsDirectory } from './file-names.js'
import { viewCheckout, viewGit, type GitState, type GitView } from './git-view.js'
import { readPathSetting, settingText } from './path-setting.js'
import { PathVolumes, volumeBelow } from './path-volumes.js'
import { wasAlwaysRejected } from './rejected-service.js'
import { findServerHome, rootHome } from './server-home.js'
import { isWithin, writtenPath, type BoundPath, type Decision, type ProjectPath } from './project-path.js'

export interface PathSurroundings {
  stack: string
  /** The services that the stack has. */
  present: readonly SwarmService[]
  project?: Pick<ReplacedProject, 'containers'> | undefined
  /** Whether a terminal, if there is one, may be asked. */
  mayAsk: boolean
}

export interface DecidedPaths {
  paths: ProjectPath[]
  /** The stack's data. It is empty if no path depends on it. */
  data: StackDataJson
  /** The names of the volumes that the stack's services mount. */
  mounted: ReadonlySet<string>
}

export const noPaths: DecidedPaths = {
  paths: [],
  data: { Volumes: [], Directories: [], PastMounts: [], Unasked: [] },
  mounted: new Set(),
}

const pathsMax = 500
const gitCallsAtOnce = 8

/**
 * Decides what each bind mount of a path in the project becomes: by `x-paths`, else as in the stack so far, else by git and the
 * path's contents, else by the user. Throws `invalid` with all paths that stay open or cannot be what they should.
 */
export async function decidePaths(context: Context, file: StackFile, around: PathSurroundings): Promise<DecidedPaths> {
  const setting = readPathSetting(file)
  const named = [...setting.keys()]
  const binds = listLocalBinds(file, named)
  for (const path of named.filter((one) => !binds.some(({ source }) => isWithin(source, one))))
    context.stderr.write(`WARNING: x-paths names ${writtenPath(path, file.folder)}, which no service mounts\n`)
  if (binds.length === 0) return noPaths
  const { checkoutRoot } = file
  const git =
    checkoutRoot === undefined
      ? await viewGit(realPathOf(file.folder), context.environment)
      : viewCheckout(realPathOf(checkoutRoot))
  const bound = findBoundPaths(file, named, git.root)
  if (bound.length > pathsMax)
    throw invalid(`the services mount more than ${pathsMax} paths of the project: mount their directories instead`)
  const absolute = Object.values(file.services).flatMap(({ volumes = [] }) =>
    volumes.flatMap(({ source = '' }) => (file.localBinds.has(source) ? [] : source)),
  )
  const deployed = new DeployedPaths(around.stack, around.present, around.project, new Set(absolute))
  const isSettled = (path: BoundPath): boolean => deployed.find(path)?.kind === 'ship' && setting.size === 0
  const turns = new Semaphore(gitCallsAtOnce)
  const [data, states] = await Promise.all([
    bound.every(isSettled) ? noPaths.data : context.api.stacks.listData(around.stack),
    Promise.all(
      bound.map(async (path) =>
        path.place === 'project' ? turns.run(() => git.stateOf(path), context.signal) : 'unknown',
      ),
    ),
  ])
  const decider = new Decider(context, file, around, { setting, git, deployed, data })
  for (const [at, path] of bound.entries()) await decider.add(path, states[at] ?? 'unknown')
  return { paths: decider.finish(), data, mounted: deployed.listVolumes() }
}

interface Facts {
  setting: ReadonlyMap<string, PathKind>
  git: GitView
  deployed: DeployedPaths
  data: StackDataJson
}

class Decider {
  private readonly paths: ProjectPath[] = []
  private readonly open: OpenPath[] = []
  private readonly mistakes: string[] = []
  private readonly volumes: PathVolumes
  private serverHome: Promise<string> | undefined

  constructor(
    private readonly context: Context,
    private readonly file: StackFile,
    private readonly around: PathSurroundings,
    private readonly facts: Facts,
  ) {
    this.volumes = new PathVolumes(around.stack, file, facts.data)
  }

  /** Call it for a directory before the paths in it. */
  async add(path: BoundPath, state: GitState): Promise<void> {
    const { stdin, stdout } = this.context
    const before = (await this.findBefore(path)) ?? this.findPast(path)
    let verdict = this.judge(path, state, before)
    if ('doubt' in verdict) {
      const open = { ...verdict, written: path.written }
      if (!(this.around.mayAsk && stdin.isTTY && stdout.isTTY)) return void this.open.push(open)
      verdict = { kind: await askForKind(this.context, open), reason: 'your answer' }
    }
    const result = 'mistake' in verdict ? verdict : await this.complete({ ...path, ...verdict }, before)
    if ('mistake' in result)
      this.mistakes.push(`${path.mounts[0]?.service} mounts ${path.written}, which ${result.mistake}`)
    else this.paths.push(result)
  }

  finish(): ProjectPath[] {
    if (this.mistakes.length > 0) throw invalid([...this.mistakes, nothingChanged].join('\n'))
    if (this.open.length > 0) throw refuseDoubts(this.open)
    return this.paths
  }

  /** A bind of the client's own path, for which every task was rejected, has no data. */
  private async findBefore(path: BoundPath): Promise<DeployedPath | undefined> {
    const before = this.facts.deployed.find(path)
    if (before?.kind !== 'host' || !before.serviceId || before.source !== path.path) return before
    if (!before.isUndecided && !isInHome(path)) return before
    if (this.facts.data.Directories.some(({ Path }) => Path === before.source)) return before
    return (await wasAlwaysRejected(this.context, before.serviceId)) ? undefined : before
  }

  /** The data of a removed service is not in use, so x-paths may overrule what it was. */
  private findPast(path: BoundPath): DeployedPath | undefined {
    const past = this.facts.deployed.findPast(path, this.facts.data)
    return past?.kind === 'host' && (this.findSetting(path) ?? 'host') !== 'host' ? undefined : past
  }

  private judge(path: BoundPath, state: GitState, before: DeployedPath | undefined): Decision | Doubt | Mistake {
    const { git, deployed, data } = this.facts
    const asked = this.findSetting(path)
    const above = this.findAbove(path)
    const isOnNode = before ? before.kind === 'host' : above?.kind === 'host' && this.findSetting(above) === 'volume'
    // The files here are not the data, which is on the node.
    if (asked === 'volume' && isOnNode) return { kind: 'host', reason: 'x-paths says volume, but its data is there' }
    if (asked) return { kind: asked, reason: 'x-paths' }
    const usual = classify(path, state, git.whyUnknown)
    const isShipped = 'kind' in usual && usual.kind === 'ship'
    if (before?.kind === 'host' && before.isUndecided && path.place !== 'host')
      return isShipped && isOnlyRead(path, state) ? usual : { kind: 'host', reason: 'its data is there' }
    if (before)
      return 'kind' in usual && usual.kind === before.kind ? usual : { kind: before.kind, reason: 'as deployed before' }
    if (this.volumes.findLeft(path, { isExact: true }))
      return 'kind' in usual && usual.kind === 'volume' ? usual : { kind: 'volume', reason: 'as deployed before' }
    if (deployed.findLeftDirectory(path, data) && !(isShipped && isOnlyRead(path, state)))
      return { kind: 'host', reason: 'its data is there' }
    if (above && above.kind !== 'ship' && state !== 'tracked')
      return { kind: above.kind, reason: `part of ${above.written}` }
    // Nobody can be asked about a followed commit, whose checkout has nothing around it.
    if (this.file.checkoutRoot !== undefined && path.place === 'outside')
      return { kind: 'host', reason: 'outside the project' }
    return usual
  }

  /** Data takes along what is in its directory. A directory that is shipped may have data in it. */
  private findSetting(path: BoundPath): PathKind | undefined {
    const entries = [...this.facts.setting].map(([named, kind]) => ({ named: realPathOf(named), kind }))
    const found = entries.filter(
      ({ named, kind }) => named === path.real || (kind !== 'ship' && isWithin(path.real, named)),
    )
    return found.sort((a, b) => b.named.length - a.named.length)[0]?.kind
  }

  private findAbove({ real }: BoundPath): ProjectPath | undefined {
    return this.paths.findLast((one) => one.place !== 'host' && isWithin(real, one.real))
  }

  /** Adds the volume or the host's path. */
  private async complete(path: ProjectPath, before: DeployedPath | undefined): Promise<ProjectPath | Mistake> {
    const former =
      before?.kind === 'volume'
        ? `the volume ${before.volume.name}`
        : before?.kind === 'host'
          ? before.source
          : undefined
    const changed = { ...path, ...(before?.kind !== path.kind && former !== undefined && { former }) }
    if (path.kind === 'volume') return this.withVolume(changed, before)
    if (path.kind === 'host') return this.withHostPath(changed, before)
    if (path.found !== 'missing') return changed
    const remedy =
      path.reason === 'x-paths' ? '' : `. If it has become data, set "${settingText(path.written, 'volume')}"`
    return { mistake: `is shipped (${path.reason}), but is missing here: create it${remedy}` }
  }

  private withVolume(path: ProjectPath, before: DeployedPath | undefined): ProjectPath | Mistake {
    const above = this.findAbove(path)
    const known =
      (before?.kind === 'volume' ? before.volume : this.volumes.findLeft(path, { isExact: true })) ??
      (above?.volume && volumeBelow(above.volume, above, path)) ??
      this.volumes.findLeft(path, { isExact: false })
    if (known && this.volumes.declared.has(known.name) && !known.replaces.startsWith('/'))
      return {
        mistake: `has its data in the volume ${known.name}. The file now declares a volume of that name: rename that one, or mount it in place of ${path.written}`,
      }
    if (!known && isMissingFile(path)) return missingFile
    if (!known && path.found === 'other')
      return { mistake: 'is a socket, a FIFO or a device, and cannot become a volume' }
    return { ...path, volume: known ?? this.volumes.nameNew(path) }
  }

  private async withHostPath(path: ProjectPath, before: DeployedPath | undefined): Promise<ProjectPath | Mistake> {
    const above = isInHome(path)
      ? this.paths.findLast((one) => isInHome(one) && isWithin(path.real, one.real))
      : this.findAbove(path)
    const known =
      (before?.kind === 'host' ? before.source : this.facts.deployed.findLeftDirectory(path, this.facts.data)) ??
      (above?.hostPath && posix.join(above.hostPath, withSlashes(relative(above.real, path.real))))
    if (!known && isInHome(path)) {
      // Nobody logs in for a followed commit.
      this.serverHome ??=
        this.file.checkoutRoot === undefined ? findServerHome(this.context) : Promise.resolve(rootHome)
      return { ...path, hostPath: posix.resolve(await this.serverHome, `./${withSlashes(path.written.slice(1))}`) }
    }
    if (!known && this.file.checkoutRoot !== undefined && isWithin(path.path, this.file.checkoutRoot))
      return { mistake: 'is to stay a path of the node, where the repository is not: write the absolute path' }
    return { ...path, hostPath: known ?? path.path }
  }
}

const isInHome = ({ place, written }: BoundPath): boolean => place === 'host' && written.startsWith('~')

/** Whether a bind may give way to shipped files. A host's own copy of any other directory may have what no clone has. */
function isOnlyRead({ found, mounts }: BoundPath, state: GitState): boolean {
  if (state === 'ignored') return false
  return (
    found === 'file' ||
    mounts.every(({ readOnly, target }) => (readOnly && state === 'tracked') || isSettingsDirectory(target))
  )
}
