import { invalid } from '#base/errors.js'
import type { ServiceSpec } from './service.js'

export const volumePolicyLabel = 'skep.volume-policy'

/** With `stay`, the default, a task waits for the node that holds its volume. With `fresh` it may start on any node. */
export type VolumePolicy = 'stay' | 'fresh'

/** The policy that the service's label names. Undefined without the label, or with a wrong one. */
export function volumePolicyOf({ labels }: Pick<ServiceSpec, 'labels'>): VolumePolicy | undefined {
  const word = labels[volumePolicyLabel]?.trim().toLowerCase()
  return word === 'stay' || word === 'fresh' ? word : undefined
}

/** Throws `invalid` if the service has the label with a wrong value. */
export function checkVolumePolicy(spec: Pick<ServiceSpec, 'labels'>): void {
  const value = spec.labels[volumePolicyLabel]
  if (value !== undefined && volumePolicyOf(spec) === undefined)
    throw invalid(`invalid volume policy ${JSON.stringify(value)} (label ${volumePolicyLabel}): use stay or fresh`)
}
