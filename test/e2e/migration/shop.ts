import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Side } from '#model/hosts/migration.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import type { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { eventually } from '../../support/eventually.js'
import { postgresImage } from '../../support/images/postgres-image.js'

export const traefikProgram = join(repositoryRoot, '.cache/traefik/bin/traefik')
export const waiting = { timeoutMs: 120_000, everyMs: 500 }

/** Without virtual addresses and the routing mesh, Docker needs no IPVS in the kernel. The program is too large to copy. */
const proxyFile = (socket: string): string => `version: "3.8"
services:
  traefik:
    image: traefik:3
    command: [/traefik, --providers.swarm.refreshSeconds=1, --providers.swarm.exposedByDefault=false, --providers.swarm.network=front, --global.checkNewVersion=false]
    stop_grace_period: 1s
    ports: [{ target: 80, published: 80, mode: host }]
    volumes: ["${socket}:/var/run/docker.sock:ro", "${traefikProgram}:/traefik:ro"]
    networks: [front]
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.role==manager, node.labels.web!=yes, node.labels.disk!=fast one] }
networks:
  front: { external: true }
`

/** The database may run on two hosts, and only its volume says on which. Docker ignores its `tmpfs`, which would hide the data. */
const shopFile = (marks: string): string => `version: "3.8"
services:
  db:
    image: postgres:15
    stop_signal: SIGINT
    secrets: [db_password]
    cap_add: [SYS_NICE, IPC_LOCK]
    restart: always
    tmpfs: [/data/postgres]
    container_name: database
    volumes: ["data:/data"]
    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.disk==fast one] } }
  web:
    image: postgres:15
    command: [httpd, -f, -h, /www]
    stop_signal: SIGKILL
    environment: { PGHOST: db, PGCONNECT_TIMEOUT: "2" }
    healthcheck: { disable: true }
    depends_on: [db]
    configs: [{ source: order, target: /www/cgi-bin/order, mode: 0555 }]
    networks: [default, front]
    deploy:
      endpoint_mode: dnsrr
      placement: { constraints: [node.labels.web==yes] }
      update_config: { order: start-first, failure_action: rollback }
      labels:
        traefik.enable: "true"
        traefik.http.routers.shop.rule: PathPrefix(\`/\`)
        traefik.http.services.shop.loadbalancer.server.port: "80"
  agent:
    image: tools:1
    command: [sh, -c, "[ ! -e /marks/broken-$$NODE ] && echo $$NODE >>/state/nodes && exec sleep 10000"]
    stop_signal: SIGKILL
    environment: { NODE: "{{.Node.ID}}" }
    volumes: ["state:/state", "${marks}:/marks:ro"]
    networks: [host]
    deploy: { mode: global, endpoint_mode: dnsrr }
  schema:
    image: tools:1
    command: [sh, -c, "echo run >>/marks/job"]
    volumes: ["${marks}:/marks"]
    deploy: { mode: replicated-job, endpoint_mode: dnsrr }
volumes:
  state:
  data:
    labels: { purpose: "orders of the shop's \\"$$customers\\" *" }
networks:
  host: { external: true }
  front: { external: true }
configs:
  order: { file: order.sh }
secrets:
  db_password: { external: true }
`

const orderScript = `#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
psql -qAt -c "insert into orders values ($QUERY_STRING)" && echo stored
`

/** A shop behind Traefik in Docker's swarm, and a customer who keeps ordering. */
export class Shop {
  readonly marks: string
  /** Its first half can be searched for in files. */
  readonly password = Buffer.concat([Buffer.from(randomBytes(16).toString('hex')), randomBytes(32)])
  readonly acknowledged: number[] = []
  private overlaps = 0
  private isOpen = true
  private customer: Promise<void> | undefined

  constructor(private readonly swarms: TwoSwarms) {
    this.marks = join(swarms.lab.folder, 'marks')
  }

  fileOf(stack: string): string {
    return join(this.swarms.lab.folder, `${stack}.yml`)
  }

  async open(): Promise<void> {
    const { swarms } = this
    const { folder } = swarms.lab
    mkdirSync(this.marks)
    writeFileSync(this.fileOf('proxy'), proxyFile(swarms.engine(1).host.socketPath))
    writeFileSync(this.fileOf('shop'), shopFile(this.marks))
    writeFileSync(join(folder, 'order.sh'), orderScript)
    await swarms.loadIntoDocker(
      [
        { name: 'tools:1', command: ['sleep', '10000'] },
        { name: 'traefik:3', command: ['/traefik'] },
      ],
      [1, 2, 3],
    )
    await swarms.loadIntoDocker([postgresImage('postgres:15')], [2, 3])
    writeFileSync(join(folder, 'password'), this.password)
    await swarms.docker('secret', 'create', 'db_password', join(folder, 'password'))
    rmSync(join(folder, 'password'))
    await swarms.docker('network', 'create', '-d', 'overlay', 'front')
    await this.labelNode(2, 'disk=fast one')
    await this.labelNode(3, 'web=yes')
    for (const stack of ['proxy', 'shop']) await this.deployToDocker(stack)
    await eventually('the table exists', () => this.query('docker', 'create table orders (n int)'), waiting)
    await this.labelNode(3, 'disk=fast one')
    await eventually('all services are ready to move', () => swarms.migrate(0, 'plan', 'shop'), waiting)
    this.customer = this.keepOrdering()
    await this.checkServedBy('docker')
  }

  deployToDocker(stack: string): Promise<string> {
    return this.swarms.docker('stack', 'deploy', '--resolve-image', 'never', '-c', this.fileOf(stack), stack)
  }

  hostOf(side: Side, n: number): LabHost {
    return side === 'docker' ? this.swarms.engine(n).host : this.swarms.lab.host(n)
  }

  async inDatabase(side: Side, ...command: string[]): Promise<string> {
    const { host, id } = (await this.findDatabase(side)) ?? assert.fail(`${side} runs no database`)
    return host.docker('exec', id, ...command)
  }

  async waitForOrder(): Promise<void> {
    const before = this.acknowledged.length
    await eventually('the shop takes an order', () => this.acknowledged.length > before, waiting)
  }

  /** It takes orders, has all that were ever acknowledged, and has never had two databases. */
  async checkServedBy(side: Side): Promise<void> {
    await this.waitForOrder()
    const wanted = [...this.acknowledged]
    const stored = new Set((await this.query(side, 'select n from orders')).split('\n').map(Number))
    assert.deepEqual(
      wanted.filter((n) => !stored.has(n)),
      [],
      'acknowledged orders are lost',
    )
    assert.equal(this.overlaps, 0, 'both swarms have run the database')
  }

  async close(): Promise<void> {
    this.isOpen = false
    await this.customer
  }

  private query(side: Side, sql: string): Promise<string> {
    return this.inDatabase(side, 'psql', '-h', '127.0.0.1', '-At', '-c', sql)
  }

  private async labelNode(n: number, label: string): Promise<void> {
    const id = await this.hostOf('docker', n).docker('info', '-f', '{{.Swarm.NodeID}}')
    await this.swarms.docker('node', 'update', '--label-add', label, id)
  }

  private async findDatabase(side: Side): Promise<{ host: LabHost; id: string } | undefined> {
    const path = `/containers/json?filters=${encodeURIComponent('{"name":["shop_db"]}')}`
    for (const host of [this.hostOf(side, 2), this.hostOf(side, 3)]) {
      const answer = await host.api('GET', path).catch(() => undefined)
      const [found] = answer?.status === 200 ? (JSON.parse(answer.body) as { Id: string }[]) : []
      if (found) return { host, id: found.Id }
    }
    return undefined
  }

  private async keepOrdering(): Promise<void> {
    const { lab } = this.swarms
    for (let n = 1; this.isOpen; n++) {
      const answer = await lab.outside.http(`http://${lab.host(1).ipv4}/cgi-bin/order?${n}`).catch(() => undefined)
      if (answer?.body.includes('stored')) this.acknowledged.push(n)
      const inDocker = await this.findDatabase('docker')
      if (inDocker && (await this.findDatabase('skep')) && (await this.findDatabase('docker'))?.id === inDocker.id)
        this.overlaps++
      await pause(400)
    }
  }
}
