import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { getSystemErrorMap } from 'node:util'
import { errnoOf, internal, messageOf } from '#base/errors.js'
import { MountFlag, type MountRequest } from '../kernel/mount.js'
import {
  addressOption,
  hideSecrets,
  isNetworkType,
  withAddress,
  withServer,
  serverOf,
  type VolumeMount,
} from './mount-options.js'
import type { VolumeFiles } from './volume-files.js'

/** The parts of the host needed to mount a volume. */
export interface MountSystem {
  files: Pick<VolumeFiles, 'mount' | 'unmountAll'>
  /** Looks up the address of a host, preferring IPv4. */
  lookup(host: string): Promise<string>
}

/** Docker prefers IPv4 too, because many file servers with both listen only on it. */
export const lookupHost = async (host: string): Promise<string> => (await lookup(host, { order: 'ipv4first' })).address

/**
 * Mounts a volume with these options at `folder`. For network file systems, the kernel accepts only addresses, so names
 * are resolved each time, because they may have changed. After a failure, nothing is mounted. Throws `internal` with
 * Docker's text, without passwords.
 */
export async function mountVolume(wanted: VolumeMount, folder: string, system: MountSystem): Promise<void> {
  try {
    const { device, data } = await resolveAddress(wanted, system)
    const { type, flags, propagation } = wanted
    const request: MountRequest = { source: device, target: folder, type, flags, ...(data !== '' && { data }) }
    try {
      await system.files.mount(request)
      try {
        // When it creates a bind mount, the kernel ignores all flags but "recursive".
        const also = flags & ~(MountFlag.bind | MountFlag.recursive)
        if ((flags & MountFlag.bind) !== 0 && also !== 0)
          await system.files.mount({ source: 'none', target: folder, flags: MountFlag.bind | MountFlag.remount | also })
        if (propagation !== 0) await system.files.mount({ source: 'none', target: folder, flags: propagation })
      } catch (thrown) {
        await system.files.unmountAll(folder)
        throw thrown
      }
    } catch (thrown) {
      const shownFlags = flags === 0 ? '' : `, flags: 0x${flags.toString(16)}`
      const attempted = `mount ${device}:${folder}${shownFlags}${data === '' ? '' : `, data: ${data}`}`
      throw new Error(
        `failed to mount local volume: ${hideSecrets(attempted)}: ${reason(thrown)}${remedy(wanted, thrown)}`,
        { cause: thrown },
      )
    }
  } catch (thrown) {
    throw internal(`error while mounting volume '${folder}': ${messageOf(thrown)}`, thrown)
  }
}

/** Replaces names with addresses in the device and options. */
async function resolveAddress(
  { type, device, data }: VolumeMount,
  system: MountSystem,
): Promise<{ device: string; data: string }> {
  if (!isNetworkType(type)) return { device, data }
  const host = addressOption(data)
  if (host !== undefined) return { device, data: withAddress(data, await addressOf(host, system)) }
  const server = type === 'cifs' || type === 'smb3' ? serverOf(device) : undefined
  return { device: server === undefined ? device : withServer(device, await addressOf(server, system)), data }
}

async function addressOf(host: string, system: MountSystem): Promise<string> {
  if (isIP(host) !== 0) return host
  try {
    return await system.lookup(host)
  } catch (thrown) {
    const why = errnoOf(thrown) === 'ENOTFOUND' ? 'no such host' : messageOf(thrown)
    throw new Error(`error resolving passed in network volume address: lookup ${host}: ${why}`, { cause: thrown })
  }
}

/** The kernel's reason with the text of strerror(3). */
function reason(thrown: unknown): string {
  const code = errnoOf(thrown)
  for (const [name, text] of getSystemErrorMap().values()) if (name === code) return text
  return messageOf(thrown)
}

/** Adds a remedy for reasons that are not clear. */
function remedy({ type, data, flags }: VolumeMount, thrown: unknown): string {
  const code = errnoOf(thrown)
  if (code === 'ENODEV' && (flags & MountFlag.bind) === 0)
    return ` (the kernel of this host knows no file system "${type}": load its module)`
  if (code === 'EINVAL' && type.startsWith('nfs') && addressOption(data) === undefined)
    return ' (the option o=addr=HOST is needed)'
  return ''
}
