import { strict as assert } from 'node:assert'
import { isInSubnet } from '../../../lab/host-firewall.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { eventually } from '../../../support/eventually.js'
import type { Route } from './access.js'
import type { Servers } from './servers.js'

interface Visit {
  host: LabHost
  client: LabHost
  /** The host's address as the client reaches it. */
  address: string
}

/** Asks each route on each host: from outside, and through the VPN if there is one. */
export async function checkRoutes(servers: Servers, routes: readonly Route[], hosts = servers.hosts): Promise<void> {
  const { lab } = servers
  const visits = hosts.flatMap((host): Visit[] => [
    ...(host.isBehindNat ? [] : [{ host, client: lab.outside, address: host.publicAddress }]),
    ...(lab.network === 'vpn' ? [{ host, client: lab.vpn.laptop, address: host.address }] : []),
  ])
  await Promise.all(visits.flatMap((visit) => routes.map((route) => checkRoute(servers, route, visit))))
}

async function checkRoute(servers: Servers, route: Route, { host, client, address }: Visit): Promise<void> {
  const { url, allow, login } = route
  const what = `${url} on ${host.name}, asked by ${client.address}`
  const { origin } = new URL(url)
  using browser = servers.openBrowser(origin, client, address)
  const expectStatus = async (expected: number, given?: string): Promise<void> => {
    const headers: Record<string, string> = given === undefined ? {} : { authorization: `Basic ${btoa(given)}` }
    // A host that has just come may not serve the route yet. But the first page that it gives away counts.
    const ask = async (): Promise<number> => {
      const { status } = await browser.send(url, { headers })
      if (status !== 200) assert.equal(status, expected)
      return status
    }
    const status = await eventually(`${what}, answers`, ask, { timeoutMs: 60_000, everyMs: 500 })
    assert.equal(status, expected, `${what}, answers with ${status} instead of ${expected}`)
  }
  if (allow && !allow.some((subnet) => isInSubnet(subnet, client.address))) await expectStatus(403, login)
  else {
    if (login) for (const wrong of [undefined, `${login}?`]) await expectStatus(401, wrong)
    await expectStatus(200, login)
  }
  using plain = servers.openBrowser(origin.replace('https:', 'http:'), client, address)
  assert.notEqual((await plain.send(url)).status, 200, `${what}, answers without HTTPS`)
}
