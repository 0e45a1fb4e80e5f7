import { once } from 'node:events'
import { proxyUid } from '#agent/http/proxy-user.js'
import { must } from '#base/assert.js'
import { readIfPresent } from '#sys/files.js'
import type { Lab } from '../../lab/lab.js'
import type { HttpAnswer, LabHost } from '../../lab/lab-host.js'
import { processesOf } from '../../lab/lab-paths.js'
import { eventually } from '../eventually.js'
import { connectByTls } from './http-load.js'

/** Helpers for labs with HTTP routes. Any swarm of `startSwarm` serves them. */

export interface RouteRequest {
  /** The file of the only root to trust. Without it, certificates are not checked. */
  caFile?: string
  /** More arguments of curl, such as `--user` or `--data`. */
  curlArgs?: readonly string[]
}

/** Creates a service with routes from a loaded image, without waiting. `rest` has further flags and the image. */
export function createRoutedService(
  manager: LabHost,
  name: string,
  routes: string,
  ...rest: string[]
): Promise<string> {
  return manager.skep(
    ...['service', 'create', '-d', '--no-resolve-image', '--name', name, '--label', `skep.http=${routes}`],
    ...rest,
  )
}

/**
 * Sends a request from the lab's outside machine to a host's proxy, whichever name the URL has: no name is resolved.
 * Follows no redirect. Rejects with curl's error if there is no answer.
 */
export async function askProxy(
  lab: Lab,
  host: LabHost,
  url: string,
  { caFile, curlArgs = [] }: RouteRequest = {},
): Promise<HttpAnswer> {
  const output = await lab.outside.runOk('curl', [
    ...['--silent', '--show-error', '--include', '--max-time', '30', '--connect-to', `::${host.ipv4}:`],
    ...(caFile === undefined ? ['--insecure'] : ['--cacert', caFile]),
    ...curlArgs,
    url,
  ])
  const end = output.indexOf('\r\n\r\n')
  const [first = '', ...lines] = (end < 0 ? output : output.slice(0, end)).trim().split('\r\n')
  const headers = lines.map((line) => line.split(/: (.*)/)).map(([name = '', value]) => [name.toLowerCase(), value])
  return {
    status: Number(first.split(' ')[1]),
    headers: Object.fromEntries(headers) as HttpAnswer['headers'],
    body: end < 0 ? '' : output.slice(end + 4),
  }
}

/** Waits until a host's proxy answers the URL with 200. */
export function waitForRoute(lab: Lab, host: LabHost, url: string, request: RouteRequest = {}): Promise<HttpAnswer> {
  const ask = async (): Promise<HttpAnswer> => {
    const answer = await askProxy(lab, host, url, request)
    if (answer.status !== 200) throw new Error(`${answer.status} ${answer.body}`)
    return answer
  }
  return eventually(`${host.name} serves ${url}`, ask, { timeoutMs: 60_000 })
}

/** The serial number of the certificate that a host serves for a name. */
export async function readSerial(lab: Lab, host: LabHost, name: string): Promise<string> {
  const socket = connectByTls(lab.outside, host, name)
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(30_000) })
    return must(socket.getPeerX509Certificate(), `${host.name} has a certificate for ${name}`).serialNumber
  } finally {
    socket.destroy()
  }
}

/** The processes of a host's proxy: the master first, then its workers. */
export function proxyPids(host: LabHost): number[] {
  const statuses = processesOf(host.folder).map(({ pid }) => ({ pid, status: readIfPresent(`/proc/${pid}/status`) }))
  const isMaster = (pid: number, status = ''): number => Number(status.includes(`\nNSsid:\t${pid}\n`))
  return statuses
    .filter(({ status }) => status?.includes(`\nUid:\t${proxyUid}\t`))
    .sort((a, b) => isMaster(b.pid, b.status) - isMaster(a.pid, a.status))
    .map(({ pid }) => pid)
}
