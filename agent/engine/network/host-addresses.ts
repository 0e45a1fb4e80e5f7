import type { HostKernel } from './host-kernel.js'

/**
 * The addresses at which this host can publish ports, those of IPv4 first. Undefined without root, because the daemon's
 * namespace has other addresses than the host.
 */
export function hostAddressesOf(kernel: Pick<HostKernel, 'links' | 'publishesElsewhere'>): string[] | undefined {
  if (kernel.publishesElsewhere) return undefined
  const addresses = kernel.links.addresses().map(({ address }) => address)
  return [...new Set(addresses)]
    .filter((address) => !address.startsWith('fe80:'))
    .sort((a, b) => Number(a.includes(':')) - Number(b.includes(':')) || (a < b ? -1 : 1))
}
