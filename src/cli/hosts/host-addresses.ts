import { isIP } from 'node:net'
import { invalid } from '#base/errors.js'
import { besideIpv6 } from '#model/networks/inner-interfaces.js'
import type { HostFacts } from './host-facts.js'
import type { RemoteHost } from './remote-host.js'

type Addresses = HostFacts['addresses']

function preferIpv4(addresses: Addresses): Addresses {
  const ipv4 = addresses.filter(({ ip }) => isIP(ip) === 4)
  return ipv4.length > 0 ? ipv4 : addresses
}

/** Splits `<ip|interface>[:port]`. */
export function splitPort(text: string): { host: string; port: number | undefined } {
  const [, host = text, port] = (isIP(text) === 0 && /^\[?(.*?)\]?(?::(\d+))?$/.exec(text)) || []
  return { host, port: port === undefined ? undefined : Number(port) }
}

/** The IP address that an address or an interface stands for, or the host's only one for ''. Throws `invalid`. */
export function resolveAddress({ addresses }: HostFacts, wanted: string, flagName = '--advertise-addr'): string {
  if (isIP(wanted) !== 0) return wanted
  const [first, second] = preferIpv4(addresses.filter(({ device }) => wanted === '' || device === wanted))
  if (first && !second) return first.ip
  const choices = addresses.map(({ device, ip }) => `${ip} on ${device}`).join(', ') || 'none'
  const fault = `it has ${first ? 'several addresses' : 'no address'}${wanted && ` on "${wanted}"`}`
  throw invalid(`${fault}: name the one for other nodes with ${flagName} (it has ${choices})`)
}

/**
 * Which of several addresses the first manager takes: one of the interface at which ssh has arrived, since that network
 * is known to work. The default route's comes first there, because ssh may have come to a floating address.
 */
export function chooseAddress(
  { addresses, defaultSources }: HostFacts,
  arrival: string | undefined,
): Addresses[number] | undefined {
  // A public address on the loopback interface is a floating one, which may move to another host.
  const usable = preferIpv4(addresses.filter(({ device, ip }) => device !== 'lo' && !besideIpv6.test(ip)))
  const device = addresses.find(({ ip }) => ip === arrival)?.device
  const ofDevice = usable.filter((address) => address.device === device)
  const choices = ofDevice.length > 0 ? ofDevice : usable
  return choices.find(({ ip }) => defaultSources.includes(ip)) ?? choices.find(({ ip }) => ip === arrival) ?? choices[0]
}

/** The address from which the host sends to `ip`. Undefined if it has no route there. */
export async function findSourceAddress(host: RemoteHost, ip: string): Promise<string | undefined> {
  const source = / src (\S+)/.exec(await host.run('ip -o route get "$1" || true', [ip]))?.[1] ?? ''
  return isIP(source) === 0 ? undefined : source
}
