import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'

/** The spec without the labels of its stack's external volumes, whose mounts lack the stack's label. */
export function withoutExternalVolumeLabels(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task
  if (!container || !(stackLabel in spec.labels)) return spec
  const mounts = container.mounts.map((mount) =>
    mount.volume && !(stackLabel in mount.volume.labels)
      ? { ...mount, volume: { ...mount.volume, labels: {} } }
      : mount,
  )
  return { ...spec, task: { ...spec.task, container: { ...container, mounts } } }
}
