import { mtuOption, type NetworkSpec } from '#model/network.js'
import { isBridged, withBridged } from '#model/networks/bridged.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { StackSeal } from '#model/stacks/stack-seal.js'

/**
 * An internal overlay network has its bridge in a namespace of its own. So its containers get no gateway, cannot reach
 * their node, and have no names forwarded. The swarm chooses its subnets, because the original has those of the file.
 */
export function sealNetwork(
  { name, labels, driver, ipv6Enabled }: Pick<NetworkSpec, 'name' | 'labels' | 'driver' | 'ipv6Enabled'>,
  { openings }: StackSeal,
): NetworkSpec {
  const options = Object.entries(driver.options).filter(([key]) => key === 'encrypted' || key === mtuOption)
  return {
    name,
    labels: withBridged({ labels }, false).labels,
    driver: { name: 'overlay', options: driver.name === 'overlay' ? Object.fromEntries(options) : {} },
    ipv6Enabled,
    internal: !(openings?.egress.length && name === egressNetworkNameOf(labels[stackLabel] ?? '')),
    attachable: false,
    ingress: false,
    scope: 'swarm',
    configFrom: '',
  } satisfies Required<Omit<NetworkSpec, 'ipam'>>
}

export function isSealedNetwork({ labels, driver, internal, attachable }: NetworkSpec, stack: string): boolean {
  return labels[stackLabel] === stack && driver.name === 'overlay' && internal && !attachable && !isBridged({ labels })
}

/** The only network of a fork that is not internal. The seal decides which services join it. */
export const egressNetworkNameOf = (stack: string): string => `${stack}_skep-egress`

/** The list is empty unless the stack is a fork with a way out. */
export function listEgressNetworks(stack: string, seal: StackSeal): NetworkSpec[] {
  if (!seal.openings?.egress.length) return []
  const [name, labels] = [egressNetworkNameOf(stack), { [stackLabel]: stack }]
  return [sealNetwork({ name, labels, driver: { name: '', options: {} }, ipv6Enabled: false }, seal)]
}
