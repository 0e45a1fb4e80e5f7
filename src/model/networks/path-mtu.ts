import { invalid } from '#base/errors.js'
import { count32, type Kind } from '../schema/kinds.js'

/** Every IPv4 host accepts packets of this size (RFC 791). */
export const pathMtuMin = 576
/** The largest jumbo frames of common switches. */
export const pathMtuMax = 9_216

/** 0 stands for the MTU of each node's interface. */
export const pathMtuSetting: Kind<number> = {
  ...count32,
  fromJson(value, path) {
    if (typeof value === 'number' && value !== 0 && (value < pathMtuMin || value > pathMtuMax))
      throw invalid(
        `invalid data path MTU ${value}: use ${pathMtuMin} to ${pathMtuMax}, or 0 for the MTU of the hosts' interfaces`,
      )
    return count32.fromJson(value, path)
  },
}

/** The MTU that a node works with. The setting cannot raise it above the interface's. */
export function effectiveMtu(interfaceMtu: number, setting: number | undefined): number {
  return setting ? Math.min(interfaceMtu, setting) : interfaceMtu
}

/** The remedy for hosts that can exchange packets of at most `mtu` bytes. */
export function pathMtuRemedy(mtu: number): string {
  return mtu >= pathMtuMin
    ? `Run "skep swarm update --data-path-mtu ${mtu}" on a manager.`
    : `Make the network between the hosts carry packets of at least ${pathMtuMin} bytes.`
}
