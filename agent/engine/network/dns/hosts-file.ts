import { isIP } from 'node:net'
import { invalid } from '#base/errors.js'

/** The contents of a container's hosts(5) besides the loopback names. */
export interface HostsFile {
  /** The container's own addresses. Empty without an interface. */
  addresses: readonly string[]
  /** Its host name, with the domain first when it has one: `web.example.org web`. */
  names: readonly string[]
  /** `--add-host` values: `name:address` or `name=address`. The address may be `host-gateway`. */
  extraHosts?: readonly string[]
  /** The addresses for `host-gateway`, which are the default bridge's addresses. */
  hostGateways?: readonly string[]
  /** Omits the loopback names, which another file provides. */
  withoutLoopback?: true
  /** False if the container has no IPv6 at all. The default is true. */
  ipv6?: boolean
}

/** The text of /etc/hosts. Throws `invalid` with Docker's text for a malformed extra host. */
export function formatHostsFile(hosts: HostsFile): string {
  const lines: [string, string][] = hosts.withoutLoopback ? [] : loopbackLines()
  for (const entry of hosts.extraHosts ?? []) {
    const { name, address } = parseExtraHost(entry)
    const addresses = address === 'host-gateway' ? (hosts.hostGateways ?? []) : [address]
    if (addresses.length === 0)
      throw invalid(
        `unable to derive the IP value for host-gateway: there is no default bridge; give an address for ${name}`,
      )
    for (const one of addresses) lines.push([one, name])
  }
  const names = hosts.names.filter((name) => name !== '').join(' ')
  if (names !== '') for (const address of hosts.addresses) lines.push([address, names])
  return lines
    .filter(([address]) => (hosts.ipv6 ?? true) || !address.includes(':'))
    .map(([address, text]) => `${address}\t${text}\n`)
    .join('')
}

/** The full name and the short one. The domain may be part of the host name or separate. */
export function hostNames(hostname: string, domainname: string): string[] {
  const full = domainname === '' ? hostname : `${hostname}.${domainname}`
  const [short = ''] = full.split('.')
  return [...new Set([full, short])]
}

/** Parses `name:address` or `name=address`. IPv6 addresses may be in brackets. */
export function parseExtraHost(entry: string): { name: string; address: string } {
  const match = /^([^:=]+)[:=](.+)$/.exec(entry)
  const name = match?.[1] ?? ''
  if (!match || name.trim() === '') throw invalid(`bad format for add-host: "${entry}"`)
  const address = (match[2] as string).replace(/^\[(.*)\]$/, '$1')
  if (address !== 'host-gateway' && isIP(address) === 0) throw invalid(`invalid IP address in add-host: "${address}"`)
  return { name, address }
}

function loopbackLines(): [string, string][] {
  return [
    ['127.0.0.1', 'localhost'],
    ['::1', 'localhost ip6-localhost ip6-loopback'],
    ['fe00::', 'ip6-localnet'],
    ['ff00::', 'ip6-mcastprefix'],
    ['ff02::1', 'ip6-allnodes'],
    ['ff02::2', 'ip6-allrouters'],
  ]
}
