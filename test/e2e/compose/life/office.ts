import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { momentIdBefore } from '#model/backups/stack-moment.js'
import type { Service } from '#model/engine-api/swarm.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { withPort, type Outcome } from '../../../lab/lab-host.js'
import { connectFrom } from '../../../lab/underlay.js'
import { runWithConsent } from '../../../support/consent.js'
import { eventually, stretchByLoad } from '../../../support/eventually.js'
import { marks, type Access, type PublishedPort, type Route } from './access.js'
import { pairedPorts } from './firewall.js'
import { assertExit } from './judge.js'
import type { Servers } from './servers.js'

/** The password is `secret`. */
const users = 'ann:$2y$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n'
const nobody = ['192.0.2.0/24']
/** The firewall admits everybody to both. */
const [restrictedPort, removedPort] = [6388, 6389]
const query = `AUTH ${marks.password}\r\nSET row ${marks.row}\r\nGET row\r\nQUIT\r\n`

/** The routes have a port of their own, because a published port must not lead past their protection. */
const program = String.raw`
import http.server, os, socket, threading

class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b"office"
        if self.path == "/row":
            with socket.create_connection(("db", 6379), 3) as db:
                db.sendall(os.environ["QUERY"].encode())
                body = db.makefile("rb").read()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

datagrams = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
datagrams.bind(("::", 8002))
http.server.HTTPServer.address_family = socket.AF_INET6
for port in 8000, 8001:
    threading.Thread(target=http.server.ThreadingHTTPServer(("::", port), Page).serve_forever).start()
threading.Event().wait()
`

/**
 * A small stack with every kind of access, for the outsider. Its application runs on every host and its database on one,
 * and Redis takes its password as plain text. So with two hosts, the password and a row are certain to cross the cable.
 */
export class Office {
  readonly name = 'office'
  /** The last deployment's file has the routes and ports without restrictions. Going back does not change this. */
  private isOpen = false
  private newest = 0

  constructor(
    private readonly servers: Servers,
    private readonly hasFailover = false,
  ) {}

  get access(): Access {
    const { hostMode, udp } = pairedPorts
    const ofApplication = [
      ...hostMode.map((port) => ({ port })),
      ...udp.map((port) => ({ port, protocol: 'udp' as const })),
    ]
    return { ports: [...this.databasePorts, ...ofApplication], routes: this.routes }
  }

  /** Returns the id of the moment before the deployment. */
  async deploy({ isOpen = false } = {}): Promise<string> {
    const { laptop, first } = this.servers
    const directory = join(laptop.projects, this.name)
    this.isOpen = isOpen
    this.newest++
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'users'), users)
    writeFileSync(join(directory, 'compose.yml'), JSON.stringify(this.composeFile))
    const deploy = (flags: string[]): Promise<Outcome> =>
      laptop.trySkep('deploy', ...flags, '--file', join(directory, 'compose.yml'), this.name)
    assertExit(await (isOpen && this.newest > 1 ? runWithConsent(deploy) : deploy([])), 0)
    const { Revisions } = await first.getJson<StackJson>(`/skep/v1/stacks/${this.name}`)
    return momentIdBefore(must(Revisions.at(-1), 'it has a revision').Number)
  }

  /** Runs a command that leads to the version before the last deployment. */
  async goBack(...command: string[]): Promise<void> {
    const { laptop, first } = this.servers
    await laptop.skep(...command)
    const { Spec } = await first.getJson<Service>(`/services/${this.name}_db`)
    assert.deepEqual(Spec?.TaskTemplate?.ContainerSpec?.Env, [`VERSION=${this.newest - 1}`])
  }

  /** Reads the marked row on each host: through that host's task of the application, and through its routing mesh. */
  async readRowEverywhere(): Promise<void> {
    const { hosts, laptop, firewall } = this.servers
    const reads = hosts.map(async ({ name, address }) => {
      const read = async (): Promise<true> => {
        const { body } = await laptop.machine.http(
          `http://${withPort(address, firewall.pickOpen(pairedPorts.hostMode))}/row`,
        )
        assert.match(body, new RegExp(marks.row))
        const socket = connectFrom(laptop.machine.netns, address, firewall.pickOpen(pairedPorts.mesh))
        socket.setTimeout(stretchByLoad(3_000), () => socket.destroy(new Error('the database does not answer')))
        socket.write(query)
        assert.match(await text(socket), new RegExp(marks.row))
        return true
      }
      await eventually(`the office has its row on ${name}`, read, { timeoutMs: 90_000, everyMs: 500 })
    })
    await Promise.all(reads)
  }

  private get databasePorts(): PublishedPort[] {
    const own = this.isOpen
      ? [{ port: restrictedPort }, { port: removedPort }]
      : [{ port: restrictedPort, allow: nobody }]
    return [...[...pairedPorts.mesh, ...pairedPorts.bySource].map((port) => ({ port })), ...own]
  }

  private get routes(): Route[] {
    const { ipv4, ipv6 } = this.servers.lab.outside
    const routes = [
      { url: 'https://staff.localhost', login: 'ann:secret' },
      { url: 'https://intranet.localhost', allow: nobody },
      { url: 'https://partner.localhost', allow: [`${ipv4}/32`, `${ipv6}/128`] },
    ]
    return this.isOpen ? routes.map(({ url }) => ({ url })) : routes
  }

  private get composeFile(): object {
    const formatRoute = ({ url, login, allow = [] }: Route): string =>
      [`${new URL(url).host}=8001`, ...(login ? ['basic-auth=users'] : []), ...allow.map((one) => `allow=${one}`)].join(
        ' ',
      )
    const deploy = { update_config: { monitor: '1ms' } }
    const app = {
      image: 'python:3.13-slim',
      command: ['python', '-c', program],
      environment: { QUERY: query },
      stop_signal: 'KILL',
      ports: [
        ...pairedPorts.hostMode.map((published) => ({ published, target: 8000, mode: 'host' })),
        ...pairedPorts.udp.map((published) => ({ published, target: 8002, protocol: 'udp' })),
      ],
      'x-http': this.routes.map(formatRoute),
      deploy: { ...deploy, mode: 'global' },
    }
    const db = {
      image: 'redis:8',
      command: ['redis-server', '--appendonly', 'yes', '--requirepass', marks.password],
      // It restarts the database, so that each deployment takes a snapshot.
      environment: { VERSION: this.newest },
      ports: this.databasePorts.map(({ port, allow }) => ({ published: port, target: 6379, allow })),
      volumes: ['data:/data'],
      deploy,
    }
    return {
      services: { app, db },
      volumes: { data: {} },
      secrets: { users: { file: './users' } },
      ...(this.hasFailover && { 'x-failover': true }),
    }
  }
}
