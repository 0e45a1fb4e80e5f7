import { withTimeout } from '#base/clock.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import {
  describeUncoveredVolume,
  findUncoveredPaths,
  imageVolumePathMax,
  imageVolumePathsOf,
  imageVolumesMax,
  keepsData,
  uncoveredVolumeRemedy,
} from '#model/data/task-data.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { inheritedPathLabel } from '#model/stacks/takeover.js'
import type { ApiDeps } from '../backends.js'
import { referenceOf, type ImageConfigReader } from './image-traits.js'

type Deps = Pick<ApiDeps, 'images' | 'swarm' | 'volumes' | 'clock'>

/** A warning is not worth a long wait. Doctor names the volume once a task has started. */
const lookUpTimeoutMs = 3_000

/**
 * Names each `VOLUME` of the image that no mount covers, unless the `stored` service has that gap too. With `repeats`,
 * it names those as well.
 */
export async function imageVolumeWarnings(
  deps: Deps,
  reader: ImageConfigReader,
  spec: ServiceSpec,
  stored: Service | undefined,
  repeats: boolean,
): Promise<string[]> {
  const { container } = spec.task
  if (!container || !keepsData(spec)) return []
  const declared = await findDeclaredPaths(deps, reader, container, stored).catch(() => [])
  const uncovered = findUncoveredPaths(declared, targetsOf(container))
  const known = stored && !repeats && uncovered.length > 0 ? await findKnownGaps(deps, stored, container, declared) : []
  const gaps = uncovered.filter((path) => !known.includes(path))
  const inherited = gaps.length > 0 ? await findInheritedPaths(deps, spec).catch((): string[] => []) : []
  return gaps
    .filter((path) => !inherited.includes(path))
    .slice(0, imageVolumesMax)
    .map((path) => `${describeUncoveredVolume(spec.name, path.slice(0, imageVolumePathMax))}: ${uncoveredVolumeRemedy}`)
}

/** The managers mount what a stack has inherited from its project on this host, although the file has no such mount. */
async function findInheritedPaths({ volumes, clock }: Deps, { labels }: ServiceSpec): Promise<string[]> {
  const stack = labels[stackLabel]
  if (stack === undefined) return []
  const listing = volumes.list({ usage: false })
  const all = await withTimeout(clock, lookUpTimeoutMs, listing, () => new Error('a volume plugin does not answer'))
  return all.flatMap(({ Labels }) => (Labels?.[stackLabel] === stack && Labels[inheritedPathLabel]) || [])
}

/** The paths that the stored service leaves uncovered. `declared` are those of the image that `next` has. */
async function findKnownGaps(
  { images, swarm }: Deps,
  { id, spec }: Service,
  next: ContainerSpec,
  declared: readonly string[],
): Promise<string[]> {
  const { container } = spec.task
  if (!container || !keepsData(spec)) return []
  if (referenceOf(container) === referenceOf(next)) return findUncoveredPaths(declared, targetsOf(container))
  const here = await images.inspect(referenceOf(container), {}).catch(() => undefined)
  const paths = here
    ? Object.keys(here.Config?.Volumes ?? {})
    : imageVolumePathsOf(await swarm.control().listTasks({ serviceId: id }))
  return findUncoveredPaths(paths, targetsOf(container))
}

async function findDeclaredPaths(
  { swarm }: Deps,
  reader: ImageConfigReader,
  container: ContainerSpec,
  stored: Service | undefined,
): Promise<string[]> {
  const { image } = container
  const here = await reader.readHere()
  if (here) return Object.keys(here.Volumes ?? {})
  const before = stored?.spec.task.container
  // Registries limit their requests, so one is made only if the answer can have changed.
  if (stored && before?.image === image && deepEqual(targetsOf(before), targetsOf(container))) {
    const tasks = slotCountOf(stored.spec) === 1 ? await swarm.control().listTasks({ serviceId: stored.id }) : []
    return imageVolumePathsOf(tasks.filter(({ spec }) => spec.container?.image === image))
  }
  return Object.keys((await reader.askRegistry())?.Volumes ?? {})
}

const targetsOf = ({ mounts }: ContainerSpec): string[] => mounts.map(({ target }) => target)
