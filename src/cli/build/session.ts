import { randomBytes } from 'node:crypto'
import type { ServerHttp2Stream } from 'node:http2'
import { createConnection } from 'node:net'
import { Readable } from 'node:stream'
import { once } from 'node:events'
import { pipeline } from 'node:stream/promises'
import { afterReceiving } from '#base/streams.js'
import { invalid, messageOf } from '#base/errors.js'
import { bytesField, grpcFrame, GrpcFrameReader, readBytesField } from '#base/grpc-frame.js'
import type { BuildClient } from '#client/build.js'
import type { CacheFolder } from './cache-folder.js'
import type { SecretSource, SshSource } from './secret-options.js'

const getSecret = '/moby.buildkit.secrets.v1.Secrets/GetSecret'
const checkAgent = '/moby.sshforward.v1.SSH/CheckAgent'
const forwardAgent = '/moby.sshforward.v1.SSH/ForwardAgent'
const takeFiles = '/moby.filesync.v1.FileSend/DiffCopy'
/** The index of the output that the archive belongs to. */
const outputHeader = 'buildkit-attachable-exporter-id'
const readBlob = '/containerd.services.content.v1.Content/Read'
const writeBlob = '/containerd.services.content.v1.Content/Write'
/** The name of the directory that a blob belongs to. */
const storeHeader = 'buildkit-attachable-store-id'
const messageBytesMax = 4 * 1024 * 1024
/** gRPC's status codes. */
const Status = { ok: '0', unknown: '2', invalid: '3', notFound: '5', unimplemented: '12', unavailable: '14' } as const

/** The client's side of a build. */
export interface SessionDeps {
  secrets: ReadonlyMap<string, SecretSource>
  agents: ReadonlyMap<string, SshSource>
  /** Receivers of the archives of built files, in the order of the build's outputs. */
  receivers: readonly ((archive: Readable) => Promise<void>)[]
  /** Directories with caches, by the names of their stores. */
  folders: ReadonlyMap<string, CacheFolder>
}

/**
 * Answers the daemon's requests during a build by BuildKit's session protocol: for secrets and the ssh agent. Secrets
 * are only sent over this connection, when a step asks for one. They are in no archive, parameter or image. Built files
 * arrive over it too.
 */
export class BuildSession implements Disposable {
  private constructor(
    readonly id: string,
    private readonly close: () => void,
  ) {}

  static async open(client: BuildClient, { secrets, agents, receivers, folders }: SessionDeps): Promise<BuildSession> {
    const id = randomBytes(12).toString('hex')
    const { socket, head } = await client.session(id, [
      getSecret,
      checkAgent,
      forwardAgent,
      ...(receivers.length > 0 ? [takeFiles] : []),
      ...(folders.size > 0 ? [readBlob, writeBlob] : []),
    ])
    if (head.length > 0) socket.unshift(head)
    // A server of `createServer` would drop a TLS connection, because that has not agreed on HTTP/2 by ALPN.
    const server = process.getBuiltinModule('node:http2').performServerHandshake(socket)
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.on('error', () => undefined)
      const path = headers[':path'] ?? ''
      if (path === getSecret) unary(stream, (asked) => secretAnswer(secrets, asked))
      else if (path === checkAgent) unary(stream, (asked) => agentAnswer(agents, asked))
      else if (path === forwardAgent) forward(stream, agents, String(headers['buildkit.ssh.id'] ?? 'default'))
      else if (path === takeFiles) receive(stream, receivers[Number(headers[outputHeader] ?? 0)])
      else if (path === readBlob) send(stream, folders.get(String(headers[storeHeader])))
      else if (path === writeBlob) {
        const folder = folders.get(String(headers[storeHeader]))
        receive(stream, folder && ((data) => folder.write(data as AsyncIterable<Buffer>)), contentData)
      } else end(stream, Status.unimplemented, `unknown method ${path}`)
    })
    server.on('error', () => undefined)
    socket.on('error', () => undefined)
    return new BuildSession(id, () => socket.destroy())
  }

  [Symbol.dispose](): void {
    this.close()
  }
}

type Answer = { message: Buffer } | { status: string; reason: string }

function secretAnswer(secrets: ReadonlyMap<string, SecretSource>, asked: Buffer): Answer {
  const id = readBytesField(asked, 1).toString('utf8')
  const source = secrets.get(id)
  if (!source) return { status: Status.notFound, reason: `secret ${id} not found` }
  return { message: bytesField(1, source.read()) }
}

function agentAnswer(agents: ReadonlyMap<string, SshSource>, asked: Buffer): Answer {
  const id = readBytesField(asked, 1).toString('utf8') || 'default'
  return agents.has(id)
    ? { message: Buffer.alloc(0) }
    : { status: Status.notFound, reason: `unset ssh forward key ${id}` }
}

function unary(stream: ServerHttp2Stream, answer: (asked: Buffer) => Answer): void {
  const frames = new GrpcFrameReader(messageBytesMax)
  const messages: Buffer[] = []
  stream.on('data', (data: Buffer) => {
    try {
      messages.push(...frames.push(data))
    } catch (thrown) {
      end(stream, Status.invalid, thrown instanceof Error ? thrown.message : '')
    }
  })
  stream.once('end', () => {
    try {
      const found = answer(messages[0] ?? Buffer.alloc(0))
      if ('message' in found) {
        begin(stream)
        stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': Status.ok }))
        stream.end(grpcFrame(found.message))
      } else end(stream, found.status, found.reason)
    } catch (thrown) {
      end(stream, Status.unavailable, messageOf(thrown))
    }
  })
}

/** Connects the daemon with the agent's socket, in both directions. */
function forward(stream: ServerHttp2Stream, agents: ReadonlyMap<string, SshSource>, id: string): void {
  const source = agents.get(id)
  if (!source) return end(stream, Status.notFound, `unset ssh forward key ${id}`)
  const agent = createConnection(source.socket)
  const frames = new GrpcFrameReader(messageBytesMax)
  begin(stream)
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': Status.ok }))
  stream.on('data', (data: Buffer) => {
    try {
      for (const message of frames.push(data)) {
        if (!agent.write(readBytesField(message, 1))) {
          stream.pause()
          agent.once('drain', () => stream.resume())
        }
      }
    } catch {
      agent.destroy()
      afterReceiving(() => stream.close())
    }
  })
  stream.once('end', () => agent.end())
  stream.once('close', () => agent.destroy())
  agent.on('data', (data: Buffer) => {
    if (!stream.write(grpcFrame(bytesField(1, data)))) {
      agent.pause()
      stream.once('drain', () => agent.resume())
    }
  })
  agent.once('end', () => stream.end())
  agent.on('error', () => stream.end())
}

/** Sends a blob of a directory: containerd's `ReadContentRequest`, answered with its content in field 2. */
function send(stream: ServerHttp2Stream, folder: CacheFolder | undefined): void {
  const frames = new GrpcFrameReader(messageBytesMax)
  stream.once('data', (data: Buffer) => {
    const work = async (): Promise<void> => {
      const digest = readBytesField(frames.push(data)[0] ?? Buffer.alloc(0), 1).toString()
      if (!folder) throw invalid('there is no such directory')
      const blob = folder.read(digest)
      // Wait for the first bytes, because an error needs to be the first answer.
      await once(blob, 'readable')
      begin(stream)
      stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': Status.ok }))
      const framed = async function* (): AsyncGenerator<Buffer, void, undefined> {
        for await (const chunk of blob) yield grpcFrame(bytesField(2, chunk as Buffer))
      }
      await pipeline(framed, stream)
    }
    work().catch((thrown: unknown) => {
      if (stream.headersSent) stream.close()
      else end(stream, Status.notFound, messageOf(thrown))
    })
  })
}

/** The field of containerd's `WriteContentRequest` with a part of a blob. */
const contentData = 6

/** Receives an archive or blob from the daemon at the pace at which it is written. */
function receive(stream: ServerHttp2Stream, receiver: SessionDeps['receivers'][number] | undefined, field = 1): void {
  if (!receiver) return end(stream, Status.notFound, 'there is no such output')
  const frames = new GrpcFrameReader(messageBytesMax)
  const chunks = async function* (): AsyncGenerator<Buffer, void, undefined> {
    // Answer after the last chunk: a reader that has enough must not end the stream while data arrives.
    for await (const data of stream.iterator({ destroyOnReturn: false }))
      for (const message of frames.push(data as Buffer)) yield readBytesField(message, field)
  }
  begin(stream)
  let status: Record<string, string> = { 'grpc-status': Status.ok }
  stream.once('wantTrailers', () => stream.sendTrailers(status))
  const archive = Readable.from(chunks(), { objectMode: false })
  const onFailure = (thrown: unknown): void => {
    status = { 'grpc-status': Status.unknown, 'grpc-message': encodeURIComponent(messageOf(thrown)) }
  }
  receiver(archive)
    .catch(onFailure)
    .finally(() => afterReceiving(() => stream.end()))
}

function begin(stream: ServerHttp2Stream): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
}

function end(stream: ServerHttp2Stream, status: string, reason: string): void {
  if (stream.headersSent || stream.destroyed) return
  stream.respond(
    {
      ':status': 200,
      'content-type': 'application/grpc',
      'grpc-status': status,
      'grpc-message': encodeURIComponent(reason),
    },
    { endStream: true },
  )
}
