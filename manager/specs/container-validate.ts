import { invalid } from '#base/errors.js'
import { requireSingleLines } from '#model/containers/file-lines.js'
import {
  containerSpec,
  type ContainerSpec,
  type FileReference,
  type HealthCheck,
  type MountSpec,
} from '#model/containers/container-spec.js'
import { isImageReference } from '#model/images/image-reference.js'
import { variableBytesMax } from '#model/size-limits.js'
import { forEach, once, type FormCheck } from './check.js'
import { validateTemplates } from './template-validate.js'

const healthDurationNsMin = 1_000_000
const mountTypes = ['bind', 'volume', 'tmpfs', 'cluster', 'image', 'npipe']

const ofContainer = (check: (container: ContainerSpec) => unknown): FormCheck =>
  once(({ task }) => task.container && check(task.container))

/**
 * The checks of a task's container. The messages are SwarmKit's, which users search for. Simple checks of one field are
 * in its declaration.
 */
export const containerChecks: readonly FormCheck[] = [
  ofContainer(validateImage),
  ofContainer((container) => containerSpec.validate(container)),
  ofContainer(({ dns }) => requireSingleLines('DNS search domain', dns?.search)),
  ofContainer(({ dns }) => requireSingleLines('DNS option', dns?.options)),
  forEach(({ task }) => task.container?.env, validateVariable),
  ofContainer(({ mounts }) => validateMounts(mounts)),
  ofContainer(({ healthCheck }) => healthCheck && validateHealthCheck(healthCheck)),
  forEach(({ task }) => task.container?.ulimits, validateUlimit),
  ofContainer(({ secrets }) => validateReferences('secret', secrets)),
  ofContainer(({ configs }) => validateReferences('config', configs)),
  ofContainer(validateTemplates),
]

function validateImage({ image }: ContainerSpec): void {
  if (image === '') throw invalid('ContainerSpec: image reference must be provided')
  if (!isImageReference(image)) throw invalid(`ContainerSpec: "${image}" is not a valid repository/tag`)
}

function validateVariable(line: string): void {
  if (Buffer.byteLength(line) >= variableBytesMax)
    throw invalid(
      `ContainerSpec: the variable ${line.slice(0, 100).split('=', 1)[0]} is larger than ${variableBytesMax / 1024} KB, so no program can start with it: use a secret or a config`,
    )
}

function validateUlimit({ name, soft, hard }: ContainerSpec['ulimits'][number]): void {
  if (hard !== -1 && (soft === -1 || soft > hard))
    throw invalid(`ContainerSpec: ulimit ${name}: soft limit ${soft} must be at most the hard limit ${hard}`)
}

function validateMounts(mounts: readonly MountSpec[]): void {
  const targets = new Set<string>()
  for (const mount of mounts) {
    const refuse = (why: string) => invalid(`invalid mount config for type "${mount.type}": ${why}`)
    if (!mountTypes.includes(mount.type))
      throw invalid(`mount type unknown: "${mount.type}": use ${mountTypes.join(', ')}`)
    if (mount.target === '') throw refuse('field Target must not be empty')
    const target = normalizePath(mount.target)
    if (!mount.target.startsWith('/') && !mount.target.startsWith('{{')) {
      throw refuse(`invalid mount path: '${mount.target}' mount path must be absolute`)
    }
    if (target === '/') throw refuse(`invalid specification: destination can't be '/'`)
    if ((mount.type === 'bind' || mount.type === 'image' || mount.type === 'cluster') && mount.source === '') {
      throw refuse('field Source must not be empty')
    }
    if (mount.type === 'bind' && !mount.source.startsWith('/') && !mount.source.startsWith('{{')) {
      throw refuse(`invalid mount path: '${mount.source}' mount path must be absolute`)
    }
    if (mount.type === 'tmpfs' && mount.source !== '') throw refuse('field Source must not be specified')
    if (mount.tmpfs && !(mount.tmpfs.sizeBytes >= 0)) throw refuse('the size of a tmpfs must not be negative')
    if (mount.bind && mount.type !== 'bind') throw refuse('field BindOptions must not be specified')
    if (mount.volume && mount.type !== 'volume' && mount.type !== 'cluster')
      throw refuse('field VolumeOptions must not be specified')
    if (mount.tmpfs && mount.type !== 'tmpfs') throw refuse('field TmpfsOptions must not be specified')
    if (targets.has(target)) throw invalid(`ContainerSpec: duplicate mount point: ${mount.target}`)
    targets.add(target)
  }
}

function normalizePath(path: string): string {
  return `/${path
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .join('/')}`
}

function validateHealthCheck(check: HealthCheck): void {
  const durations = {
    Interval: check.intervalNs,
    Timeout: check.timeoutNs,
    StartPeriod: check.startPeriodNs,
    StartInterval: check.startIntervalNs,
  }
  for (const [name, value] of Object.entries(durations)) {
    if (value !== 0 && !(value >= healthDurationNsMin))
      throw invalid(`ContainerSpec: ${name} in HealthConfig cannot be less than 1ms`)
  }
  if (check.retries < 0) throw invalid('ContainerSpec: Retries in HealthConfig cannot be negative')
}

function validateReferences(kind: 'secret' | 'config', references: readonly FileReference[]): void {
  const targets = new Map<string, string>()
  for (const { id, name, file } of references) {
    if (id === '' || name === '') throw invalid(`malformed ${kind} reference`)
    if (!file) {
      if (kind === 'secret') throw invalid(`malformed file ${kind} reference, no target provided`)
      continue
    }
    if (file.name === '') throw invalid(`malformed file ${kind} reference, invalid target file name provided`)
    const other = targets.get(file.name)
    if (other !== undefined)
      throw invalid(`${kind} references '${other}' and '${name}' have a conflicting target: '${file.name}'`)
    targets.set(file.name, name)
  }
}
