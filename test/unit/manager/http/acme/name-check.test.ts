import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { checkName, type NameCheckDeps, type NameProblem } from '#manager/http/acme/name-check.js'
import { freePort } from '#test/support/free-port.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

const name = 'app.example.test'
const path = '/.well-known/acme-challenge/token'
const answerAsProxy: RequestListener = ({ url, headers }, response) =>
  void response.end(url === path && headers.host?.startsWith(`${name}:`) ? 'token.thumbprint' : '')

describe('the check of a name before an order', () => {
  const servers: Server[] = []
  let port = 0
  let clock: ManualClock
  const listen = async (address: string, handler: RequestListener): Promise<void> => {
    servers.push(createServer(handler).listen(port, address))
    await once(servers.at(-1) as Server, 'listening')
  }
  const check = (addresses: string[], deps: Partial<NameCheckDeps> = {}): Promise<NameProblem | undefined> =>
    checkName(
      {
        resolve: async () => addresses,
        ports: [port],
        clock,
        hasFront: false,
        hasOtherPort: false,
        signal: new AbortController().signal,
        nodeAt: (address) => (address === '127.0.0.1' ? 'h1' : undefined),
        ...deps,
      },
      name,
      { token: 'token', thumbprint: 'thumbprint' },
    )
  beforeEach(async () => {
    port = await freePort()
    clock = new ManualClock()
  })
  afterEach(() => servers.splice(0).forEach((server) => server.close().closeAllConnections()))

  it('passes only if each address answers with the thumbprint', async () => {
    await listen('127.0.0.1', answerAsProxy)
    assert.equal(await check(['127.0.0.1']), undefined)
    assert.deepEqual(await check(['127.0.0.2', '127.0.0.1']), {
      message: `${name} points to 127.0.0.2, which is no node's address, and its port ${port} is closed: correct the A record, or forward the port to a node`,
      isPartial: true,
    })
    await listen('127.0.0.2', (_, response) => response.setHeader('Server', 'nginx').end('token.other'))
    const problem = await check(['127.0.0.1', '127.0.0.2'])
    assert.match(problem?.message ?? '', /another server answers on its port \d+ \(status 200 from nginx\)/)
    assert.equal(problem?.isPartial, false)
  })

  it('names a stale AAAA record', async () => {
    await listen('127.0.0.1', answerAsProxy)
    await listen('127.0.0.2', (_, response) => response.writeHead(404).end())
    assert.match((await check(['127.0.0.1', '::ffff:127.0.0.2']))?.message ?? '', /status 404.*correct the AAAA record/)
  })

  it('tells a missing record from a name server that fails', async () => {
    assert.match((await check([]))?.message ?? '', /has no DNS record/)
    const resolve = (): Promise<never> => Promise.reject(Object.assign(new Error('failed'), { code: 'EAI_AGAIN' }))
    assert.match((await check([], { resolve }))?.message ?? '', /^cannot look up app.example.test \(EAI_AGAIN\)/)
  })

  it('names the node whose port is closed', async () => {
    assert.match((await check(['127.0.0.1']))?.message ?? '', /which is node h1, but its port \d+ is closed/)
  })

  it('names the way out for nodes behind NAT', async () => {
    assert.match((await check(['127.0.0.2']))?.message ?? '', /is closed.*--acme-skip-check/)
  })

  it('names the ways out behind a CDN, and advises neither another record nor to skip the check', async () => {
    let answer: [status: number, headers: Record<string, string>]
    await listen('127.0.0.2', (_, response) => response.writeHead(...answer).end())
    const cases: [typeof answer, RegExp, Partial<NameCheckDeps>?][] = [
      [[526, { server: 'cloudflare' }], /wants a valid certificate.*status 526 from cloudflare.*verification off/],
      [[521, {}], /is refused by its origin/],
      [[403, { 'cf-ray': '1' }], /refuses or redirects the challenge/],
      [[401, {}], /without a login/, { hasFront: true }],
      [[302, { 'cf-ray': '1', location: `//login.test:${port}/` }], /without a login/],
      [[404, { via: '1.1 edge' }], /make the swarm its origin/],
      [[404, {}], /if that is your CDN or proxy/, { hasFront: true }],
      [[404, {}], /which is node h2/, { hasOtherPort: true, nodeAt: () => 'h2' }],
    ]
    for (const [given, cause, deps] of cases) {
      answer = given
      const message = (await check(['127.0.0.2'], deps))?.message ?? ''
      assert.match(message, cause)
      assert.match(message, /acme-challenge\/\* on to the swarm by plain HTTP.*cert=SECRET/)
      assert.doesNotMatch(message, /record|skip-check|stop that server/)
    }
  })

  it('gives up on a server that accepts the connection and stays silent', async () => {
    await listen('127.0.0.2', () => void clock.advance(10_000))
    assert.match(
      (await check(['127.0.0.2']))?.message ?? '',
      /is open but does not answer: if that is a CDN.*firewalls/,
    )
  })

  it('stops reading an endless answer', async () => {
    await listen('127.0.0.1', (_, response) => void response.write(Buffer.alloc(100_000)))
    assert.match((await check(['127.0.0.1']))?.message ?? '', /another server answers/)
  })

  it('follows ten redirects, also to another name, and says where they end', async () => {
    let hops = 9
    await listen('127.0.0.2', (_, response) => response.writeHead(301, { location: `//www.${name}:${port}/0` }).end())
    await listen('127.0.0.3', ({ url = '', headers }, response) => {
      const hop = Number(url.slice(1))
      if (hop < hops) response.writeHead(302, { location: `/${hop + 1}` }).end()
      else response.end(headers['user-agent']?.startsWith('skep/') ? 'token.thumbprint' : '')
    })
    const resolve = async (asked: string): Promise<string[]> =>
      asked === name ? ['127.0.0.2'] : ['127.0.0.1', '127.0.0.3']
    assert.equal(await check([], { resolve }), undefined)
    hops++
    assert.match((await check([], { resolve }))?.message ?? '', /redirects to www.app.example.test, where .*status 302/)
  })

  it('follows a redirect to HTTPS, but none to an address and none for ever', async () => {
    const { pem, keyPem } = await issueCertificate('untrusted')
    const secure = createSecureServer({ cert: pem, key: keyPem }, answerAsProxy).listen(0, '127.0.0.1')
    servers.push(secure)
    await once(secure, 'listening')
    const securePort = (secure.address() as AddressInfo).port
    let location = `https://${name}:${securePort}${path}`
    await listen('127.0.0.1', (_, response) => response.writeHead(301, { location }).end())
    assert.equal(await check(['127.0.0.1']), undefined)
    for (location of [`https://127.0.0.1:${securePort}${path}`, path])
      assert.match((await check(['127.0.0.1']))?.message ?? '', /status 301/)
  })
})
