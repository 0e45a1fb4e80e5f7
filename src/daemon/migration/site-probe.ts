import { request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { anySignal } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import { acceptsConnections, noAnswer, probesMax, type SiteProbe } from '#model/hosts/migration-sites.js'

const answerTimeoutMs = 5_000
/** Docker's userland proxy accepts every connection, and closes it at once if no container does. */
const staysOpenMs = 300

/** Asks published ports of this host as a client would, and never another host. Returns the `Answer` of each site. */
export async function probeSites(sites: readonly SiteProbe[], signal: AbortSignal): Promise<number[]> {
  if (sites.length > probesMax) throw invalid(`a step probes at most ${probesMax} sites`)
  return Promise.all(sites.map((site) => probeSite(site, signal)))
}

async function probeSite(site: SiteProbe, ending: AbortSignal): Promise<number> {
  const isOwn = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === site.Address))
  const host = isOwn ? site.Address : '127.0.0.1'
  using signal = anySignal(ending, AbortSignal.timeout(answerTimeoutMs))
  const answer = site.Protocol === 'tcp' ? probePort(host, site.Port, signal) : probePage(host, site, signal)
  return await answer.catch(() => noAnswer)
}

function probePort(host: string, port: number, signal: AbortSignal): Promise<number> {
  const socket = connect({ host, port, signal })
  return new Promise<number>((resolve, reject) => {
    const accept = (): void => resolve(acceptsConnections)
    socket.once('connect', () => socket.setTimeout(staysOpenMs, accept))
    socket.once('data', accept).once('close', reject).on('error', reject)
  }).finally(() => socket.destroy())
}

function probePage(
  host: string,
  { Port: port, Protocol: protocol, Name: name }: SiteProbe,
  signal: AbortSignal,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const headers = { 'user-agent': 'skep-migrate', ...(name !== '' && { host: name }) }
    // Nothing secret is sent, and the certificate moves with the proxy.
    const options = { host, port, headers, signal, agent: false, servername: name, rejectUnauthorized: false }
    const request = (protocol === 'https' ? requestHttps : requestHttp)(options, (response) => {
      resolve(response.statusCode ?? noAnswer)
      response.on('error', reject).destroy()
    })
    request.on('error', reject).once('close', reject).end()
  })
}
