import type { NetworkSpec } from '../network.js'
import { isSizeRequest } from './subnet.js'

/** On an overlay network whose file asks for a bridge with a fixed subnet. Each host that has the network is its gateway. */
export const bridgedLabel = 'skep.bridged'

export function isBridged({ labels }: Pick<NetworkSpec, 'labels'>): boolean {
  return bridgedLabel in labels
}

export function withBridged<Spec extends Pick<NetworkSpec, 'labels'>>(spec: Spec, isWanted: boolean): Spec {
  const { [bridgedLabel]: _, ...labels } = spec.labels
  return { ...spec, labels: isWanted ? { ...labels, [bridgedLabel]: 'true' } : labels }
}

/** Whether the text names addresses, and not only a size. */
export function isFixedSubnet(subnet = ''): boolean {
  return subnet !== '' && !isSizeRequest(subnet)
}

export function hasFixedSubnet({ ipam }: Pick<NetworkSpec, 'ipam'>): boolean {
  return ipam?.configs.some(({ subnet }) => isFixedSubnet(subnet)) ?? false
}
