import { invalid } from '#base/errors.js'
import type { PortMap } from '#model/engine-api/container.js'
import type { PublishedPortJson } from '#model/engine-api/swarm.js'
import { proxyProtocolLabelPrefix } from '#model/networks/network-table.js'
import { accessToJson, portAccessOf } from '#model/networks/port-access.js'
import { isProtocol, parsePublish, portRange } from '#model/networks/publication.js'
import { csvFields } from './csv.js'

/** The `ExposedPorts` and `PortBindings` of a container from its `-p` options. */
export function portBindings(options: readonly string[]): {
  exposed: Record<string, Record<string, unknown>>
  bindings: PortMap
} {
  const exposed: Record<string, Record<string, unknown>> = {}
  const bindings: PortMap = {}
  for (const { hostIp, hostPort, containerPort, protocol } of options.flatMap(parsePublish)) {
    const key = `${containerPort}/${protocol}`
    exposed[key] = {}
    const list = bindings[key] ?? []
    list.push({ HostIp: hostIp, HostPort: hostPort })
    bindings[key] = list
  }
  return { exposed, bindings }
}

/**
 * Parses a service's `-p` option, short (`127.0.0.1:8080:80/udp`, `8000-8002:80-82`) or long
 * (`published=8000-8002,target=80-82,mode=host,proxy-protocol=v2,host-ip=::1,allow=fd00::/8`), with one result per port.
 * Throws `invalid`.
 */
export function parseServicePort(text: string): PublishedPortJson[] {
  if (!text.includes('=')) {
    return parsePublish(text).flatMap(({ hostIp, hostPort, containerPort, protocol }) => {
      const access = accessToJson(portAccessOf(hostIp))
      // A container gets one port of the range in `8000-8002:80`, and a service all of them.
      return (hostPort === '' ? [0] : portRange(hostPort, `invalid published port: ${hostPort}`)).map((number) => ({
        Protocol: protocol,
        TargetPort: containerPort,
        PublishedPort: number,
        PublishMode: 'ingress' as const,
        ...access,
      }))
    })
  }
  const port: PublishedPortJson = { Protocol: 'tcp', PublishMode: 'ingress' }
  const numbers: { target?: number[]; published?: number[] } = {}
  let proxyProtocol = false
  let address = ''
  const allow: string[] = []
  for (const { key, value, field } of csvFields(text)) {
    if (value === undefined) {
      const remedy =
        allow.length > 0 ? 'write allow= before each subnet' : 'beside options, write published=PORT,target=PORT'
      throw invalid(`invalid field: ${field}: ${remedy}`)
    }
    switch (key) {
      case 'protocol':
        if (!isProtocol(value)) throw invalid(`invalid protocol value '${value}'`)
        port.Protocol = value
        break
      case 'mode':
        if (value !== 'host' && value !== 'ingress') throw invalid(`invalid publish mode value '${value}'`)
        port.PublishMode = value
        break
      case 'target':
      case 'published': {
        numbers[key] = portRange(value, `invalid ${key} port (${value}): value must be from 0 to 65535`)
        break
      }
      case 'proxy-protocol':
        if (value !== 'v2') throw invalid(`invalid proxy-protocol value '${value}': use v2`)
        proxyProtocol = true
        break
      case 'host-ip':
      case 'host_ip':
        if (value === '' || address !== '') throw invalid(`${key} takes one IP address: ${text}`)
        address = value.replace(/^\[(.+)\]$/, '$1')
        break
      case 'allow':
        allow.push(value.trim())
        break
      default:
        throw invalid(`invalid field key ${key}`)
    }
  }
  const { target = [], published } = numbers
  if (!target[0]) throw invalid(`missing mandatory field "target"`)
  if (published && published.length !== target.length) {
    throw invalid(
      `invalid ranges of published and target ports: ${published.length} published, ${target.length} targets: ${text}`,
    )
  }
  if (proxyProtocol && (!published?.[0] || port.Protocol !== 'tcp' || port.PublishMode !== 'ingress')) {
    throw invalid(`proxy-protocol is for TCP ports in ingress mode with a published port of their own: ${text}`)
  }
  const access = accessToJson(portAccessOf(address, allow))
  return target.map((number, i) => ({
    ...port,
    ...access,
    TargetPort: number,
    ...(published && { PublishedPort: published[i] }),
  }))
}

/** The service labels for `proxy-protocol=v2`. */
export function proxyProtocolLabels(options: readonly string[]): Record<string, string> {
  const asked = options.filter(
    (text) => text.includes('=') && csvFields(text).some(({ key }) => key === 'proxy-protocol'),
  )
  return Object.fromEntries(
    asked
      .flatMap((text) => parseServicePort(text))
      .map(({ PublishedPort }) => [`${proxyProtocolLabelPrefix}${PublishedPort ?? 0}`, 'v2']),
  )
}
