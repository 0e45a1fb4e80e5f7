import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import type { OutgoingAlert } from '#manager/monitoring/alerts/notification.js'
import { HostAlertSender } from '#manager/monitoring/alerts/senders/host-sender.js'
import { greetingName } from '#manager/monitoring/alerts/senders/mail.js'
import type { DeploymentNews } from '#model/monitoring/deployment-report.js'
import { execOk } from '#sys/exec.js'
import { ReceiverServers, startAlertReceivers, type AlertReceivers } from '#test/support/alerts/alert-receivers.js'
import { eventually } from '#test/support/eventually.js'
import { freePort } from '#test/support/free-port.js'

const noProxies = { httpProxy: '', httpsProxy: '', noProxy: '' }
const mailQuery = '?from=a@example.test&to=b@example.test&tls=off'
const sinceMs = Date.now() - 180_000

function alert(name: string, over: Partial<OutgoingAlert> = {}): OutgoingAlert {
  const subject = { kind: 'node', id: name, name } as const
  const texts = { message: 'it is down', remedy: 'start it', affected: 'service web' }
  return { id: name, code: 'node-down', status: 'firing', subject, sinceMs, isFirst: true, ...texts, ...over }
}

describe('the senders of alerts', function () {
  this.timeout(120_000)
  let receivers: AlertReceivers
  let servers: ReceiverServers

  async function send(
    url: string,
    alerts: OutgoingAlert[],
    { ca = '', aborter = new AbortController(), deployment = undefined as DeploymentNews | undefined } = {},
  ): Promise<void> {
    using sender = new HostAlertSender(
      noProxies,
      ca ? { of: async () => ({ id: '', insecure: false, ca: [ca] }) } : undefined,
    )
    const channel = { name: 'ops', url, isHeartbeat: alerts.length === 0 && !deployment }
    await sender.send(
      channel,
      { swarmId: 'swarm1', swarmName: 'swarm of h1', timeMs: Date.now(), alerts, deployment },
      aborter.signal,
    )
  }

  async function listen(server: Server): Promise<string> {
    const port = await freePort()
    await once(server.listen(port, '127.0.0.1'), 'listening')
    servers.defer(() => server.close())
    return `127.0.0.1:${port}`
  }

  const waitFor = (name: 'ntfy' | 'alertmanager' | 'mail', text: string): Promise<string> =>
    eventually(`${name} has "${text}"`, async () =>
      (await receivers[name].messages()).find((one) => one.includes(text)),
    )

  before(async function () {
    receivers = await startAlertReceivers(this)
    servers = new ReceiverServers()
  })
  after(() => Promise.all([receivers?.[Symbol.asyncDispose](), servers?.[Symbol.asyncDispose]()]))

  for (const name of ['ntfy', 'alertmanager', 'mail'] as const) {
    it(`tells ${name} of a problem with its remedy, and then of its end`, async () => {
      await send(receivers[name].url, [alert('h2')])
      await waitFor(name, 'PROBLEM [node-down] node h2\nit is down\nRemedy: start it\nAlso affected: service web')
      await send(receivers[name].url, [alert('h2', { status: 'resolved', endedMs: sinceMs + 120_000, isFirst: false })])
      await waitFor(name, 'RESOLVED [node-down] node h2\nit is down')
    })

    it(`tells ${name} of a problem that has ended before its first delivery`, async () => {
      await send(receivers[name].url, [alert('h3', { status: 'resolved', endedMs: sinceMs + 120_000 })])
      await waitFor(name, 'node h3\nit is down')
    })

    it(`keeps names and errors text for ${name}, and mentions nobody`, async () => {
      const odd = '→ "{{.title}}"\r\nBcc: x@example.test\r\n.\r\n@everyone <!channel> <@U1> [a](b)'
      await send(receivers[name].url, [alert(odd, { message: odd + '😀'.repeat(5_000) })])
      const text = await waitFor(name, '→ "{{.title}}" Bcc: x')
      assert.doesNotMatch(text, /@everyone|<[!@]|\]\(|\ufffd/)
      assert.match(text, /😀…\nRemedy: start it/)
      for (const { recipients, headers } of receivers.mail.mails())
        assert.deepEqual([recipients, headers['Bcc']], [['ops@example.test'], undefined])
    })
  }

  it('sums up a flood of long alerts in one message that ntfy and Discord take', async () => {
    const long = '"'.repeat(5_000)
    const flood = Array.from({ length: 300 }, (_, n) => alert(`f${n}`, { message: long, remedy: long, affected: long }))
    await send(receivers.ntfy.url, flood)
    assert.ok(Buffer.byteLength(await waitFor('ntfy', 'And 299 more')) <= 1_900)
  })

  it('lets each heartbeat replace the message that waits in ntfy', async () => {
    const { origin, search } = new URL(receivers.ntfy.url)
    for (let beat = 0; beat < 3; beat++) await send(`${origin}/beats/swarm${search}&in=1h`, [])
    const poll = async (query: string): Promise<string> => (await fetch(`${origin}/beats/json?poll=1${query}`)).text()
    assert.equal(await poll(''), '')
    assert.equal((await poll('&scheduled=1')).match(/last known to be alive/g)?.length, 1)
  })

  it('sends no mail in clear text unless the URL asks for it, and reports a refused recipient', async () => {
    const { url, mails } = receivers.mail
    const count = mails().length
    await assert.rejects(send(url.replace('&tls=off', ''), [alert('h2')]), /offers no STARTTLS: use smtps/)
    await assert.rejects(send(url.replace('to=ops', 'to=unknown'), [alert('h2')]), /answers 550 to RCPT TO$/)
    assert.equal(mails().length, count)
  })

  it("tells a refusal by its enhanced code, without the server's words", async () => {
    const sendTo = (name: string) => send(receivers.mail.url.replace('to=ops', `to=${name}`), [alert('h2')])
    await assert.rejects(sendTo('full'), /answers 552 5.2.2 to RCPT TO$/)
    await assert.rejects(sendTo('microsoft'), /accepts no login with a password \(550 5.7.30\)/)
  })

  it("greets with the sender's domain unless the host has a full name", () => {
    assert.deepEqual(
      ['host1', 'host1.localdomain', '10.0.0.1', 'host1.example.org'].map((name) => greetingName(name, 'a@b.test')),
      ['b.test', 'b.test', 'b.test', 'host1.example.org'],
    )
  })

  it("keeps the subject of a deployment's commit as text in ntfy, mail and JSON", async () => {
    const subject = '<!channel> @everyone {{.swarm}} "x"\r\nBcc: c@d.test'
    const plain = '‹!channel> @\u200beveryone {{.swarm}} "x" Bcc: c@\u200bd.test'
    const texts = { id: '1', stack: 'shop', commit: 'a'.repeat(40), actor: 'user anna', reason: 'It broke.' }
    const deployment: DeploymentNews = { ...texts, subject, revision: 4, outcome: 'failed', endedAtMs: 0 }
    for (const name of ['ntfy', 'mail'] as const) {
      await send(receivers[name].url, [], { deployment })
      await waitFor(name, `FAILED stack shop, revision 4\nCommit aaaaaaa (${plain})\nIt broke.\nBy user anna`)
    }
    let body: Record<string, unknown> = {}
    const server = createHttpServer(async (request, response) => {
      body = (await json(request)) as typeof body
      response.end()
    })
    await send(`http://${await listen(server)}`, [], { deployment })
    const { title, status, deployment: sent } = body
    assert.deepEqual([title, status], ['skep swarm of h1: FAILED stack shop, revision 4', 'deployment'])
    assert.deepEqual(sent, {
      ...texts,
      subject: plain,
      revision: 4,
      outcome: 'failed',
      endedAt: '1970-01-01T00:00:00.000Z',
    })
  })

  it('gives Gotify the title and the message that it requires', async () => {
    let body: { title?: string; message?: string } = {}
    const address = await listen(
      createHttpServer(async (request, response) => {
        body = (await json(request)) as typeof body
        response.end()
      }),
    )
    await send(`http://${address}/message?token=secret`, [alert('h2')])
    assert.match(`${body.title}|${body.message}`, /^skep swarm of h1: .*\|PROBLEM \[node-down\] node h2\nit is down/)
  })

  for (const scheme of ['smtp', 'smtps'] as const) {
    it(`verifies the server and logs in with ${scheme}://`, async () => {
      const pemPath = join(servers.folder, `${scheme}.pem`)
      const ca = await execOk('openssl', [
        ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', pemPath],
        ...['-subj', '/CN=mail', '-addext', 'subjectAltName=IP:127.0.0.1'],
      ])
      writeFileSync(pemPath, `${readFileSync(pemPath, 'utf8')}${ca}\n`)
      const { url, mails } = await servers.startMail({ scheme, pemPath })
      await assert.rejects(send(url, [alert('h2')]), /self.signed certificate/)
      await assert.rejects(
        send(url.replace('p%40ss', 'wrong'), [alert('h2')], { ca }),
        /refuses the user or the password/,
      )
      await send(url, [alert('h2')], { ca })
      const seen = mails().map(({ isEncrypted, headers }) => [isEncrypted, headers['Subject']])
      assert.deepEqual(seen, [[true, 'skep swarm of h1: PROBLEM [node-down] node h2']])
    })
  }

  it('reports refusals without the secret parts of the URL', async () => {
    const logins = new Set<string | undefined>()
    const address = await listen(
      createHttpServer(({ url = '', headers }, response) => {
        logins.add(headers.authorization)
        // The answer quotes the URL, and never ends.
        response.writeHead(Number(url.slice(1, 4)), url, { 'Retry-After': '120', Location: '/200' }).write(url)
      }),
    )
    const post = (at: string, status: number): Promise<void> =>
      send(`http://me:p%40ss@${at}/${status}/secret`, [alert('h2')])
    await assert.rejects(post(address, 429), {
      message: `${address} answers 429 Too Many Requests`,
      retryAfterMs: 120_000,
    })
    await assert.rejects(post(address, 302), /302 Found: redirects are not followed/)
    await post(address, 200)
    assert.deepEqual([...logins], [`Basic ${btoa('me:p@ss')}`])
    const closed = `127.0.0.1:${await freePort()}`
    await assert.rejects(post(closed, 200), { message: `dial tcp ${closed}: connect: connection refused` })
    await assert.rejects(send(`smtp://${closed}${mailQuery}`, [alert('h2')]), /ECONNREFUSED/)
  })

  for (const scheme of ['http', 'smtp']) {
    it(`closes the connection to an ${scheme} server that hangs`, async () => {
      const server = createServer()
      const aborter = new AbortController()
      const sending = send(`${scheme}://${await listen(server)}${mailQuery}`, [alert('h2')], { aborter })
      const [socket] = (await once(server, 'connection')) as [Socket]
      socket.on('error', () => undefined).resume()
      aborter.abort(new Error('too late'))
      await assert.rejects(sending, /too late/)
      await eventually('the connection is closed', () => socket.closed)
    })
  }
})
