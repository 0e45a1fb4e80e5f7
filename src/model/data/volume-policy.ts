import type { ServiceSpec } from '../service.js'
import { serviceSettings } from '../settings/service-settings.js'
import { valueOf } from '../settings/setting.js'

export const volumePolicyLabel = serviceSettings.volumePolicy.label

/** With `stay`, the default, a task waits for the node that holds its volume. With `fresh` it may start on any node. */
export type VolumePolicy = 'stay' | 'fresh'

/** The policy that the service's label names. Undefined without the label, or with a wrong one. */
export function volumePolicyOf({ labels }: Pick<ServiceSpec, 'labels'>): VolumePolicy | undefined {
  return valueOf(serviceSettings.volumePolicy, labels)
}
