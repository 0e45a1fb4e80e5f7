import { once } from 'node:events'
import { connect, type TLSSocket } from 'node:tls'

/** Where a gRPC method is served, and the client's certificate. */
export interface UnaryTarget {
  /** host:port */
  address: string
  path: string
  tls: { rootsPem: string; keyPem: string; certPem: string }
}

interface Call {
  readonly message: Buffer
  readonly resolve: (answer: Buffer) => void
  readonly reject: (why: Error) => void
  answer?: Buffer
}

const Frame = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const
const Flag = { none: 0, ack: 1, endStream: 1, endHeaders: 4 } as const
const frameHeadBytes = 9
const messageHeadBytes = 5
const windowBytesInitial = 65_535
const grantedBytes = 2 ** 24

/**
 * Calls one gRPC method with short messages, over one connection. It writes the frames of HTTP/2 itself (RFC 9113),
 * because a client of grpc-js takes more time for a call than the servers that it is to measure. It does not decode
 * headers: a call that ends with a message has succeeded.
 */
export class UnaryClient implements Disposable {
  private readonly open = new Map<number, Call>()
  private unsent: Call[] = []
  private unread: Buffer = Buffer.alloc(0)
  private nextStream = 1
  private windowBytes = windowBytesInitial
  private receivedBytes = 0

  private constructor(
    private readonly socket: TLSSocket,
    private readonly path: string,
  ) {
    socket.on('data', (bytes: Buffer) => this.receive(bytes))
    socket.on('error', (thrown: Error) => this.failAll(thrown))
    socket.on('close', () => this.failAll(new Error('the connection was closed')))
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
    socket.write(frame(Frame.settings, Flag.none, 0, Buffer.alloc(0)))
    socket.write(windowUpdate(grantedBytes))
  }

  static async connect({ address, path, tls }: UnaryTarget): Promise<UnaryClient> {
    const [host, port] = address.split(':')
    const identity = { ca: tls.rootsPem, key: tls.keyPem, cert: tls.certPem, checkServerIdentity: () => undefined }
    const socket = connect({ host, port: Number(port), ALPNProtocols: ['h2'], ...identity })
    await once(socket, 'secureConnect')
    return new UnaryClient(socket.setNoDelay(), path)
  }

  ask(message: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      if (this.socket.destroyed) reject(new Error('the connection was closed'))
      else if (this.unsent.push({ message, resolve, reject }) === 1) process.nextTick(() => this.send())
    })
  }

  [Symbol.dispose](): void {
    this.socket.destroy()
  }

  /** Sends the calls for which the server has room. */
  private send(): void {
    const frames: Buffer[] = []
    let count = 0
    for (const call of this.unsent) {
      const data = Buffer.concat([Buffer.alloc(messageHeadBytes), call.message])
      if (data.length > this.windowBytes) break
      this.windowBytes -= data.length
      data.writeUInt32BE(call.message.length, 1)
      const stream = this.nextStream
      this.nextStream += 2
      this.open.set(stream, call)
      frames.push(frame(Frame.headers, Flag.endHeaders, stream, stream === 1 ? firstHeaders(this.path) : laterHeaders))
      frames.push(frame(Frame.data, Flag.endStream, stream, data))
      count++
    }
    this.unsent = this.unsent.slice(count)
    if (count > 0) this.socket.write(Buffer.concat(frames))
  }

  private receive(bytes: Buffer): void {
    let rest = this.unread.length > 0 ? Buffer.concat([this.unread, bytes]) : bytes
    while (rest.length >= frameHeadBytes && rest.length >= frameHeadBytes + rest.readUIntBE(0, 3)) {
      const end = frameHeadBytes + rest.readUIntBE(0, 3)
      this.take(rest.readUInt8(3), rest.readUInt8(4), rest.readUInt32BE(5), rest.subarray(frameHeadBytes, end))
      rest = rest.subarray(end)
    }
    this.unread = rest
  }

  private take(type: number, flags: number, stream: number, payload: Buffer): void {
    const call = this.open.get(stream)
    if (type === Frame.data) {
      if (call) call.answer = call.answer ? Buffer.concat([call.answer, payload]) : payload
      this.receivedBytes += payload.length
      if (this.receivedBytes < grantedBytes / 2) return
      this.socket.write(windowUpdate(this.receivedBytes))
      this.receivedBytes = 0
    } else if (call && (type === Frame.reset || (type === Frame.headers && flags & Flag.endStream))) {
      this.open.delete(stream)
      if (call.answer && type === Frame.headers) call.resolve(call.answer.subarray(messageHeadBytes))
      else call.reject(new Error(`${this.path} failed`))
    } else if (type === Frame.windowUpdate && stream === 0) {
      this.windowBytes += payload.readUInt32BE()
      this.send()
    } else if ((type === Frame.settings || type === Frame.ping) && !(flags & Flag.ack))
      this.socket.write(frame(type, Flag.ack, 0, type === Frame.ping ? payload : Buffer.alloc(0)))
    else if (type === Frame.goAway) this.socket.destroy()
  }

  private failAll(why: Error): void {
    for (const call of [...this.open.values(), ...this.unsent.splice(0)]) call.reject(why)
    this.open.clear()
  }
}

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(frameHeadBytes + payload.length)
  bytes.writeUIntBE(payload.length, 0, 3)
  bytes.writeUInt8(type, 3)
  bytes.writeUInt8(flags, 4)
  bytes.writeUInt32BE(stream, 5)
  payload.copy(bytes, frameHeadBytes)
  return bytes
}

function windowUpdate(bytes: number): Buffer {
  const payload = Buffer.alloc(4)
  payload.writeUInt32BE(bytes)
  return frame(Frame.windowUpdate, Flag.none, 0, payload)
}

/** POST and https from the static table of HPACK (RFC 7541), and four fields that enter the dynamic one. */
function firstHeaders(path: string): Buffer {
  const text = (value: string): number[] => [value.length, ...Buffer.from(value)]
  const fields = { ':path': path, ':authority': 'bench', 'content-type': 'application/grpc', te: 'trailers' }
  return Buffer.from([0x83, 0x87, ...Object.entries(fields).flatMap((field) => [0x40, ...field.flatMap(text)])])
}

/** The same fields by their numbers. The dynamic table starts at 62, with the newest. */
const laterHeaders = Buffer.from([0x83, 0x87, ...[65, 64, 63, 62].map((index) => 0x80 | index)])
