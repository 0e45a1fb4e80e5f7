import { StatusError } from '#base/errors.js'
import { bridgeOption } from './drivers/bridge/bridge-options.js'
import { defaultGatewayNames } from './address-book.js'
import type { IpamConfig, NetworkSpec } from './types.js'
import type { NetworkOptions } from './options.js'
import { familyOf } from '#base/ip-family.js'
import { addressText, addressNumber, parseSubnet, prefixText } from '#model/networks/subnet.js'

/** The networks of every host, which users can neither create nor remove. */
export const predefinedNames: readonly string[] = ['bridge', 'host', 'none']

const defaultBridgeDevice = 'skep0'

/** Connects containers of overlay networks to the outside, and host ports to them. */
export const gatewayNetworkName = 'skep_gwbridge'

export const gatewayNetworkSpec: NetworkSpec = {
  name: gatewayNetworkName,
  driver: 'bridge',
  options: {
    [bridgeOption.device]: 'sk-gwbridge',
    // Tasks reach one another over shared networks, not over this one.
    [bridgeOption.icc]: 'false',
    [bridgeOption.masquerade]: 'true',
  },
}

/**
 * Whether a device is made by the daemon alone. One that is there before its network is left by a daemon with another
 * data directory, and nobody else's.
 */
export function isOwnDevice(device: string, options: NetworkOptions): boolean {
  return (
    device === gatewayNetworkSpec.options?.[bridgeOption.device] ||
    (device === defaultBridgeDevice && options.bridge === undefined)
  )
}

/** The bridge of `--bridge`, if its user has to create it. The default names of skep and Docker need no user. */
export function userManagedBridge({ bridge }: NetworkOptions): string | undefined {
  return bridge === undefined || ['none', defaultBridgeDevice, 'docker0'].includes(bridge) ? undefined : bridge
}

/** The spec of the default network from the daemon's options. */
export function defaultBridgeSpec(options: NetworkOptions): NetworkSpec {
  const { bip, bip6, fixedCidr, fixedCidrV6, defaultGateway, defaultGateway6 } = options
  const config = [
    ...subnetOfBridge(bip, fixedCidr, defaultGateway, 4),
    ...(options.ipv6 ? subnetOfBridge(bip6, fixedCidrV6, defaultGateway6, 6) : []),
  ]
  return {
    name: 'bridge',
    driver: 'bridge',
    enableIpv6: options.ipv6 ?? false,
    options: {
      [bridgeOption.defaultBridge]: 'true',
      [bridgeOption.device]: options.bridge ?? defaultBridgeDevice,
      [bridgeOption.icc]: String(options.icc ?? true),
      [bridgeOption.masquerade]: String(options.ipMasquerade ?? true),
      [bridgeOption.hostIp]: options.defaultHostIp ?? '0.0.0.0',
      [bridgeOption.mtu]: String(options.mtu ?? 1500),
    },
    ipam: { config },
  }
}

/** `bip` is the bridge's address in its subnet. Containers get addresses from `fixedCidr`, or from all of it. */
function subnetOfBridge(
  bip: string | undefined,
  fixedCidr: string | undefined,
  gateway: string | undefined,
  family: 4 | 6,
): IpamConfig[] {
  const auxiliary = gateway === undefined ? {} : { auxiliaryAddresses: { [defaultGatewayNames[family]]: gateway } }
  if (bip === undefined) return fixedCidr === undefined ? [] : [{ subnet: fixedCidr, ...auxiliary }]
  const address = bip.split('/')[0] as string
  const subnet = parseSubnet(bip)
  if (addressNumber(address) === subnet.base)
    throw new StatusError('invalid', `invalid bip ${bip}: give the bridge's own address in its subnet`)
  return [
    {
      subnet: prefixText(subnet),
      gateway: addressText(familyOf(address), addressNumber(address)),
      ...(fixedCidr !== undefined && { ipRange: fixedCidr }),
      ...auxiliary,
    },
  ]
}
