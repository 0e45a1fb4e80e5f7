import type { HostConfig } from '../engine-api/container.js'

/** Starts the names of the options of Docker's bridge driver. */
export const bridgeOptionPrefix = 'com.docker.network.bridge.'

export interface NetworkWithOptions {
  name: string
  driver: string
  internal: boolean
  options: Readonly<Record<string, string>>
}

/** What a user gets instead of each option that skep ignores. */
const ignoredOptions = {
  trusted_host_interfaces:
    'other hosts reach published ports at the addresses of containers only with "skepd --allow-direct-routing"',
  firewalld_zone: 'the bridge is not put into that zone, so the rules of the zone do not protect its containers',
}

/** Warnings of the bridge options that skep accepts, but with which other ports are reachable than in Docker. */
export function bridgeWarnings({ name, driver, internal, options }: NetworkWithOptions): string[] {
  // Nothing outside reaches an internal network, whatever its options are.
  if (driver !== 'bridge' || internal) return []
  const routed = ['gateway_mode_ipv4', 'gateway_mode_ipv6']
    .filter((option) => options[bridgeOptionPrefix + option] === 'routed')
    .map(
      (option) =>
        `${option}=routed is not supported and works as nat: unlike in Docker, publishing a port opens a port of the host. ` +
        'To keep other hosts out, publish on 127.0.0.1 or not at all',
    )
  const ignored = Object.entries(ignoredOptions)
    .filter(([option]) => options[bridgeOptionPrefix + option])
    .map(([option, effect]) => `${option} is ignored: ${effect}`)
  return [...routed, ...ignored].map((warning) => `network ${name}: ${warning}`)
}

/** Whether a container asks for ports of the host, so that `bridgeWarnings` concern it. */
export function publishesPorts({ PortBindings, PublishAllPorts }: HostConfig): boolean {
  return PublishAllPorts === true || Object.keys(PortBindings ?? {}).length > 0
}
