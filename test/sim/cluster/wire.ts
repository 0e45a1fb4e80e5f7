import { onAbort } from '#base/abort.js'
import { delay } from '#base/clock.js'
import { notFound, StatusError, unavailable } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import type { Connections, Listener, ManagerNetwork } from '#manager/membership/manager-network.js'
import type { EncodedMessage } from '#wire/encoding/encoded-message.js'
import { ConnectionRefusedError, fromStatus, NotAppliedError, toStatus } from '#wire/grpc/error-status.js'
import type { CallContext } from '#wire/service-table.js'
import { only, type ServedMethod, type TransportOptions } from '#wire/transport.js'
import { Inbox } from './inbox.js'
import { whenAwake, type Process } from './process.js'
import type { SimClock } from '../sim-clock.js'

interface Server {
  readonly process: Process
  readonly methods: ReadonlyMap<string, ServedMethod>
  readonly isRevoked: (nodeId: string) => boolean
}

/** A call as the network sees it. */
interface OpenCall {
  readonly client: Process
  readonly server: Process
  /** The connection broke: each side that still lives hears of it. */
  readonly break: () => void
}

/** A connection without a sign of life is given up after this time, as by gRPC's keepalive. */
const keepaliveMs = 16_000
const connectMs = 5_000
const retryMs = 250

const bytesOf = (message: EncodedMessage): Uint8Array =>
  message instanceof Uint8Array ? message : Buffer.concat(message)
const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'))

/**
 * The network between simulated daemons, for calls of every service. As over TCP, the messages of a call arrive in order
 * or the call fails; those of different calls overtake one another.
 */
export class SimWire {
  /** The longest usual delay, and the percentage of messages that have to be sent again. */
  weather = { delayMs: 3, lossPercent: 0 }
  /** The percentage of users' writes between managers whose connection breaks, and which arrive all the same. */
  latePercent = 0
  /** When such a write arrives, and when its sender sees the break. */
  pickLateTimes = (): { arrivalMs: number; breakMs: number } => ({
    arrivalMs: this.rng.below(2) === 0 ? 1 : this.rng.below(60_000),
    breakMs: this.rng.below(5_000),
  })
  private readonly lateArrivals = new Set<() => void>()
  private readonly servers = new Map<string, Server>()
  private readonly calls = new Set<OpenCall>()
  /** Directions without a connection: "from>to" by host, with the moment when that began. */
  private readonly cuts = new Map<string, number>()
  private readonly held = new Set<Lane>()

  constructor(
    readonly clock: SimClock,
    private readonly rng: Rng,
  ) {}

  /** The network as one process sees it. */
  networkOf(process: Process): ManagerNetwork & { connections: () => Connections } {
    return {
      connections: () => ({
        to: (address) => ({ call: (path, requests, options) => this.call(process, address, path, requests, options) }),
        forget: () => undefined,
        [Symbol.dispose]: () => undefined,
      }),
      listen: async ({ address, isRevoked }, methods): Promise<Listener> => {
        const server = { process, isRevoked, methods: new Map(methods.map((method) => [method.path, method])) }
        this.servers.set(address, server)
        return {
          port: Number(address.slice(address.lastIndexOf(':') + 1)),
          [Symbol.asyncDispose]: async () => {
            if (this.servers.get(address) === server) this.servers.delete(address)
            for (const call of [...this.calls]) if (call.server === process) call.break()
          },
        }
      },
    }
  }

  isCut(from: string, to: string): boolean {
    return from !== to && this.cuts.has(`${from}>${to}`)
  }

  /** Cuts one direction. Calls between the hosts fail if it lasts. */
  cut(from: string, to: string): void {
    const key = `${from}>${to}`
    if (from === to || this.cuts.has(key)) return
    const sinceMs = this.clock.nowMs()
    this.cuts.set(key, sinceMs)
    this.clock.setTimer(keepaliveMs, () => this.cuts.get(key) === sinceMs && this.reset(from, to))
  }

  heal(): void {
    this.cuts.clear()
    const held = [...this.held]
    this.held.clear()
    for (const lane of held) lane.release()
    for (const arrive of [...this.lateArrivals]) arrive()
  }

  /** Breaks all calls between two hosts. */
  reset(one: string, other: string): void {
    for (const call of [...this.calls]) {
      const { client, server } = call
      if ((client.host === one && server.host === other) || (client.host === other && server.host === one)) call.break()
    }
  }

  /** A process has ended. The others hear of it soon, or if its host lost power, after a while. */
  ended(process: Process, silently: boolean): void {
    for (const [address, server] of this.servers) if (server.process === process) this.servers.delete(address)
    for (const call of [...this.calls])
      if (call.client === process || call.server === process)
        this.clock.setTimer(silently ? keepaliveMs : this.delayMs(), call.break)
  }

  delayMs(): number {
    const { delayMs, lossPercent } = this.weather
    const again = lossPercent > 0 && this.rng.below(100) < lossPercent ? 200 + this.rng.below(400) : 0
    return 1 + this.rng.below(delayMs) + again
  }

  /** The messages wait until the cut has ended. */
  hold(lane: Lane): void {
    this.held.add(lane)
  }

  private async *call(
    client: Process,
    address: string,
    path: string,
    requests: AsyncIterable<EncodedMessage>,
    { signal, timeoutMs, onBehalfOf, attempt, actor }: TransportOptions,
  ): AsyncGenerator<Uint8Array> {
    if (signal?.aborted) throw reasonOf(signal)
    const server = await this.reach(client, address, signal)
    const up = new Lane(this, client, server.process)
    const down = new Lane(this, server.process, client)
    const answers = new Inbox()
    const asked = new Inbox()
    const gone = new AbortController()
    const leave = (): void => {
      asked.break(new StatusError('cancelled', 'the caller went away'))
      gone.abort(new StatusError('cancelled', 'the caller went away'))
    }
    const context: CallContext = {
      caller: onBehalfOf ? onBehalfOf.caller : client.caller,
      remoteAddress: onBehalfOf?.remoteAddress ?? client.host,
      signal: gone.signal,
      forwardedBy: onBehalfOf ? client.caller.nodeId : undefined,
      actor,
      attempt,
    }
    if (attempt?.write && this.latePercent > 0 && this.rng.below(100) < this.latePercent) {
      asked.push(bytesOf(await only(requests)))
      asked.end()
      return await this.arriveLate(
        client,
        server,
        signal,
        () => void this.serve(server, path, asked, context, down, answers, address),
      )
    }
    const open: OpenCall = {
      client,
      server: server.process,
      break: () => {
        this.calls.delete(open)
        whenAwake(this.clock, client, () => answers.break(unavailable(`connection to ${address} was lost`)))
        whenAwake(this.clock, server.process, leave)
      },
    }
    this.calls.add(open)
    up.carry(() => void this.serve(server, path, asked, context, down, answers, address).finally(leave))
    let over = false
    const send = async (): Promise<void> => {
      try {
        for await (const message of requests) {
          if (over) return
          const bytes = bytesOf(message)
          up.carry(() => asked.push(bytes))
        }
        up.carry(() => asked.end())
      } catch (thrown) {
        answers.break(thrown as Error)
      }
    }
    void send()
    const late = (): void =>
      answers.break(new StatusError('deadline', `no answer from ${address} within ${String(timeoutMs)} ms`))
    const timer =
      timeoutMs === undefined ? undefined : this.clock.setTimer(timeoutMs, () => whenAwake(this.clock, client, late))
    const aborted = onAbort(signal, () => answers.break(reasonOf(signal)))
    let complete = false
    try {
      yield* answers.read()
      complete = true
    } finally {
      over = true
      timer?.cancel()
      aborted[Symbol.dispose]()
      if (complete) this.calls.delete(open)
      else
        up.carry(() => {
          this.calls.delete(open)
          leave()
        })
    }
  }

  /** The sender gives up, and its packets are still under way. They arrive at the latest when the network heals. */
  private async arriveLate(
    client: Process,
    server: Server,
    signal: AbortSignal | undefined,
    serve: () => void,
  ): Promise<never> {
    const { arrivalMs, breakMs } = this.pickLateTimes()
    const arrive = (): void => {
      if (this.lateArrivals.delete(arrive)) whenAwake(this.clock, server.process, serve)
    }
    this.lateArrivals.add(arrive)
    this.clock.setTimer(arrivalMs, arrive)
    await delay(this.clock, breakMs, signal).catch(() => undefined)
    await new Promise<void>((resolve) => whenAwake(this.clock, client, resolve))
    throw unavailable(`connection to ${server.process.host} was lost`)
  }

  private async serve(
    server: Server,
    path: string,
    asked: Inbox,
    context: CallContext,
    down: Lane,
    answers: Inbox,
    address: string,
  ): Promise<void> {
    try {
      const served = server.methods.get(path)
      if (!served) throw notFound(`${path} is not served here`)
      for (const nodeId of [context.caller?.nodeId, context.forwardedBy])
        if (nodeId !== undefined && server.isRevoked(nodeId))
          throw new StatusError('unauthorized', `node ${nodeId} was removed from the swarm`)
      for await (const bytes of served.handle(asked.read(), context)) {
        if (context.signal.aborted) return
        down.carry(() => answers.push(bytes))
      }
      down.carry(() => answers.end())
    } catch (thrown) {
      const status = toStatus(thrown)
      down.carry(() => answers.end(fromStatus(status, address)))
    }
  }

  /** Waits for a connection. Fails with `NotAppliedError`, because nothing was sent. */
  private async reach(client: Process, address: string, signal: AbortSignal | undefined): Promise<Server> {
    const host = hostOf(address)
    for (let waitedMs = 0; ; waitedMs += retryMs) {
      const server = this.servers.get(address)
      const isCut = this.isCut(client.host, host) || this.isCut(host, client.host)
      if (client.dead) return new Promise(() => undefined)
      if (!isCut && server) return server
      const pauseMs = isCut ? retryMs : 1
      await delay(this.clock, pauseMs, signal).catch(() => {
        throw new NotAppliedError(`cannot connect to ${address}: ${reasonOf(signal).message}`)
      })
      if (!isCut) throw new ConnectionRefusedError(`cannot connect to ${address}: connection refused`)
      if (waitedMs >= connectMs) throw new NotAppliedError(`cannot connect to ${address}: it takes too long`)
    }
  }
}

/** One direction of a call. */
class Lane {
  private lastMs = 0
  private waiting: (() => void)[] = []

  constructor(
    private readonly wire: SimWire,
    private readonly from: Process,
    private readonly to: Process,
  ) {}

  /** Calls `arrive` when the message has reached the other process. */
  carry(arrive: () => void): void {
    if (this.from.dead) return
    if (this.waiting.length > 0 || this.wire.isCut(this.from.host, this.to.host)) {
      this.waiting.push(arrive)
      this.wire.hold(this)
      return
    }
    const { clock } = this.wire
    this.lastMs = Math.max(this.lastMs, clock.nowMs() + this.wire.delayMs())
    clock.setTimer(this.lastMs - clock.nowMs(), () => whenAwake(clock, this.to, arrive))
  }

  /** The connection works again. */
  release(): void {
    for (const arrive of this.waiting.splice(0)) this.carry(arrive)
  }
}

function reasonOf(signal: AbortSignal | undefined): StatusError {
  const reason: unknown = signal?.reason
  return reason instanceof StatusError ? reason : new StatusError('cancelled', 'the call was cancelled')
}
