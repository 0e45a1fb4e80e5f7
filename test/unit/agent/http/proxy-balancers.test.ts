import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer, type OutgoingHttpHeaders } from 'node:http'
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2'
import { createConnection, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { AccessLog } from '#agent/http/access-log.js'
import { eventually } from '#test/support/eventually.js'
import { LoopbackProxy, type RequestOptions } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

const [balancer, tcpBalancer] = ['127.0.0.10', '127.0.0.20']
const maxHeaderSize = 200_000

withPrograms(describe, 'haproxy')('the proxy behind a load balancer', () => {
  let proxy: LoopbackProxy

  before(async () => {
    proxy = await LoopbackProxy.create()
    const server = createServer({ maxHeaderSize }, ({ headers }, response) =>
      response.setHeader('set-cookie', headers.cookie?.split('; ') ?? []).end(JSON.stringify({ headers })),
    )
    const task = await proxy.listen('one', server)
    const settings = {
      ...proxy.state.settings,
      trustedProxies: ['127.0.0.8/29'],
      proxyProtocolSources: [`${tcpBalancer}/32`],
    }
    const routes =
      'a.test=PORT https=optional, [::2]=PORT, tls.test=PORT redirect-www, inner.test=PORT https=off allow=127.0.0.0/8 allow=2001:db8::1'
    await proxy.serve(routes, [task], { settings })
  })
  after(() => proxy.close())

  /** A request of the trusted balancer, with these `X-Forwarded-` headers. */
  const forwarding = (values: Record<string, string>, others: OutgoingHttpHeaders = {}): RequestOptions => ({
    localAddress: balancer,
    headers: {
      ...Object.fromEntries(Object.entries(values).map(([key, value]) => [`x-forwarded-${key}`, value])),
      ...others,
    },
  })

  it('tells the task the same client, scheme, host and port in all headers', async () => {
    const usual = { for: '192.0.2.7', proto: 'https' }
    const cases: [RequestOptions, string][] = [
      [forwarding({}), `${balancer} http a.test 80`],
      [forwarding(usual), '192.0.2.7 https a.test 443'],
      [forwarding({ ...usual, port: '80' }), '192.0.2.7 https a.test 443'],
      [forwarding({ ...usual, port: '8443' }), '192.0.2.7 https a.test:8443 8443'],
      [forwarding({ ...usual, port: '443' }, { host: 'a.test:8080' }), '192.0.2.7 https a.test 443'],
      [forwarding({ ...usual, host: 'b.test' }, { host: 'a.test:8080' }), '192.0.2.7 https b.test 443'],
      [forwarding({ ...usual, host: '[::2]:444', port: '80' }), '192.0.2.7 https [::2]:444 444'],
      [forwarding({ for: '192.0.2.7:5123', proto: 'wss', host: 'x";for=y', port: 'x' }), '192.0.2.7 https a.test 443'],
      [
        forwarding(usual, { 'x-real-ip': '192.0.2.9', forwarded: 'for=192.0.2.9;host=b.test' }),
        '192.0.2.7 https a.test 443',
      ],
      [forwarding({}, { 'x-real-ip': '192.0.2.9' }), '192.0.2.9 http a.test 80'],
      [
        forwarding({}, { forwarded: 'for=192.0.2.1, For="[2001:db8::1]:5";proto=https;host=b.test' }),
        '2001:db8::1 https b.test 443',
      ],
      [
        forwarding({ for: '192.0.2.7, 127.0.0.9', proto: 'https, http', port: '444,81' }),
        '192.0.2.7 https a.test:444 444',
      ],
      [forwarding({ for: '192.0.2.7, 127.0.0.9', proto: 'https' }), '192.0.2.7 https a.test 443'],
      [forwarding({ for: '192.0.2.1, 192.0.2.7', proto: 'https, http' }), '192.0.2.7 http a.test 80'],
      [
        forwarding({}, { forwarded: 'for=192.0.2.7;proto=https, for=127.0.0.9;proto=http' }),
        '192.0.2.7 https a.test 443',
      ],
      [{ ...forwarding({ ...usual, proto: 'http' }), tls: true }, '192.0.2.7 http a.test 80'],
    ]
    for (const [options, expected] of cases) {
      const { headers } = await proxy.echo('a.test', options)
      const told = ['real-ip', 'forwarded-proto', 'forwarded-host', 'forwarded-port'].map(
        (name) => headers[`x-${name}`],
      )
      assert.equal(told.join(' '), expected, `${told.join(' ')} for ${JSON.stringify(options)}`)
      const [client = '', scheme, host] = expected.split(' ')
      assert.equal(
        headers.forwarded,
        `for=${client.includes(':') ? `"[${client}]"` : client};proto=${scheme};host="${host}"`,
      )
      assert.ok(String(headers['x-forwarded-for']).split(/, */).includes(client))
    }
  })

  it('takes the port of a direct client from its Host header, which a router does not change', async () => {
    const portOf = async (host: string) =>
      (await proxy.echo(host, { tls: true, servername: '' })).headers['x-forwarded-port']
    for (const name of ['a.test', '[::2]'])
      assert.deepEqual([await portOf(name), await portOf(`${name}:9443`)], ['443', '9443'])
  })

  it('redirects to where the client came from, in an answer that no CDN keeps', async () => {
    const { headers } = await proxy.request('tls.test:8080/x?y', forwarding({ host: 'outer.test' }))
    assert.deepEqual([headers.location, headers['cache-control']], ['https://outer.test/x?y', 'private'])
    const fromWww = await proxy.request('www.tls.test/x', forwarding({ proto: 'https', port: '444' }))
    assert.equal(fromWww.headers.location, 'https://tls.test:444/x')
  })

  it('does not allow an address that it cannot read, although the balancer is allowed', async () => {
    const statusFor = (chain: string) => proxy.status('inner.test', forwarding({ for: chain }))
    for (const chain of ['[2001:db8::1]:5123', '[2001:db8::1]', '127.0.0.2:80', 'x, 127.0.0.2, 127.0.0.9'])
      assert.equal(await statusFor(chain), 200, chain)
    const tooLong = `192.0.2.7${', 127.0.0.9'.repeat(4)}`
    for (const chain of [
      '[2001:db8::2]:5123',
      '2002:7f00:2::1',
      'unknown',
      '',
      '127.0.0.2x',
      '127.0.0.2, _hidden, 127.0.0.9',
      tooLong,
    ])
      assert.equal(await statusFor(chain), 403, chain)
    const { headers } = await proxy.echo('a.test', forwarding({ for: '_hidden' }))
    assert.deepEqual([headers['x-real-ip'], headers.forwarded], [undefined, 'for=unknown;proto=http;host="a.test"'])
  })

  it('takes the PROXY protocol on both ports, and only from the listed balancers', async () => {
    const { httpPort, httpsPort } = proxy.state.settings
    const connect = async (port: number, localAddress: string, client: string): Promise<Socket> => {
      const socket = createConnection({ host: '127.0.0.1', port, localAddress })
      await new Promise((resolve) => socket.write(`PROXY TCP4 ${client} 192.0.2.1 5123 443\r\n`, resolve))
      return socket
    }
    const ask = (socket: Socket): Promise<string> => {
      socket.write('GET / HTTP/1.0\r\nhost: a.test\r\nx-forwarded-for: 192.0.2.9\r\n\r\n')
      return text(socket)
    }
    assert.match(await ask(await connect(httpPort, tcpBalancer, '192.0.2.7')), /"for=192.0.2.7;proto=http"/)
    const socket = await connect(httpsPort, tcpBalancer, '192.0.2.7')
    assert.match(await ask(connectTls({ socket, rejectUnauthorized: false })), /"for=192.0.2.7;proto=https"/)
    assert.match(await ask(await connect(httpPort, tcpBalancer, balancer)), /"x-real-ip":"192.0.2.9"/)
    assert.match(await text(await connect(httpPort, '127.0.0.1', '192.0.2.7')), /^HTTP\/1.1 400/)
  })

  it('fails its health path while the node is drained, and serves on', async () => {
    const { loads } = proxy
    for (const isDrained of [true, false]) {
      await proxy.apply({ isDrained })
      for (const name of ['127.0.0.1', 'a.test', 'tls.test'])
        assert.equal(await proxy.status(`${name}/.well-known/skep/health`), isDrained ? 503 : 200)
      assert.equal(await proxy.status('a.test'), 200)
    }
    assert.equal(proxy.loads, loads)
  })

  it('passes 32 kB of headers both ways, and more with the setting', async () => {
    const cookies = (count: number): string =>
      Array.from({ length: count }, (_, at) => `c${at}=${'X'.repeat(4050)}`).join('; ')
    const send = (count: number) => proxy.request('a.test', { maxHeaderSize, headers: { cookie: cookies(count) } })
    assert.equal((await send(8)).headers['set-cookie']?.length, 8)
    const session = connectHttp2(`https://127.0.0.1:${proxy.state.settings.httpsPort}`, { rejectUnauthorized: false })
    try {
      const stream = session.request({ ':authority': 'a.test', cookie: cookies(8) })
      const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders]
      assert.equal(headers['set-cookie']?.length, 8)
      await text(stream)
      session.on('error', () => undefined)
      await assert.rejects(once(session.request({ ':authority': 'a.test', cookie: cookies(11) }), 'response'))
      await eventually('the log has the refusal', async () => {
        const { Entries } = await new AccessLog(proxy.directory).readPage({ tail: 2 })
        return Entries.some(({ Method, Status }) => Method === '<BADREQ>' && Status !== 499)
      })
    } finally {
      session.destroy()
    }
    // HAProxy closes with the request unread, so the answer may be lost in a reset.
    assert.match(await send(9).then(({ status }) => String(status), String), /^(400|431)$|ECONNRESET/)
    await proxy.apply({ settings: { ...proxy.state.settings, headerBytesMax: 128 * 1024 } })
    assert.equal((await send(32)).headers['set-cookie']?.length, 32)
  })
})
