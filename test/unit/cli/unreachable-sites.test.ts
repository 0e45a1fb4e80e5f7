import { strict as assert } from 'node:assert'
import type { ClientNetwork, Context } from '#cli/context.js'
import { findUnreachableSites } from '#cli/unreachable-sites.js'
import { httpLabel } from '#model/http/http-route.js'
import type { SiteState } from '#model/monitoring/site.js'

const records: Record<string, string[]> = {
  host1: ['192.0.2.1'],
  'shop.example.com': ['2001:db8::2', '192.0.2.2'],
  'local.example.com': ['127.0.0.1'],
}

/** Returns what was tried, and the warnings. Only the addresses in `open` accept connections. */
async function visit(
  name: string,
  { host = 'ssh://root@host1', open = [] as string[], State = 'answers' as SiteState } = {},
) {
  const tried: string[] = []
  const network: ClientNetwork = {
    lookUp: async (asked) => records[asked] ?? [],
    async tryPort(address, port) {
      tried.push(`${address} ${port}`)
      return open.includes(address) ? 'open' : 'silent'
    },
  }
  const api = {
    services: { list: async () => [{ ID: 'web', Spec: { Labels: { [httpLabel]: `${name}=80` } } }] },
    swarm: { inspect: async () => ({}) },
    system: { sites: async () => [{ Kind: 'route', Address: `https://${name}`, ServiceID: 'web', State }] },
  } as unknown as Context['api']
  const findings = await findUnreachableSites({ api, host, network, signal: new AbortController().signal })
  return { tried, warnings: findings.map(({ Message }) => Message) }
}

describe('the visit of a site from the computer of the command', () => {
  it("follows the site's name, and is content with one of its addresses", async () => {
    const tried = ['2001:db8::2 443', '192.0.2.2 443']
    assert.deepEqual(await visit('shop.example.com', { open: ['192.0.2.2'] }), { tried, warnings: [] })
    assert.deepEqual((await visit('shop.example.com', { open: ['192.0.2.1'] })).warnings, [
      'This computer cannot reach https://shop.example.com. Port 443/tcp of 2001:db8::2 does not answer.',
    ])
  })

  it('goes to the host itself for a wildcard, and for a name that leads nowhere or to this computer', async () => {
    for (const name of ['*.example.com', 'new.example.com', 'local.example.com'])
      assert.deepEqual(await visit(name, { open: ['192.0.2.1'] }), { tried: ['192.0.2.1 443'], warnings: [] })
  })

  it('is left out on the host, without any address, and for a site that fails inside too', async () => {
    const nothing = { tried: [], warnings: [] }
    for (const host of ['unix:///run/skep.sock', 'tcp://127.0.0.1:2375', 'ssh://localhost:2222'])
      assert.deepEqual(await visit('shop.example.com', { host }), nothing)
    assert.deepEqual(await visit('new.example.com', { host: 'ssh://alias' }), nothing)
    assert.deepEqual(await visit('shop.example.com', { State: 'fails' }), nothing)
  })
})
