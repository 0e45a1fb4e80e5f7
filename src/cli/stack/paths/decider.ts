import { posix, relative } from 'node:path'
import { invalid } from '#base/errors.js'
import type { PathKind } from '#compose/path-kinds.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'
import { withSlashes } from '#sys/portable-files.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import { askForKind, refuseDoubts, type OpenPath } from './ask.js'
import { realPathOf } from './bound-paths.js'
import { hasChangedSince, measureSkewMs } from './changed-here.js'
import { classify, holdsDatabase, isMissingFile, missingFile, type Doubt, type Mistake } from './classify.js'
import { differsFromDigest, digestContents } from './content-digest.js'
import type { DeployedPath, DeployedPaths } from './deployed-paths.js'
import { isSettingsDirectory } from './file-names.js'
import type { GitState, GitView } from './git-view.js'
import { explainSpread } from './one-node.js'
import { settingText } from './path-setting.js'
import { PathVolumes, volumeBelow } from './path-volumes.js'
import {
  isWithin,
  writersOf,
  type BoundPath,
  type Decision,
  type PathVolume,
  type ProjectPath,
} from './project-path.js'
import { wasAlwaysRejected } from './rejected-service.js'
import { findServerHome, rootHome } from './server-home.js'

interface Facts {
  setting: ReadonlyMap<string, PathKind>
  git: GitView
  deployed: DeployedPaths
  data: StackDataJson
}

/** Decides one path after the other. */
export class Decider {
  private readonly paths: ProjectPath[] = []
  private readonly open: OpenPath[] = []
  private readonly mistakes: string[] = []
  private readonly volumes: PathVolumes
  private serverHome: Promise<string> | undefined
  private skewMs: Promise<number> | undefined

  constructor(
    private readonly context: Context,
    private readonly file: StackFile,
    private readonly around: { stack: string; mayAsk: boolean; onDoubt?: (path: BoundPath) => void },
    private readonly facts: Facts,
  ) {
    this.volumes = new PathVolumes(around.stack, file, facts.data)
  }

  /** Call it for a directory before the paths in it. */
  async add(path: BoundPath, state: GitState): Promise<void> {
    const { stdin, stdout } = this.context
    const before = (await this.findBefore(path)) ?? this.findPast(path)
    let verdict = await this.judge(path, state, before)
    let isAnswered = before?.kind === 'volume' && before.isAnswered
    if ('doubt' in verdict) {
      if (this.around.onDoubt) return this.around.onDoubt(path)
      const open = { ...verdict, written: path.written }
      if (!(this.around.mayAsk && stdin.isTTY && stdout.isTTY)) return void this.open.push(open)
      verdict = { kind: await askForKind(this.context, open), reason: 'your answer' }
      isAnswered = true
    }
    const result = 'mistake' in verdict ? verdict : await this.complete({ ...path, ...verdict }, before)
    if ('mistake' in result)
      this.mistakes.push(`${path.mounts[0]?.service} mounts ${path.written}, which ${result.mistake}`)
    else
      this.paths.push({
        ...result,
        isNew: before?.kind !== result.kind || volumeIn(before)?.name !== result.volume?.name,
        isAnsweredData: isAnswered && result.kind === 'volume',
        firstDigest: isAnswered ? undefined : await this.findFirstDigest(result, before),
        isNewlyChosen: before?.kind === 'volume' && (isAnswered || this.findSetting(path) === 'ship'),
      })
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

  private async judge(
    path: BoundPath,
    state: GitState,
    before: DeployedPath | undefined,
  ): Promise<Decision | Doubt | Mistake> {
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
    const asBefore = (kind: PathKind): Decision =>
      'kind' in usual && usual.kind === kind ? usual : { kind, reason: 'as deployed before' }
    if (before && (before.kind !== 'volume' || before.isAnswered)) return asBefore(before.kind)
    const volume = before?.volume ?? this.volumes.findLeft(path, { isExact: true })
    if (volume) return (await this.reconsider(path, state, volume, firstDigestIn(before))) ?? asBefore('volume')
    if (deployed.findLeftDirectory(path, data) && !(isShipped && isOnlyRead(path, state)))
      return { kind: 'host', reason: 'its data is there' }
    if (above && above.kind !== 'ship' && state !== 'tracked')
      return { kind: above.kind, reason: `part of ${above.written}` }
    // Nobody can be asked about a followed commit, whose checkout has nothing around it.
    if (this.file.checkoutRoot !== undefined && path.place === 'outside')
      return { kind: 'host', reason: 'outside the project' }
    return usual
  }

  /**
   * A directory has become a volume when little was known: it was empty, or git ignored it. What has appeared in it since is
   * not dropped on that guess. Returns undefined if it stays as it is.
   */
  private async reconsider(
    path: BoundPath,
    state: GitState,
    { name }: PathVolume,
    firstDigest: string | undefined,
  ): Promise<Decision | Doubt | undefined> {
    if (path.place !== 'project' || path.contents !== 'files' || holdsDatabase(path)) return undefined
    if (state === 'tracked') return { kind: 'ship', reason: 'in git' }
    // The directory above has had the question, and an unused copy is made again.
    const times = this.facts.data.Volumes.flatMap(({ Name, CreatedAt, IsUnusedCopy }) =>
      Name === name && CreatedAt && !IsUnusedCopy ? Date.parse(CreatedAt) : [],
    )
    if (times.length === 0 || this.findAbove(path)?.kind === 'volume') return undefined
    if (firstDigest !== undefined) {
      if (!(await differsFromDigest(path, firstDigest))) return undefined
      return { doubt: `it has other files here than the volume ${name} has got`, kinds: ['volume', 'ship'] }
    }
    // An earlier release has made the volume, or the digest has gone with its services.
    this.skewMs ??= measureSkewMs(this.context)
    if (!hasChangedSince(path.real, Math.min(...times) + (await this.skewMs))) return undefined
    return { doubt: `it has changed here since it became the volume ${name}`, kinds: ['volume', 'ship'] }
  }

  /** The deployment that fills a volume takes the digest, and the later ones pass it on. */
  private async findFirstDigest(path: ProjectPath, before: DeployedPath | undefined): Promise<string | undefined> {
    const { kind, place, found, written, volume } = path
    if (kind !== 'volume' || place !== 'project' || found === 'file' || volume?.replaces !== `${written}/`)
      return undefined
    if (holdsDatabase(path) || this.findSetting(path)) return undefined
    const { Volumes: volumes, Unasked: unasked } = this.facts.data
    const known = volumes.filter(({ Name }) => Name === volume.name)
    const isFilled =
      known.length > 0 ? known.some(({ IsUnusedCopy }) => !IsUnusedCopy) : unasked.length > 0 && volumeIn(before)
    return isFilled ? firstDigestIn(before) : digestContents(path)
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
    const had = volumeIn(before)
    const former = had ? `the volume ${had.name}` : before?.kind === 'host' ? before.source : undefined
    const shipped = path.kind === 'ship' ? this.judgeWrites(path, before) : undefined
    const hasVolume = path.kind === 'volume' || shipped?.hasVolume === true
    const isSamePlace = had ? hasVolume : path.kind === 'host'
    const changed = { ...path, ...shipped?.facts, ...(!isSamePlace && former !== undefined && { former }) }
    if (hasVolume) return this.withVolume(changed, before)
    if (path.kind === 'host') return this.withHostPath(changed, before)
    if (path.found !== 'missing') return changed
    const remedy =
      path.reason === 'x-paths' ? '' : `. If it has become data, set "${settingText(path.written, 'volume')}"`
    return { mistake: `is shipped (${path.reason}), but is missing here: create it${remedy}` }
  }

  /** A shipped directory is a volume if a service may write to it. */
  private judgeWrites(
    path: ProjectPath,
    before: DeployedPath | undefined,
  ): { hasVolume: boolean; facts: Pick<ProjectPath, 'writers' | 'whyReadOnly' | 'deployedId'> } {
    const deployed = { deployedId: before?.kind === 'ship' ? before.id : undefined }
    if (path.found !== 'directory') return { hasVolume: false, facts: deployed }
    const above = this.findAbove(path)
    const writers = [...new Set([...writersOf(path), ...(above?.volume ? (above.writers ?? []) : [])])]
    const had = before?.kind === 'host' || !before?.volume ? undefined : before
    // Only a new `:ro` gives a volume up. One that has never had a writer may have got its data in another way.
    if (writers.length === 0)
      return { hasVolume: had?.hasWriter === false && this.findSetting(path) !== 'ship', facts: deployed }
    const whyReadOnly = had ? undefined : explainSpread(this.file, writers)
    return { hasVolume: !whyReadOnly, facts: { ...deployed, writers, ...(whyReadOnly && { whyReadOnly }) } }
  }

  private withVolume(path: ProjectPath, before: DeployedPath | undefined): ProjectPath | Mistake {
    const above = this.findAbove(path)
    const known =
      volumeIn(before) ??
      this.volumes.findLeft(path, { isExact: true }) ??
      // Data in a shipped directory gets a volume of its own, and so a first copy, unless it may be in the other one already.
      (above?.kind === 'volume' && above.volume ? volumeBelow(above.volume, above, path) : undefined) ??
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
      return {
        mistake:
          'would be a bind mount, but the nodes have no clone of the repository: write the absolute path on the node',
      }
    return { ...path, hostPath: known ?? path.path }
  }
}

const volumeIn = (path: DeployedPath | undefined): PathVolume | undefined =>
  path?.kind === 'host' ? undefined : path?.volume

const firstDigestIn = (path: DeployedPath | undefined): string | undefined =>
  path?.kind === 'volume' ? path.firstDigest : undefined

const isInHome = ({ place, written }: BoundPath): boolean => place === 'host' && written.startsWith('~')

/** Whether a bind may give way to shipped files. A host's own copy of any other directory may have what no clone has. */
function isOnlyRead({ found, mounts }: BoundPath, state: GitState): boolean {
  if (state === 'ignored') return false
  return (
    found === 'file' ||
    mounts.every(({ readOnly, target }) => (readOnly && state === 'tracked') || isSettingsDirectory(target))
  )
}
