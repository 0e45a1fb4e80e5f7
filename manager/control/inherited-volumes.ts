/*
 * A stack that has replaced a project mounts the project's anonymous volumes by their names. Its file has none of those
 * names, so each deployment gets the mounts added, whichever client sends it, and also after the stack was removed.
 */
import { unavailable } from '#base/errors.js'
import { mountSpec, type MountSpec } from '#model/containers/container-spec.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { cleanPath } from '#model/data/task-data.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isAnonymousName, labelsOfInherited, projectLabel } from '#model/stacks/takeover.js'
import type { ChangeDeps } from './deps.js'

interface Inherited {
  source: string
  target: string
}

/** `specs` are from a stack's file. Throws `unavailable` if the node with such a volume cannot say where it belongs. */
export async function withInheritedVolumes(deps: ChangeDeps, specs: readonly ServiceSpec[]): Promise<ServiceSpec[]> {
  const view = deps.store.view()
  const hasNew = specs.some(({ name }) => !view.byName('service', name))
  // These records outlive their services.
  const left = hasNew ? view.list('volumeLocation').filter(({ volume }) => isAnonymousName(volume)) : []
  // If the stack has replaced a project twice, the later volume gets the path.
  left.sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)

  const findLeft = async (spec: ServiceSpec, stack: string): Promise<Inherited[]> => {
    const found: Inherited[] = []
    for (const { volume, serviceName, nodeId, nodeName } of left) {
      const node = serviceName === spec.name && !hasMount(spec, volume) ? view.get('node', nodeId) : undefined
      if (!node) continue
      const target = await ask(deps, nodeId, questions.inheritedPath, { volume, stack }).catch((thrown: unknown) => {
        throw unavailable(
          `${spec.name} has kept data in the volume ${volume} on ${nodeName}, which does not answer. Bring that node back, or remove it from the swarm`,
          thrown,
        )
      })
      if (target !== '') found.push({ source: volume, target })
    }
    return found
  }

  return Promise.all(
    specs.map(async (spec) => {
      const stack = spec.labels[stackLabel]
      // Replicas would share what the file gives each of them.
      if (stack === undefined || (slotCountOf(spec) ?? 1) > 1) return spec
      const present = view.byName('service', spec.name)?.spec
      const inherited = present ? listInherited(present, stack) : await findLeft(spec, stack)
      return inherited.reduce((next, one) => withVolume(next, stack, one), spec)
    }),
  )
}

const mountsOf = ({ task }: ServiceSpec): readonly MountSpec[] => task.container?.mounts ?? []
const hasMount = (spec: ServiceSpec, volume: string): boolean => mountsOf(spec).some(({ source }) => source === volume)

function listInherited(spec: ServiceSpec, stack: string): Inherited[] {
  return mountsOf(spec).filter(
    ({ source, volume }) => isAnonymousName(source) && volume?.labels[projectLabel] === stack,
  )
}

/** A file that has something lasting or a tmpfs at that path keeps it. */
function withVolume(spec: ServiceSpec, stack: string, { source, target }: Inherited): ServiceSpec {
  const { container } = spec.task
  const written = mountsOf(spec).find((mount) => cleanPath(mount.target) === target)
  if (!container || hasMount(spec, source) || (written && (written.type !== 'volume' || written.source))) return spec
  const json = written && mountSpec.toJson(written)
  const VolumeOptions = { ...json?.VolumeOptions, Labels: labelsOfInherited(stack) }
  const mount = mountSpec.fromJson({ ...json, Type: 'volume', Source: source, Target: target, VolumeOptions }, '')
  const mounts = [...container.mounts.filter((one) => one !== written), mount]
  return { ...spec, task: { ...spec.task, container: { ...container, mounts } } }
}
