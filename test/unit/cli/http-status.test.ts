import { strict as assert } from 'node:assert'
import type { HttpRouteStatus, HttpTrace } from '#model/http/http-status.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const route = (Name: string, over: Partial<HttpRouteStatus>): HttpRouteStatus => ({
  Name,
  Path: '',
  URL: `https://${Name}`,
  Port: 3000,
  ServiceID: 's1',
  ServiceName: 'web',
  HealthyTasks: 1,
  DesiredTasks: 2,
  Certificates: [],
  ...over,
})
const routes = [
  route('a.com', {
    Certificates: [{ Name: 'a.com', Source: 'secret', State: 'expiring', NotAfter: '2026-01-11T00:00:00Z' }],
  }),
  route('b.com', {
    Certificates: [
      { Name: 'b.com', Source: 'acme', State: 'valid', NotAfter: '2026-03-01T00:00:00Z' },
      { Name: 'www.b.com', Source: 'acme', State: 'pending', Error: 'www.b.com has no DNS record' },
    ],
  }),
  route('c.com', { URL: 'http://c.com' }),
]
const trace: HttpTrace = {
  URL: 'https://a.com/',
  From: 'h1',
  Steps: [
    { Check: 'name', Level: 'ok', Message: 'a.com leads to h1' },
    { Check: 'port', Level: 'problem', Message: 'refused', Remedy: 'open it' },
  ],
}

async function run(line: string, answers = {}) {
  await using daemon = await FakeDaemon.start({
    'GET /skep/v1/http/routes': routes,
    'GET /skep/v1/http/proxy-problems': ['h2', 'h3'].map((NodeName) => ({ NodeName, Error: 'port 80 is in use' })),
    'GET /skep/v1/http/ca': { Certificate: 'PEM\n', ExtraDomains: ['example.com'] },
    'GET /skep/v1/http/trace': trace,
    ...answers,
  })
  return await runLine(line, { host: daemon.host, clock: new ManualClock(Date.UTC(2026, 0, 1)) })
}

describe('the commands that show HTTP routes', () => {
  it('list routes with the certificate that needs attention first, and warn of proxies', async () => {
    const { code, stdout, stderr } = await run('http ls')
    assert.deepEqual(
      stdout.split('\n').map((line) => line.trim().split(/ {2,}/).join('|')),
      [
        'URL|SERVICE|PORT|TASKS|CERTIFICATE|EXPIRES|ERROR',
        'https://a.com|web|3000|1/2|secret|2026-01-11 (10 days), soon',
        'https://b.com|web|3000|1/2|acme|pending|www.b.com has no DNS record',
        'http://c.com|web|3000|1/2',
        '',
      ],
    )
    assert.deepEqual([code, stderr], [0, 'WARNING: the proxy on h2, h3: port 80 is in use\n'])
  })

  it('give programs URLs, templates and the root', async () => {
    assert.equal((await run('http ls -q')).stdout, 'https://a.com\nhttps://b.com\nhttp://c.com\n')
    const { stdout } = await run('http ls --format {{.State}}/{{.Expires}}')
    assert.equal(stdout, 'expiring/2026-01-11T00:00:00Z\npending/\n/\n')
    const root = await run('http ca')
    assert.equal(root.stdout, 'PEM\n')
    assert.match(root.stderr, /also accept the swarm's certificates for example.com/)
  })

  it('name the routes in the trace of their service', async () => {
    const traceOf = async (ID: string) => {
      const found = { Service: { ID, Name: 'web' }, From: {}, Networks: [], Ports: [], Problems: [] }
      return (await run('network trace web', { 'GET /skep/v1/trace': found })).stdout
    }
    assert.match(await traceOf('s1'), /"skep network trace URL" for https:\/\/a.com, https:\/\/b.com/)
    assert.match(await traceOf('s2'), /Nothing was checked.\n$/)
  })

  it('trace a URL, and a name with a dot that no service has', async () => {
    for (const target of ['https://a.com/', 'a.com']) {
      const { code, stdout } = await run(`network trace ${target}`, {
        'GET /skep/v1/trace': new Error('no such service'),
      })
      assert.match(stdout, /^https:\/\/a.com\/, seen from node h1\n.*ok .*\n.*PROBLEM +port +refused\n +-> open it\n$/)
      assert.equal(code, 1)
    }
    assert.equal((await run('network trace web')).stdout, '')
    assert.match((await run('network trace --node h2 https://a.com')).stderr, /Leave out --from, --network and --node/)
  })
})
