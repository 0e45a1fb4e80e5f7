import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { connect, constants } from 'node:http2'
import { Agent, request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createSecureContext } from 'node:tls'
import { AccessLog } from '#agent/http/access-log.js'
import { eventually } from '#test/support/eventually.js'
import { FailingTasks, isInHeaders, sentBefore, type Failure } from '#test/support/http/failing-tasks.js'
import { freePort } from '#test/support/free-port.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

/**
 * What a client can get, from the best to the worst. An error is a status from 500, or an answer that visibly breaks off.
 * After `nothing`, browsers and curl send the request again.
 */
const outcomes = ['the answer', 'an error', 'nothing', 'a part as if it were whole'] as const
type Outcome = (typeof outcomes)[number]

interface Connection {
  send(method: string, path: string, onHeaders?: () => void): Promise<Outcome>
  close(): void
}

const tlsOptions = { rejectUnauthorized: false, secureContext: createSecureContext() }
const bodyOf = (method: string): string | undefined => (method === 'GET' ? undefined : 'amount=5')

function outcomeOf(status: number | undefined, body: string | undefined): Outcome {
  if (status !== 200 || body === undefined) return 'an error'
  return body === 'whole' ? 'the answer' : 'a part as if it were whole'
}

function connectByHttp1(port: number, host: string): Connection {
  const agent = new Agent({ keepAlive: true, maxSockets: 1, ...tlsOptions })
  const send: Connection['send'] = async (method, path, onHeaders) => {
    const sent = request({ host: '127.0.0.1', port, method, path, agent, headers: { host } }).on(
      'error',
      () => undefined,
    )
    const [response] = (await once(sent.end(bodyOf(method)), 'response').catch(() => [])) as IncomingMessage[]
    onHeaders?.()
    return response ? outcomeOf(response.statusCode, await text(response).catch(() => undefined)) : 'nothing'
  }
  return { send, close: () => agent.destroy() }
}

function connectByHttp2(port: number, host: string): Connection {
  const session = connect(`https://127.0.0.1:${port}`, tlsOptions).on('error', () => undefined)
  const send: Connection['send'] = async (method, path, onHeaders) => {
    let status: number | undefined
    let body = ''
    const stream = session.request({
      ':authority': host,
      ':method': method,
      ':path': path,
      ...(method !== 'GET' && { 'content-length': bodyOf(method)?.length }),
    })
    stream.on('response', (headers) => (status = headers[':status'])).on('error', () => undefined)
    stream.on('response', () => onHeaders?.())
    stream.on('data', (chunk: Buffer) => (body += String(chunk))).end(bodyOf(method))
    await new Promise((resolve) => stream.on('close', resolve))
    if (stream.rstCode === constants.NGHTTP2_REFUSED_STREAM) return 'nothing'
    return outcomeOf(status, stream.rstCode === constants.NGHTTP2_NO_ERROR ? body : undefined)
  }
  return { send, close: () => session.destroy() }
}

const clients = ['GET', 'PUT', 'POST'].flatMap((method) =>
  [1, 2].flatMap((version) => [false, true].map((isKept) => ({ method, version, isKept }))),
)
type Client = (typeof clients)[number]

interface Cell extends Client, Failure {
  host: string
  ofSkep: FailingTasks
  ofNginx: FailingTasks
}

const hangSeconds = 5
const timeoutOf = ({ kind }: Failure): string => `${kind === 'hangs' ? hangSeconds : 300}s`

function failuresOf(kind: Failure['kind']): Failure[] {
  if (kind === 'refuses') return [{ kind, moment: 'before the headers', repeats: false }]
  return (Object.keys(sentBefore) as Failure['moment'][]).flatMap((moment) =>
    (isInHeaders({ moment }) ? [false, true] : [true]).map((repeats) => ({ kind, moment, repeats })),
  )
}

/** The case in which a client gets less than from nginx. The manual names it. */
function knownOutcome(cell: Cell, haproxyVersion: string): Outcome | undefined {
  // Once the headers are sent, `h2_do_shutw` in these versions' mux_h2.c ends a stream in the usual way, whatever the cause.
  if (haproxyVersion.startsWith('2.') && cell.version === 2 && cell.moment === 'in a chunked body')
    return 'a part as if it were whole'
  return undefined
}

/** Starts nginx with its default rules for retries, and returns its port. */
async function startNginx(proxy: LoopbackProxy, cells: readonly Cell[], timeout: string): Promise<number> {
  const { directory, state, taskPort, scope } = proxy
  const port = await freePort()
  const upstreams = cells.map(({ host, ofNginx }) => {
    return `upstream ${host} { ${ofNginx.tasks.map(({ address }) => `server ${address}:${taskPort};`).join(' ')} }`
  })
  const configuration = `daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout ${timeout};
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path nginx;`).join(' ')}
      ${upstreams.join('\n')}
      server {
        listen 127.0.0.1:${port} ssl http2; ssl_certificate nginx.pem; ssl_certificate_key nginx.pem;
        location / { proxy_pass http://$host; }
        location /ready { return 200 whole; }
      }
    }`
  writeFileSync(join(directory, 'nginx.pem'), Object.values(state.defaultCertificate ?? {}).join('\n'))
  writeFileSync(join(directory, 'nginx.conf'), configuration)
  const env = { PATH: `${process.env.PATH}:/usr/sbin` }
  const nginx = spawn('nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr'], { env, stdio: 'ignore' })
  const closed = once(nginx, 'close')
  scope.defer(() => nginx.kill('SIGKILL') && closed)
  const probe = connectByHttp1(port, 'nginx.test')
  await eventually('nginx answers', async () => (await probe.send('GET', '/ready')) === 'the answer')
  probe.close()
  return port
}

async function play({ host, method, version, isKept }: Cell, port: number, tasks: FailingTasks): Promise<Outcome> {
  const connection = (version === 1 ? connectByHttp1 : connectByHttp2)(port, host)
  // The proxy then also has a kept connection to each task.
  if (isKept) for (const _ of tasks.tasks) await connection.send('GET', '/')
  tasks.prepare()
  return connection.send(method, '/fail', () => tasks.onHeaders()).finally(() => connection.close())
}

withPrograms(
  describe,
  'haproxy',
  'nginx',
)('the proxy beside nginx', function () {
  this.timeout(120_000)
  let proxy: LoopbackProxy

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
  })
  afterEach(() => proxy.close())

  async function listFaults(cell: Cell, nginxPort: number, haproxyVersion: string): Promise<string[]> {
    const { host, method, version, isKept, moment, repeats, ofSkep, ofNginx } = cell
    const [got, expected] = await Promise.all([
      play(cell, proxy.state.settings.httpsPort, ofSkep),
      play(cell, nginxPort, ofNginx),
    ])
    const tried = cell.kind === 'refuses' ? 'one,two,three' : ofSkep.runs.join()
    const logged = await eventually(`the request is logged (${method}, ${moment})`, async () => {
      const { Entries } = await new AccessLog(proxy.directory).readPage({ name: host })
      const entry = Entries.find(({ Path }) => Path === '/fail')
      if (entry) return [...(entry.FailedTaskIDs ?? []), entry.TaskID].join()
      // On a busy machine, one thread of HAProxy may drop its line while another one writes.
      return /^DroppedLogs: [1-9]/m.test(await proxy.command('show info')) && tried
    })
    const runsMax = Math.min(method === 'POST' ? 1 : 2, ofNginx.runs.length)
    const name = `${method} by ${isKept ? 'kept' : 'new'} HTTP/${version}, ${repeats ? 'always' : 'once'} ${moment}`
    return [
      outcomes.indexOf(got) > outcomes.indexOf(knownOutcome(cell, haproxyVersion) ?? expected) &&
        `got ${got}, and from nginx ${expected}`,
      ofSkep.runs.length > runsMax && `ran ${ofSkep.runs.length} times, and behind nginx ${ofNginx.runs.length}`,
      logged !== tried && `was tried at ${tried}, but the log says ${logged}`,
    ].flatMap((fault) => (fault ? `${name}: ${fault}` : []))
  }

  for (const kind of ['refuses', 'resets', 'closes', 'hangs', 'dies'] as const)
    it(`is no worse when a task ${kind}, and logs each attempt`, async () => {
      const cells: Cell[] = []
      for (const failure of failuresOf(kind))
        for (const client of clients) {
          const start = (): Promise<FailingTasks> => new FailingTasks(failure).start(proxy)
          cells.push({
            ...failure,
            ...client,
            host: `c${cells.length}.test`,
            ofSkep: await start(),
            ofNginx: await start(),
          })
        }
      const timeout = timeoutOf(cells[0]!)
      await proxy.apply({
        routes: cells.flatMap(({ host }, at) => proxy.routes(`s${at}`, `${host}=PORT idle-timeout=${timeout}`)),
        tasks: new Map(cells.map(({ ofSkep }, at) => [`s${at}`, ofSkep.tasks])),
      })
      const version = await proxy.command('show version')
      const nginxPort = await startNginx(proxy, cells, timeout)
      const faults: Promise<string[]>[] = []
      for (const cell of cells) {
        const found = listFaults(cell, nginxPort, version)
        faults.push(found)
        // With all handshakes at once, this process could be too busy to answer before the timeout.
        if (kind === 'hangs') await Promise.race([found, Promise.all([cell.ofSkep.firstRun, cell.ofNginx.firstRun])])
      }
      assert.deepEqual((await Promise.all(faults)).flat(), [])
    })
})
