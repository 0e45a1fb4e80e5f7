import type { SiteVerdict } from '#model/monitoring/site.js'
import { addressPrefix, boundAddressOf } from '#model/networks/port-access.js'
import type { PortConfig } from '#model/service.js'
import { unchecked } from './verdicts.js'

export type Port = Pick<PortConfig, 'protocol' | 'publishedPort' | 'targetPort' | 'access'>

/** Programs open the ports of a range only when they need them, as an FTP server does. */
const rangeLengthMin = 5

/** One entry for each port, or range of ports. It has a `verdict` if no connection could tell anything. */
export function groupPorts<P extends Port>(ports: readonly P[]): { port: P; Address: string; verdict?: SiteVerdict }[] {
  const placeOf = ({ access, protocol }: Port): string => `${protocol} ${boundAddressOf(access) ?? ''}`
  const distinct = [...new Map(ports.map((port) => [`${placeOf(port)} ${port.publishedPort}`, port])).values()]
  distinct.sort((a, b) => placeOf(a).localeCompare(placeOf(b)) || a.publishedPort - b.publishedPort)
  const runs: P[][] = []
  for (const port of distinct) {
    const last = runs.at(-1)?.at(-1)
    const follows = last && placeOf(last) === placeOf(port) && port.publishedPort === last.publishedPort + 1
    if (follows && port.targetPort === last.targetPort + 1) runs.at(-1)?.push(port)
    else runs.push([port])
  }
  return runs.flatMap((run) => {
    const isRange = run.length >= rangeLengthMin
    return (isRange ? run.slice(0, 1) : run).map((port) => {
      const { protocol, publishedPort: first } = port
      const numbers = isRange ? `${first}-${first + run.length - 1}` : first
      const Address = `${addressPrefix(boundAddressOf(port.access))}${numbers}/${protocol}`
      if (protocol !== 'tcp') return { port, Address, verdict: unchecked(protocol.toUpperCase()) }
      return isRange ? { port, Address, verdict: unchecked('a range of ports') } : { port, Address }
    })
  })
}
