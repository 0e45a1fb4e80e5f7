import { get, type RequestOptions } from 'node:http'
import { waitFor, type Guest, type WebPort } from './guest.js'

/** The answer of the published port to a client outside of the host. */
export function fetchPublished(guest: Guest, port: WebPort = 8080): Promise<string> {
  return waitFor(`the published port ${port} answers`, () => fetchText(guest.forwardedPort(port)))
}

/**
 * The ports that answer a client outside of the host. A firewall may drop packets, and a busy guest is slow too. So the
 * guest's own clock says how long to wait, because it follows what the guest has computed.
 */
export async function listAnswering(guest: Guest, ports: readonly WebPort[]): Promise<WebPort[]> {
  const patience = new AbortController()
  const answers = ports.map((port) => fetchText(guest.forwardedPort(port), { signal: patience.signal }))
  await guest.output('sleep 10').finally(() => patience.abort())
  const texts = await Promise.all(answers)
  return ports.filter((_, at) => texts[at] !== undefined)
}

/** A shell command that asks the proxy of this guest for the route of `web`, and checks the certificate. */
export function routeRequest(proxy: Guest): string {
  return `curl -fsS -m 300 --cacert /root/ca.pem --resolve web.localhost:443:${proxy.address} https://web.localhost`
}

/** Repeats a request until the tasks on both guests have answered it. */
export async function waitForBothTasks(where: string, request: () => Promise<string>): Promise<void> {
  const answers = new Set<string>()
  await waitFor(`both tasks answer ${where}`, async () => {
    answers.add((await request()).trim())
    return answers.has('skep1') && answers.has('skep2')
  })
}

/** Waits until the proxy of a guest leads to the tasks on both. */
export function waitForRoute(proxy: Guest, client = proxy): Promise<void> {
  return waitForBothTasks(`through the proxy of ${proxy.name}`, () => client.output(routeRequest(proxy)))
}

/** Undefined if nothing answers. */
function fetchText(port: number, limit: RequestOptions = { timeout: 60_000 }): Promise<string | undefined> {
  return new Promise((resolve) => {
    const request = get({ port, agent: false, ...limit }, (response) => {
      let text = ''
      response.on('data', (data: Buffer) => (text += data.toString('utf8')))
      response.on('close', () => resolve(response.complete ? text : undefined))
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(undefined))
  })
}
