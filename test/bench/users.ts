import { writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Semaphore } from '#base/semaphore.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { joinSwarm } from '../lab/swarm.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { issueCertificate } from '../support/http/issue-certificate.js'
import { addLabUser, labApiPort, type LabUser } from '../support/hosts/lab-users.js'
import { repetitions, type BenchContext } from './bench.js'
import { LeanClient } from './lean-client.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const userCount = 1_000
const tlsPort = 2376
const servicePath = '/v1.44/services/shop_web'

interface Call {
  name: string
  usualRuns: number
  /** Returns how many milliseconds the request took. */
  time(client: LeanClient): Promise<number>
}

const calls: Call[] = [
  ...['/_ping', '/v1.44/version', '/v1.44/services', servicePath].map(
    (path): Call => ({ name: `GET ${path}`, usualRuns: 5_000, time: (client) => timeRequest(client, 'GET', path) }),
  ),
  // Only a change passes the admission, and is written to the audit log.
  { name: 'a service update', usualRuns: 1_000, time: timeUpdate },
]

/** A request of a user on a kept connection, against the same request over `--tlsverify`, on the leader and a follower. */
export async function benchUsers(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: 3, daemon: [daemon] })
  try {
    const tls = await startTlsSwarm(lab)
    const leader = lab.host(1)
    await leader.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'shop_web', '--replicas', '0'],
      ...['--label', 'com.docker.stack.namespace=shop', 'busybox'],
    )
    const users = [
      await addLabUser(leader, 'admin', 'admin'),
      await addLabUser(leader, 'deployer', 'deployer', ['shop']),
    ]
    context.say(`users: creating ${userCount}`)
    await createUsers(leader, userCount - users.length)
    const figures: Figure[] = []
    for (const [role, host] of Object.entries({ leader, follower: lab.host(2) })) {
      const clients = [clientOf(host, tlsPort, tls), ...users.map((user) => clientOf(host, labApiPort, user.tls))]
      for (const call of calls) {
        const subject = `${call.name} on the ${role}`
        context.say(`users: ${subject}`)
        const [plainMs = 0, ...usersMs] = await measure(clients, call, repetitions(context, call.usualRuns, 100))
        figures.push({ bench: 'users', subject, figure: 'median over --tlsverify', unit: 'ms', skep: rounded(plainMs) })
        for (const [index, ms] of usersMs.entries())
          figures.push({
            bench: 'users',
            subject,
            figure: `as ${users[index]?.name}`,
            unit: 'times',
            skep: rounded(ms / plainMs),
          })
      }
      for (const client of clients) client[Symbol.dispose]()
    }
    return figures
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

/** Makes all hosts managers that also listen with `--tlsverify`. Returns what their clients need. */
async function startTlsSwarm(lab: Lab): Promise<LabUser['tls']> {
  const ca = await issueCertificate('ca')
  const { pem: cert, keyPem: key } = await issueCertificate('127.0.0.1', ca)
  const flags = Object.entries({ tlscacert: ca.pem, tlscert: cert, tlskey: key }).map(([name, pem]) => {
    writeFileSync(join(lab.folder, name), pem)
    return `--${name}=${join(lab.folder, name)}`
  })
  for (const host of lab.hosts) {
    await host.startDaemon(['--log-level', 'info', '--tlsverify', '-H', `tcp://127.0.0.1:${tlsPort}`, ...flags])
    await (host.n === 1 ? host.skep('swarm', 'init') : joinSwarm(host, lab.host(1), 'manager'))
  }
  return { ca: ca.pem, cert, key }
}

async function createUsers(manager: LabHost, count: number): Promise<void> {
  const turns = new Semaphore(100)
  const create = async (Name: string): Promise<void> => {
    const { status, body } = await manager.api('POST', '/skep/v1/users', { Name, Role: 'deployer', Stacks: [Name] })
    if (status !== 201) throw new Error(`cannot create ${Name}: ${body}`)
  }
  await Promise.all(
    Array.from({ length: count }, (_, index) => turns.run(() => create(`user${index}`), new AbortController().signal)),
  )
}

function clientOf({ netns }: LabHost, port: number, tls: LabUser['tls']): LeanClient {
  return new LeanClient(`port ${port}`, async () => {
    const socket = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 })) })
    await once(socket.connect(port, '127.0.0.1').setNoDelay(), 'connect')
    return connect({ ...tls, socket, host: '127.0.0.1' })
  })
}

async function timeRequest(client: LeanClient, method: string, path: string, sent?: unknown): Promise<number> {
  const startMs = performance.now()
  const { status, body } = await client.request(method, path, sent)
  if (status !== 200) throw new Error(`${method} ${path}: ${status} ${body}`)
  return performance.now() - startMs
}

async function timeUpdate(client: LeanClient): Promise<number> {
  const { body } = await client.request('GET', servicePath)
  const { Spec, Version } = JSON.parse(body) as { Spec: { Labels: object }; Version: { Index: number } }
  const changed = { ...Spec, Labels: { ...Spec.Labels, version: String(Version.Index) } }
  return timeRequest(client, 'POST', `${servicePath}/update?version=${Version.Index}`, changed)
}

/** The median of each client. They take turns, so that other load on the machine hits all alike. */
async function measure(clients: readonly LeanClient[], call: Call, runs: number): Promise<number[]> {
  const sides = clients.map((client) => ({ client, tookMs: [] as number[] }))
  for (let run = -Math.ceil(runs / 5); run < runs; run++)
    for (const { client, tookMs } of sides) {
      const ms = await call.time(client)
      if (run >= 0) tookMs.push(ms)
    }
  return sides.map(({ tookMs }) => summarise(tookMs).median)
}
