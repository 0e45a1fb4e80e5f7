import { invalid } from '#base/errors.js'
import { isAddress } from './address-text.js'

export type Protocol = 'tcp' | 'udp' | 'sctp'

/** One mapping of a `-p` option. `hostPort` is empty if the engine chooses. */
export interface PortPublication {
  hostIp: string
  hostPort: string
  containerPort: number
  protocol: Protocol
}

/** Parses `[[HOST_IP:][HOST_PORT[-END]]:]CONTAINER_PORT[-END][/PROTOCOL]`, with one result per port. */
export function parsePublish(text: string): PortPublication[] {
  const [spec = '', protocolText = 'tcp', ...more] = text.split('/')
  const protocol = protocolText.toLowerCase()
  if (more.length > 0 || !isProtocol(protocol)) throw invalid(`invalid proto: ${protocolText}`)
  // IPv6 addresses are in brackets.
  const bracketed = /^\[([^\]]*)\]:(.*)$/.exec(spec)
  const parts = (bracketed ? (bracketed[2] as string) : spec).split(':')
  const containerText = parts.pop() ?? ''
  const hostText = parts.pop() ?? ''
  const hostIp = bracketed ? (bracketed[1] as string) : parts.join(':')
  if (hostIp !== '' && !isAddress(hostIp)) throw invalid(`invalid IP address: ${hostIp}`)
  if (containerText === '') throw invalid(`no port specified: ${text}<empty>`)
  const container = portRange(containerText, `invalid containerPort: ${containerText}`)
  if (hostText === '') {
    return container.map((containerPort) => ({ hostIp, hostPort: '', containerPort, protocol }))
  }
  const host = portRange(hostText, `invalid hostPort: ${hostText}`)
  if (container.length !== host.length) {
    // One container port on any free port of a range.
    if (container.length === 1) return [{ hostIp, hostPort: hostText, containerPort: container[0] as number, protocol }]
    throw invalid(`invalid ranges specified for container and host Ports: ${containerText} and ${hostText}`)
  }
  return container.map((containerPort, index) => ({ hostIp, hostPort: String(host[index]), containerPort, protocol }))
}

export function isProtocol(text: string): text is Protocol {
  return text === 'tcp' || text === 'udp' || text === 'sctp'
}

/** The numbers of `8000` or `8000-8002`. Throws `invalid` with this text. */
export function portRange(text: string, problem: string): number[] {
  const match = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text)
  const first = Number(match?.[1])
  const last = match?.[2] === undefined ? first : Number(match[2])
  if (!match || first > 65_535 || last > 65_535 || last < first) throw invalid(problem)
  return Array.from({ length: last - first + 1 }, (_, i) => first + i)
}
