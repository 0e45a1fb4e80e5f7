import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Scope } from '#base/scope.js'
import { describe, parseListenAddress, type ListenAddress, type ServedAddress } from '#api/listen.js'
import { defaultHost } from '#client/host.js'
import type { DaemonConfig } from '../config.js'
import { HiddenCommand, ownCommand } from '#sys/own-command.js'
import { activatedSockets, plainPath } from './activated-sockets.js'
import { openApiSockets } from './api-sockets.js'

/** Enough for a restart by the service manager. Clients of a daemon that stays away wait this long for their error. */
const nextDaemonSeconds = 3

/**
 * The addresses where the daemon serves its API. Unix sockets already listen, so early clients wait until the daemon is
 * ready.
 */
export async function openServedAddresses(
  scope: Scope,
  config: DaemonConfig,
  clock: Clock,
  log: Logger,
): Promise<ServedAddress[]> {
  const activation = { pid: process.pid, env: process.env }
  const hosts = config.host.length > 0 ? config.host : [defaultHost]
  const activated = activatedSockets(activation)
  const addresses = hosts
    .flatMap((host) => parseListenAddress(host, config.tls || config.tlsverify, activation))
    .map((address): ListenAddress => {
      const fd = address.kind === 'unix' ? activated.get(plainPath(address.path)) : undefined
      return fd === undefined ? address : { kind: 'fd', fd }
    })
  const sockets = await openApiSockets({
    paths: [...new Set(addresses.flatMap((address) => (address.kind === 'unix' ? [address.path] : [])))],
    group: config.group,
    execRoot: config['exec-root'],
    nextDaemonSeconds,
    command: ownCommand(HiddenCommand.holdSockets),
    clock,
    log,
  })
  scope.use(sockets)
  scope.defer(() => sockets.removeUnlessMounted())
  const unix = [...sockets.descriptors].map(([path, fd]): ServedAddress => ({ kind: 'unix', path, fd }))
  // An address may be given twice: by a flag and by a script around it.
  const others = new Map(addresses.flatMap((one) => (one.kind === 'unix' ? [] : [[describe(one), one]])))
  return [...unix, ...others.values()]
}

/** A warning for each TCP address that gives its clients all rights, in dockerd's words. */
export function remoteApiWarnings({
  host: hosts,
  tls,
  tlsverify,
}: Pick<DaemonConfig, 'host' | 'tls' | 'tlsverify'>): string[] {
  if (tlsverify) return []
  const [scheme, lack] = tls ? ['https', 'TLS client verification'] : ['http', 'encryption']
  // Sockets of the service manager are its own matter.
  const addresses = hosts
    .filter((host) => !host.startsWith('fd://'))
    .flatMap((host) => parseListenAddress(host, tls, { pid: 0, env: {} }))
  return addresses.flatMap((address) =>
    address.kind === 'tcp'
      ? [
          `WARNING: API is accessible on ${scheme}://${address.host}:${address.port} without ${lack}.\n` +
            '         Access to the remote API is equivalent to root access on the host.\n' +
            '         Start skepd with --tlsverify, or listen on a unix socket only.',
        ]
      : [],
  )
}
