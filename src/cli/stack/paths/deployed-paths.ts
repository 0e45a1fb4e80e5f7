/** A stack's earlier decisions about its project's paths outweigh what one clone of the project looks like. */
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceMount } from '#model/engine-api/swarm.js'
import { hiddenTargetOf } from '#model/images/shipped-volume.js'
import {
  answeredDataOf,
  firstDigestOf,
  mayBeInClone,
  projectPathsOf,
  replacedPathLabel,
  type StackDataJson,
} from '#model/stacks/project-paths.js'
import { shortName } from '#model/stacks/stack.js'
import { cleanPath } from '../takeover/inherited.js'
import type { ReplacedProject } from '../takeover/project.js'
import type { BoundPath, PathVolume } from './project-path.js'

export type DeployedPath =
  | { kind: 'ship'; id: string | undefined; volume?: PathVolume; hasWriter?: boolean }
  | { kind: 'volume'; volume: PathVolume; hasWriter: boolean; isAnswered: boolean; firstDigest: string | undefined }
  /** A bind is `undecided` if a project, or a deployment without the defaults, has made it. */
  | { kind: 'host'; source: string; isUndecided: boolean; serviceId?: string | undefined }

interface DeployedMount {
  service: string
  serviceId?: string | undefined
  mount: ServiceMount
  /** The project's path that it was made for. */
  written?: string | undefined
  /** For a volume, the mount of the files that are shipped into it. */
  files?: ServiceMount | undefined
  isAnswered?: boolean
  firstDigest?: string | undefined
}

const shippedIdOf = ({ ImageOptions }: ServiceMount): string | undefined =>
  ImageOptions?.Skep?.FixedImage?.Builds?.[0]?.ID

export class DeployedPaths {
  private readonly mounts: DeployedMount[]

  /** `absolute` has the sources that the file binds by their absolute paths. */
  constructor(
    private readonly stack: string,
    services: readonly SwarmService[],
    project: Pick<ReplacedProject, 'containers'> | undefined,
    private readonly absolute: ReadonlySet<string>,
  ) {
    const ofServices = services.flatMap(({ ID: serviceId, Spec: spec }) => {
      const paths = projectPathsOf(spec?.Labels)
      const [mounts, answered] = [spec?.TaskTemplate?.ContainerSpec?.Mounts ?? [], answeredDataOf(spec?.Labels)]
      return mounts.map((mount) => {
        const written = paths.get(cleanPath(mount.Target ?? ''))
        const files = mounts.find(({ Target }) => Target === hiddenTargetOf(mount.Target ?? ''))
        const service = shortName(stack, spec?.Name ?? '')
        const firstDigest = written && firstDigestOf(spec?.Labels, written)
        return { service, serviceId, mount, written, files, isAnswered: answered.includes(written), firstDigest }
      })
    })
    const ofProject = (project?.containers ?? []).flatMap(({ service, summary }) =>
      (summary.Mounts ?? []).flatMap(({ Type, Source = '', Destination: Target = '' }) =>
        Type === 'bind' ? { service, mount: { Type, Source, Target } } : [],
      ),
    )
    this.mounts = [...ofServices, ...ofProject]
  }

  /** Finds the path among the mounts of the stack's services, or of the containers of the project that it replaces. */
  find(path: BoundPath): DeployedPath | undefined {
    return this.findAmong(path, this.mounts)
  }

  /** Finds the path among the mounts of the stack's removed services. A volume that was removed since does not count. */
  findPast(path: BoundPath, { PastMounts: past, Volumes: volumes }: StackDataJson): DeployedPath | undefined {
    const mounts = past
      .filter(({ Mount: { Type, Source } }) => Type === 'bind' || volumes.some(({ Name }) => Name === Source))
      .map(({ Service, Mount: mount, Path: written }) => ({ service: shortName(this.stack, Service), mount, written }))
    return this.findAmong(path, mounts)
  }

  private findAmong(path: BoundPath, mounts: readonly DeployedMount[]): DeployedPath | undefined {
    const own = mounts.filter(({ written }) => written === path.written)
    const found = own[0] ?? this.findUndecided(path, mounts)
    if (!found) return undefined
    const { Type: type, Source: source = '', VolumeOptions: options } = found.mount
    if (type === 'image') return { kind: 'ship', id: shippedIdOf(found.mount) }
    if (type === 'bind') return { kind: 'host', source, isUndecided: !found.written, serviceId: found.serviceId }
    const replaces = options?.Labels?.[replacedPathLabel]
    if (type !== 'volume' || replaces === undefined) return undefined
    const volume = { name: source, subpath: options?.Subpath ?? '', replaces }
    const hasWriter = [found, ...own].some(({ mount }) => !mount.ReadOnly)
    const firstDigest = own.find((one) => one.firstDigest)?.firstDigest
    return found.files
      ? { kind: 'ship', id: shippedIdOf(found.files), volume, hasWriter }
      : { kind: 'volume', volume, hasWriter, isAnswered: own.some(({ isAnswered }) => isAnswered), firstDigest }
  }

  /** The directory that a removed service of the stack has left on a node. */
  findLeftDirectory(path: BoundPath, { Directories: directories }: StackDataJson): string | undefined {
    const left = directories.map(({ Service, Path: Source, Target }) => ({
      service: shortName(this.stack, Service),
      mount: { Type: 'bind' as const, Source, Target },
    }))
    return this.findUndecided(path, left)?.mount.Source
  }

  listVolumes(): Set<string> {
    return new Set(this.mounts.flatMap(({ mount }) => (mount.Type === 'volume' && mount.Source) || []))
  }

  /** The clone of the earlier deployment may have been anywhere, so the service, the target and the path's end have to tell. */
  private findUndecided(path: BoundPath, mounts: readonly DeployedMount[]): DeployedMount | undefined {
    const candidates = mounts.flatMap((one) => {
      const { Type: type, Source: bound, Target: target = '', VolumeOptions: options } = one.mount
      const source = type === 'bind' ? bound : options?.Labels?.[replacedPathLabel]
      if (one.written !== undefined || !source?.startsWith('/')) return []
      const own = path.mounts.filter((mount) => mount.target === cleanPath(target))
      const isSameMount = own.some(({ service }) => service === one.service)
      const isSameSource = cleanPath(source) === path.path
      // The service may have been renamed.
      const isLike = own.length > 0 && /\w/.test(path.written) && !this.absolute.has(source)
      const isMatch = isSameSource || ((isSameMount || isLike) && mayBeInClone(source, path.written))
      return isMatch ? { one, rank: Number(isSameMount) } : []
    })
    return candidates.sort((a, b) => b.rank - a.rank)[0]?.one
  }
}
