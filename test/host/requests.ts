import { get } from 'node:http'
import { waitFor, type Guest } from './guest.js'

/** The answer of the published port to a client outside of the host. */
export function fetchPublished(guest: Guest): Promise<string> {
  return waitFor('the published port answers', () => fetchText(guest.webPort))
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
function fetchText(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const request = get({ port, timeout: 60_000, agent: false }, (response) => {
      let text = ''
      response.on('data', (data: Buffer) => (text += data.toString('utf8')))
      response.on('end', () => resolve(text))
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(undefined))
  })
}
