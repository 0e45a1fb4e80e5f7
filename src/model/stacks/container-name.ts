import type { ServiceSpec } from '../service.js'

/** The `container_name` of a service, which tells that name from its other aliases. */
export const containerNameLabel = 'compose.container-name'

/** In lower case. */
export function containerNameOf({ labels }: Pick<ServiceSpec, 'labels'>): string | undefined {
  return labels[containerNameLabel]?.toLowerCase()
}
