import type { Server } from 'node:net'
import { conflict, errnoOf, internal, invalid, messageOf } from '#base/errors.js'

/** An address of the API, as in `-H`. */
export type ListenAddress =
  | { kind: 'unix'; path: string }
  | { kind: 'tcp'; host: string; port: number }
  /** A socket from the service manager. */
  | { kind: 'fd'; fd: number }

/** An address with what is needed to serve it. Unix sockets are listening already. */
export type ServedAddress = Exclude<ListenAddress, { kind: 'unix' }> | { kind: 'unix'; path: string; fd: number }

/** The variables that systemd passes to a process with sockets. See sd_listen_fds(3). */
export interface SocketActivation {
  pid: number
  env: Readonly<Record<string, string | undefined>>
}

const firstActivatedFd = 3
const plainPort = 2375
const tlsPort = 2376

/**
 * Parses a `-H` value: `unix://PATH`, `tcp://[HOST][:PORT]`, `fd://` (all sockets of the service manager), `fd://NAME`
 * or `fd://NUMBER`. Throws `invalid`.
 */
export function parseListenAddress(host: string, tls: boolean, activation: SocketActivation): ListenAddress[] {
  const at = host.indexOf('://')
  const [scheme, rest] =
    at < 0 ? [host.startsWith('/') ? 'unix' : 'tcp', host] : [host.slice(0, at), host.slice(at + 3)]
  if (scheme === 'unix') {
    if (!rest.startsWith('/')) throw invalid(`invalid listen address ${host}: a unix socket needs an absolute path`)
    return [{ kind: 'unix', path: rest }]
  }
  if (scheme === 'fd') return activatedSockets(host, rest, activation)
  if (scheme !== 'tcp') throw invalid(`invalid listen address ${host}: use unix://PATH, tcp://HOST:PORT or fd://`)
  const found = /^(\[[^\]]+\]|[^:/]*)(?::(\d+))?\/?$/.exec(rest)
  const port = found?.[2] === undefined ? (tls ? tlsPort : plainPort) : Number(found[2])
  if (!found || port > 65_535) throw invalid(`invalid listen address ${host}: tcp://HOST:PORT expected`)
  const name = found[1]?.replace(/^\[|\]$/g, '') ?? ''
  return [{ kind: 'tcp', host: name === '' ? '127.0.0.1' : name, port }]
}

function activatedSockets(host: string, wanted: string, { pid, env }: SocketActivation): ListenAddress[] {
  const count = Number(env.LISTEN_PID) === pid ? Number(env.LISTEN_FDS ?? 0) : 0
  const fds = Array.from({ length: count }, (_, index) => firstActivatedFd + index)
  if (fds.length === 0)
    throw invalid(`no sockets found for ${host}: start the daemon by its systemd socket unit, or use unix://PATH`)
  if (wanted === '' || wanted === '*') return fds.map((fd) => ({ kind: 'fd', fd }))
  const names = (env.LISTEN_FDNAMES ?? '').split(':')
  const chosen = fds.filter((fd, index) => String(fd) === wanted || names[index] === wanted)
  if (chosen.length === 0) throw invalid(`the service manager gave no socket ${wanted}`)
  return chosen.map((fd) => ({ kind: 'fd', fd }))
}

/** Binds the server. Throws `conflict` if the address is in use. */
export function listenOn(server: Server, address: ServedAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    const onError = (cause: Error) => {
      const where = describe(address)
      if (errnoOf(cause) === 'EADDRINUSE') reject(conflict(`cannot listen on ${where}: address already in use`, cause))
      else reject(internal(`cannot listen on ${where}: ${messageOf(cause)}`, cause))
    }
    server.once('error', onError)
    server.once('listening', () => {
      server.off('error', onError)
      resolve()
    })
    if (address.kind === 'tcp') server.listen({ host: address.host, port: address.port })
    else server.listen({ fd: address.fd })
  })
}

export function describe(address: ListenAddress): string {
  if (address.kind === 'unix') return `unix://${address.path}`
  return address.kind === 'fd' ? `fd://${address.fd}` : `tcp://${address.host}:${address.port}`
}
