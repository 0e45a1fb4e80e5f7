import { once } from 'node:events'
import { Agent, request } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import { createServer, Socket, type Server } from 'node:net'
import { pipeline } from 'node:stream'
import { connect, type TLSSocket } from 'node:tls'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { LabHost } from '../../lab/lab-host.js'
import { labApiPort, type LabUser } from '../hosts/lab-users.js'

export interface UserAnswer {
  status: number
  text: string
}

function connectAs({ tls }: LabUser, host: LabHost, protocol: string): TLSSocket {
  const fd = inNetns(host.netns, () => openSocket({ protocol: 'tcp', family: 4 }))
  const socket = new Socket({ fd }).connect(labApiPort, host.ipv4)
  return connect({ ...tls, socket, host: host.ipv4, ALPNProtocols: [protocol] })
}

/** A unix socket whose connections lead to the manager as the user's, for clients without TLS. */
export async function relayAs(user: LabUser, host: LabHost, path: string): Promise<Server> {
  const server = createServer(
    (client) => void pipeline(client, connectAs(user, host, 'http/1.1'), client, () => undefined),
  )
  await once(server.listen(path), 'listening')
  return server
}

/** Keeps the connections of `askAs` open, because a handshake costs more than most requests. */
export function agentOf(user: LabUser, host: LabHost): Agent {
  return Object.assign(new Agent({ keepAlive: true }), { createConnection: () => connectAs(user, host, 'http/1.1') })
}

interface AskOptions {
  body?: string | undefined
  isEnough?: ((text: string) => boolean) | undefined
  agent?: Agent
}

/** Sends `METHOD PATH` to a manager's port for users. Of a stream without an end, it reads until `isEnough`. */
export function askAs(
  user: LabUser,
  host: LabHost,
  line: string,
  { body, isEnough, agent }: AskOptions = {},
): Promise<UserAnswer> {
  const [method, path] = line.split(' ')
  const headers = body === undefined ? {} : { 'content-type': 'application/json' }
  return new Promise((resolve, reject) => {
    const createConnection = (): TLSSocket => connectAs(user, host, 'http/1.1')
    const outgoing = request({ method, path, headers, ...(agent ? { agent } : { createConnection }) }, (response) => {
      const answer = { status: response.statusCode ?? 0, text: '' }
      const finish = (): void => {
        resolve(answer)
        outgoing.destroy()
      }
      const add = (chunk: string): void => {
        answer.text += chunk
        if (answer.status === 200 && isEnough?.(answer.text)) finish()
      }
      response
        .setEncoding('utf8')
        .on('data', add)
        .on('end', () => resolve(answer))
        .on('error', reject)
      add('')
    })
    outgoing.on('error', (cause) => reject(new Error(`${line}: ${cause.message}`, { cause }))).end(body)
  })
}

/** Calls a gRPC method with an empty message, on a connection that begins with HTTP/2. */
export async function callAs(user: LabUser, host: LabHost, path: string): Promise<UserAnswer> {
  const session = connectHttp2(`https://${host.ipv4}`, { createConnection: () => connectAs(user, host, 'h2') })
  try {
    return await new Promise((resolve, reject) => {
      const answer = { status: -1, text: '' }
      const readStatus = (headers: Record<string, unknown>): void => {
        answer.status = Number(headers['grpc-status'] ?? answer.status)
      }
      const stream = session
        .on('error', reject)
        .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' })
      stream.on('response', readStatus).on('trailers', readStatus).on('error', reject)
      stream.on('data', (chunk: Buffer) => (answer.text += chunk.toString())).on('close', () => resolve(answer))
      stream.end(Buffer.alloc(5))
    })
  } finally {
    session.destroy()
  }
}
