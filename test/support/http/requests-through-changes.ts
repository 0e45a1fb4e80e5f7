import { existsSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { X509Certificate } from 'node:crypto'
import { dirname } from 'node:path'
import { must } from '#base/assert.js'
import { converged, nodes, tasks } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../eventually.js'
import { HttpLoad, isAlive, KeptConnection, openWebSocket } from './http-load.js'
import { issueCertificate } from './issue-certificate.js'

/** It listens late, has no health check, and ends at once on its stop signal. So only skep keeps requests from harm. */
const echoProgram = `
process.on('SIGTERM', () => process.exit())
const server = require('http').createServer(async (request, response) => {
  const body = await require('stream/consumers').text(request).catch(() => '')
  setTimeout(() => response.end('echo: ' + body), Number(request.url.split('=')[1] ?? 0))
})
if (process.env.WEBSOCKETS) new (require('/ws').WebSocketServer)({ server }).on('connection', (one) => one.on('error', () => {}))
setTimeout(() => server.listen(3000), 100)
`

const name = 'app.internal'
const singleName = 'single.internal'
const socketsName = 'sockets.internal'
const slowMs = 120_000

export interface ChangesOptions {
  /** The load goes on after the changes until it has sent this many. */
  requests: number
  connectionsPerHost: number
  /** How long the services take for most requests. */
  answerMs?: number
  webSockets: number
  say?: (line: string) => void
}

export interface ChangesResult {
  answered: number
  failures: string[]
  slowestMs: number
  webSocketsCut: number
}

/** Sends requests through all three managers of a lab while the swarm changes in every way that should lose none. */
export async function sendRequestsThroughChanges(lab: Lab, options: ChangesOptions): Promise<ChangesResult> {
  const first = lab.host(1)
  await createCertificate(first, 'tls-1')
  await createEchoService(first, 'app', `${name}=3000 cert=tls-1`, '--replicas', '3')
  await createEchoService(first, 'single', `${singleName}=3000`, '--constraint', 'node.hostname==h1')
  await createEchoService(
    first,
    'sockets',
    `${socketsName}=3000`,
    '-e',
    'WEBSOCKETS=1',
    '--constraint',
    'node.hostname==h2',
  )
  await converged(first, 'app', 3, slowMs)
  for (const one of [name, singleName, socketsName]) await waitUntilServed(lab, one)

  const sockets = []
  for (let n = 0; n < options.webSockets; n++)
    sockets.push(await openWebSocket(lab.outside, lab.host((n % 3) + 1), socketsName))
  const load = new HttpLoad(
    lab.hosts.flatMap((host) => [
      ...Array.from({ length: options.connectionsPerHost }, () => new KeptConnection(lab.outside, host, name)),
      new KeptConnection(lab.outside, host, singleName),
    ]),
    options.answerMs,
  )
  try {
    for (const [phase, change] of changesOf(lab)) {
      options.say?.(`${phase}, after ${load.answered} requests`)
      load.phase = phase
      await change()
    }
    load.phase = 'after the changes'
    const isDone = (): boolean => load.answered + load.failures.length >= options.requests
    await eventually('all requests are sent', isDone, { timeoutMs: 10 * slowMs })
    await load.stop()
    const webSocketsCut = (await Promise.all(sockets.map(isAlive))).filter((alive) => !alive).length
    return { answered: load.answered, failures: load.failures, slowestMs: load.slowestMs, webSocketsCut }
  } finally {
    await load.stop()
    for (const socket of sockets) socket.terminate()
  }
}

/** Waits until every host has answered a request for the name, with a certificate that `accept` agrees to. */
export async function waitUntilServed(
  lab: Lab,
  served: string,
  accept = (certificate: X509Certificate): boolean => certificate.checkHost(served) !== undefined,
): Promise<void> {
  const isServed = async (host: LabHost): Promise<boolean> => {
    using connection = new KeptConnection(lab.outside, host, served)
    await connection.send('/')
    return accept(must(connection.certificate, 'the connection is kept'))
  }
  await Promise.all(
    lab.hosts.map((host) => eventually(`${host.name} serves ${served}`, () => isServed(host), { timeoutMs: slowMs })),
  )
}

function changesOf(lab: Lab): [phase: string, change: () => Promise<unknown>][] {
  const [first, second] = [lab.host(1), lab.host(2)]
  const update = (service: string, ...flags: string[]): Promise<string> =>
    first.skep('service', 'update', '-d', ...flags, service)
  /** Also waits until the tasks that should end have. */
  const settle = (service: string, count: number, gone: readonly string[] = []): Promise<boolean> =>
    eventually(
      `${service} has settled at ${count} tasks`,
      async () => {
        const running = (await tasks(first, service)).filter(({ Status }) => Status.State === 'running')
        const isWanted = running.every(({ ID, DesiredState }) => DesiredState === 'running' && !gone.includes(ID))
        return isWanted && running.length === count
      },
      { timeoutMs: slowMs },
    )
  const replace = async (service: string, count: number, flags: string[] = [], meanwhile?: () => Promise<void>) => {
    const old = (await tasks(first, service)).map(({ ID }) => ID)
    await update(service, '--force', ...flags)
    await meanwhile?.()
    await settle(service, count, old)
  }
  const scale = async (count: number): Promise<void> => {
    await update('app', '--replicas', String(count))
    await settle('app', count)
  }
  const reloadProxies = async (): Promise<void> => {
    await first.skep('swarm', 'update', '--http-port', '8080')
    for (const { ipv4 } of lab.hosts)
      await eventually('the new port answers', () => lab.outside.http(`http://${ipv4}:8080/`), { timeoutMs: slowMs })
  }
  return [
    ['a rolling update', () => replace('app', 3)],
    ['an update of a single replica', () => replace('single', 1)],
    ['scaling', () => scale(5).then(() => scale(3))],
    ['a reload of the proxies during an update', () => replace('app', 3, [], reloadProxies)],
    [
      'another certificate',
      async () => {
        const { fingerprint256 } = await createCertificate(first, 'tls-2')
        await update('app', '--label-add', `skep.http=${name}=3000 cert=tls-2`)
        await waitUntilServed(lab, name, (certificate) => certificate.fingerprint256 === fingerprint256)
      },
    ],
    [
      'a restart of skepd during an update',
      () => replace('app', 3, ['--update-order', 'start-first'], () => second.restart()),
    ],
    [
      'a drain that one proxy does not hear of',
      async () => {
        await scale(6)
        const there = (await tasks(first, 'app', { node: ['h3'], 'desired-state': ['running'] })).map(({ ID }) => ID)
        await update('app', '--update-order', 'stop-first')
        await second.kill9()
        await eventually('h3 is drained', () => first.skep('node', 'update', '-d', '--availability', 'drain', 'h3'), {
          timeoutMs: slowMs,
        })
        const haveEnded = async (): Promise<boolean> =>
          (await tasks(first, 'app')).every(({ ID, Status }) => !there.includes(ID) || Status.State !== 'running')
        await eventually('the tasks of h3 have ended', haveEnded, { timeoutMs: slowMs })
        await second.restart()
        await scale(3)
      },
    ],
    ['a killed leader during an update', () => replace('app', 3, [], () => killLeader(lab))],
  ]
}

/** Its daemon comes back when the others have elected a leader. */
async function killLeader(lab: Lab): Promise<void> {
  const leaderSeenBy = async (host: LabHost): Promise<LabHost | undefined> => {
    const hostname = (await nodes(host)).find(({ manager }) => manager === 'Leader')?.hostname
    return lab.hosts.find((one) => one.name === hostname)
  }
  const leader = await eventually('there is a leader', () => leaderSeenBy(lab.host(1)))
  await leader.kill9()
  const other = lab.host((leader.n % 3) + 1)
  await eventually('another manager leads', async () => (await leaderSeenBy(other))?.running, { timeoutMs: slowMs })
  await leader.restart()
}

/** A service that runs this machine's Node.js, which is mounted because an image with it takes long to load. */
export function createEchoService(
  manager: LabHost,
  service: string,
  route: string,
  ...flags: string[]
): Promise<string> {
  const sources = {
    '/node': process.execPath,
    '/ws': dirname(createRequire(import.meta.url).resolve('ws/package.json')),
    ...Object.fromEntries(
      ['/lib', '/lib64', '/usr/lib', '/usr/share'].filter(existsSync).map((path) => [path, realpathSync(path)]),
    ),
  }
  return manager.skep(
    ...['service', 'create', '-d', '--no-resolve-image', '--name', service, '--label', `skep.http=${route}`, ...flags],
    ...Object.entries(sources).flatMap(([target, source]) => ['--mount', `type=bind,src=${source},dst=${target},ro`]),
    ...['--update-monitor', '100ms', 'busybox', '/node', '-e', echoProgram],
  )
}

async function createCertificate(manager: LabHost, secret: string): Promise<X509Certificate> {
  const { pem, keyPem } = await issueCertificate(name, await issueCertificate('authority'))
  const args = ['-H', `unix://${manager.socketPath}`, 'secret', 'create', secret, '-']
  await manager.runOk('docker', args, { input: `${pem}\n${keyPem}` })
  return new X509Certificate(pem)
}
