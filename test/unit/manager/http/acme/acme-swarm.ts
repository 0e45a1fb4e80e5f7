import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { ChallengeServer } from '#agent/http/name-server/challenge-server.js'
import type { Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { certificateRows } from '#manager/dispatcher/http-secret-rows.js'
import { acmeLoop } from '#manager/http/acme/acme-loop.js'
import { noAttempts } from '#manager/http/acme/schedule.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { AcmeAccount, HttpCertificate, IssuedCertificate } from '#model/http/http-certificate.js'
import { httpConfig, type HttpConfig } from '#model/http/http-settings.js'
import { Transport, type Answer, type Call } from '#registry/transport.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { NameServer } from '#test/support/networks/name-server.js'
import { cluster } from '#test/support/cluster/objects.js'
import { Pebble, type PebbleOptions } from '#test/support/http/pebble.js'

/** Where the swarm answers DNS-01. */
export const nodeAddress = '127.0.0.2'

/** An answer in place of the authority's. */
export function answerWith(call: Call, status: number, body: unknown, headers = {}): Answer {
  const text = typeof body === 'string' ? body : JSON.stringify(body)
  return { status, headers, url: call.url, body: Readable.from([Buffer.from(text)]) as IncomingMessage }
}

/** The payload of a signed request. Undefined for a POST-as-GET and for unsigned requests. */
export function payloadOf({ body }: Call): Record<string, unknown> | undefined {
  const { payload = '' } = JSON.parse(body instanceof Uint8Array ? Buffer.from(body).toString() : '{}') as {
    payload?: string
  }
  return payload === ''
    ? undefined
    : (JSON.parse(Buffer.from(payload, 'base64url').toString()) as Record<string, unknown>)
}

/** The leader's ACME loop with a store in memory, pebble, a name server, and a server in place of the proxies. */
export class AcmeSwarm implements AsyncDisposable {
  readonly calls: Call[] = []
  readonly warnings: string[] = []
  /** The names that differ from the default, which is 127.0.0.1. */
  readonly addresses = new Map<string, string[]>()
  /** Sees each request to the authority, and may answer it or throw. */
  intercept: (call: Call) => Promise<Answer | undefined> | Answer | undefined = () => undefined
  /** Whether the proxies answer pebble's requests too, or only the leader's. */
  isOpenToAuthority = true
  /** Whether the leader's own requests reach the proxies. */
  isOpenToLeader = true
  pebble!: Pebble
  /** The name server of all domains, at 127.0.0.1. */
  readonly names = new NameServer((name) => this.addressesOf(name))
  /** Whether the node with the name server for challenges gets changes. */
  isNodeConnected = true
  /** The name servers that the leader's resolver gives for the domain `test`. */
  domainServers = ['ns.test']
  dnsPort = 0
  private challenges!: ChallengeServer
  /** Short pauses pass ten times as fast. Time limits do not, like the 2.5 s of a DNS query. */
  readonly clock: Clock = {
    monotonicMs: () => systemClock.monotonicMs(),
    nowMs: () => systemClock.nowMs() + this.aheadMs,
    setTimer: (ms, callback) => systemClock.setTimer(ms <= 5_000 && ms !== 2_500 ? ms / 10 : ms, callback),
  }
  private aheadMs = 0
  readonly test = createTestStore({ codec: wireChangeCodec })
  readonly store = this.test.store
  private readonly ends: (() => unknown)[] = []
  private loop: StoreLoop | undefined
  private httpPort = 0
  private nameServer = ''
  /** The thumbprint that the proxies have. They get it only when the loop waits for them. */
  private thumbprint = ''

  /** pebble follows no delegation, so for DNS-01 it asks the node itself. */
  static async start(
    options: Partial<PebbleOptions> = {},
    challenge: 'http-01' | 'dns-01' = 'http-01',
  ): Promise<AcmeSwarm> {
    const swarm = new AcmeSwarm()
    const { names, clock } = swarm
    const proxy = await swarm.startProxy()
    swarm.ends.push(
      () => names[Symbol.dispose](),
      () => proxy.close().closeAllConnections(),
    )
    swarm.httpPort = (proxy.address() as AddressInfo).port
    swarm.nameServer = await names.serveLoopback()
    const port = (swarm.dnsPort = Number(swarm.nameServer.split(':')[1]))
    swarm.challenges = new ChallengeServer({ port, listAddresses: () => [nodeAddress], clock, log: nullLogger })
    swarm.ends.push(() => swarm.challenges.close())
    if (challenge === 'dns-01') swarm.nameServer = `${nodeAddress}:${port}`
    await swarm.store.update((tx) => tx.create('cluster', cluster()))
    swarm.pebble = await swarm.useNewAuthority(options)
    await swarm.changeLeader()
    return swarm
  }

  get account(): AcmeAccount {
    const [account, ...others] = this.store.view().list('acmeAccount')
    if (!account || others.length > 0) throw new Error('the store has not exactly one account')
    return account
  }

  /** The payloads of all requests for a new order, accepted or not. */
  get orders(): Record<string, unknown>[] {
    return this.calls.filter(({ url }) => url.pathname === '/order-plz').map((call) => payloadOf(call) ?? {})
  }

  async useNewAuthority(options: Partial<PebbleOptions> = {}): Promise<Pebble> {
    const pebble = await Pebble.start({ nameServer: this.nameServer, httpPort: this.httpPort, ...options })
    this.ends.push(() => pebble[Symbol.asyncDispose]())
    await this.configure({
      httpPort: this.httpPort,
      acmeDirectoryUrl: pebble.directoryUrl,
      acmeRootPem: pebble.serverRootPem,
    })
    return pebble
  }

  async configure(settings: Partial<HttpConfig>): Promise<void> {
    await this.store.update((tx) => {
      for (const old of tx.list('cluster'))
        tx.update('cluster', {
          ...old,
          spec: { ...old.spec, http: { ...httpConfig.zero(), ...old.spec.http, ...settings } },
        })
    })
  }

  /** Sets the wall clock forward, and has the loop notice it. */
  async skip(ms: number): Promise<void> {
    this.aheadMs += ms
    await this.configure({})
  }

  /** Sets the wall clock, and tells the loop as a leader does. */
  setClock(byMs: number): void {
    this.aheadMs += byMs
    this.loop?.clockWasSet()
  }

  async addName(id: string, fields: Partial<HttpCertificate> = {}): Promise<void> {
    const record = { id, source: 'acme' as const, ...noAttempts, unusedSinceMs: 0, isExpiring: false, ...fields }
    await this.store.update((tx) => tx.create('httpCertificate', record))
  }

  async changeName(name: string, fields: Partial<HttpCertificate>): Promise<void> {
    await this.store.update((tx) => tx.update('httpCertificate', { ...this.record(name, tx), ...fields }))
  }

  record(name: string, tx = this.store.view()): HttpCertificate {
    const record = tx.get('httpCertificate', name)
    if (!record) throw new Error(`no record for ${name}`)
    return record
  }

  /** Adds a name and waits for its certificate. Names that were due before it have had their turn by then. */
  async obtain(name: string): Promise<IssuedCertificate> {
    await this.addName(name)
    return await this.waitForCertificate(name)
  }

  waitForCertificate(name: string, old?: IssuedCertificate): Promise<IssuedCertificate> {
    return eventually(`${name} has a new certificate`, () => {
      const { issued, error } = this.record(name)
      if (issued && issued.chainPem !== old?.chainPem) return issued
      throw new Error(error)
    })
  }

  waitForError(name: string, pattern: RegExp): Promise<HttpCertificate> {
    return eventually(`the error of ${name} matches ${String(pattern)}`, () => {
      const record = this.record(name)
      if (pattern.test(record.error)) return record
      throw new Error(record.error)
    })
  }

  /** Ends the loop wherever it is, and starts one that knows only the store. */
  async changeLeader(): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    const { store, clock, test } = this
    const warn = (message: string, fields?: object): void =>
      void this.warnings.push(`${message} ${JSON.stringify(fields)}`)
    this.loop = acmeLoop({
      store,
      clock,
      ids: test.ids,
      rng: seededRng(1),
      log: { ...nullLogger, warn, error: warn },
      network: {
        createTransport: () => this.createTransport(),
        readHostRoots: async () => [],
        resolve: async (name) => this.addressesOf(name),
        resolveNameServers: async (name) => (name === 'test' ? this.domainServers : []),
        dnsPort: this.dnsPort,
        challengePort: this.httpPort,
      },
      waitForNodes: async () => {
        this.thumbprint = store.view().list('acmeAccount')[0]?.thumbprint ?? ''
        if (this.isNodeConnected) await this.challenges.update('n1', certificateRows.all(store.view()))
      },
    })
    this.loop.start()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    for (const end of this.ends) await end()
  }

  private addressesOf(name: string): string[] {
    return this.addresses.get(name) ?? ['127.0.0.1']
  }

  private createTransport(): Transport {
    const transport = new Transport({ userAgent: 'test' })
    const send = transport.send.bind(transport)
    transport.send = async (call) => {
      if (call.url.hostname !== '127.0.0.1') throw new Error(`a test must not reach for ${call.url.host}`)
      this.calls.push(call)
      return (await this.intercept(call)) ?? (await send(call))
    }
    return transport
  }

  private async startProxy(): Promise<Server> {
    const server = createServer(({ url = '', headers }, response) => {
      const isOpen = headers['user-agent']?.includes('Pebble') ? this.isOpenToAuthority : this.isOpenToLeader
      response.writeHead(isOpen ? 200 : 403).end(isOpen ? `${url.split('/').pop()}.${this.thumbprint}` : '')
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return server
  }
}
