import { canonicalAddress } from '../kernel/address-bytes.js'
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

/**
 * Picks the addresses that are on `lo` or a dummy device, as with BGP or a balancer with direct return. Their clients arrive
 * on other interfaces. Loopback and link-local addresses are left out, because they are meant for the host itself.
 */
export function routedAmong(kernel: Pick<HostKernel, 'state'>, addresses: ReadonlySet<string>): string[] {
  const candidates = [...addresses].filter((one) => !/^(?:127\.|169\.254\.|fe80:|::1$|::$|0\.0\.0\.0$)/.test(one))
  if (candidates.length === 0) return []
  const snapshot = kernel.state.read()
  const devices = [...snapshot.devices.values()].filter(({ name, kind }) => name === 'lo' || kind === 'dummy')
  const indexes = new Set(devices.map(({ index }) => index))
  const routed = snapshot.addresses.filter(({ index }) => indexes.has(index))
  const texts = new Set(routed.map(({ address }) => canonicalAddress(address)))
  return candidates.filter((one) => texts.has(canonicalAddress(one)))
}
