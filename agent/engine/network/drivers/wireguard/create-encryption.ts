import { dirname, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { HostKernel } from '../../host-kernel.js'
import { Encryption } from './encryption.js'
import { HostTunnels } from './host-tunnels.js'

/** How to encrypt networks. */
export interface EncryptionOptions {
  /** The file of this node's private keys. */
  keyFile: string
  /** The path of wireguard-go. Undefined if it is not installed. */
  program: () => Promise<string | undefined>
  /** How long a key is used. */
  rotationMs: number
  /** A directory that is empty after a reboot. The default is `wireguard` beside the containers' namespaces. */
  folder?: string
  /** Encryption ends after this long without an encrypted network. */
  idleMs?: number
}

const defaultRotationMs = 12 * 3_600_000

/** Creates a host's encryption. Without options, only the kernel encrypts, with keys that a reboot removes. */
export function createEncryption(
  deps: { kernel: HostKernel; clock: Clock; log: Logger; netnsDir: string },
  options: EncryptionOptions | undefined,
): Encryption {
  const folder = options?.folder ?? join(dirname(deps.netnsDir), 'wireguard')
  return new Encryption({
    tunnels: new HostTunnels({
      kernel: deps.kernel,
      clock: deps.clock,
      folder,
      program: options?.program ?? (() => Promise.resolve(undefined)),
    }),
    clock: deps.clock,
    log: deps.log,
    keyFile: options?.keyFile ?? join(folder, 'keys.json'),
    rotationMs: options?.rotationMs ?? defaultRotationMs,
    ...(options?.idleMs !== undefined && { idleMs: options.idleMs }),
  })
}
