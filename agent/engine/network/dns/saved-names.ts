import { join } from 'node:path'
import { readBootRecord } from '../../kernel/boot-record.js'
import type { ProcessIdentity } from '../../kernel/process.js'
import type { Endpoint, StoredNetwork } from '../endpoint.js'
import type { ListenerSockets } from './dns-listener.js'
import type { OverlayNames } from './overlay-names.js'
import type { ResolverSettings } from '../types.js'

/**
 * The two files from which names are answered without the daemon that wrote them. After an upgrade a newer release
 * reads them, so fields may only be added.
 */

/** This host's part of the names. */
export interface LocalNames {
  /** The containers that use the name server. */
  clients: { containerId: string; path: string; endpoints: readonly Endpoint[]; settings: ResolverSettings }[]
  /** Their networks, each with its endpoints on this host if the names come from those. */
  networks: { network: StoredNetwork; endpoints: readonly Endpoint[] }[]
}

export interface SavedNames extends LocalNames {
  /** The process that has the sockets of the clients: see `socketsOf`. */
  holder: ProcessIdentity
  /** The namespace file of the host's network, unless it is the holder's own. */
  hostNetns?: string
}

export const namesPath = (folder: string): string => join(folder, 'names.json')
export const overlayNamesPath = (folder: string): string => join(folder, 'name-tables.json')

const firstDescriptor = 3

/** The holder's descriptors for the client at this position. */
export function socketsOf(index: number): ListenerSockets {
  return { udp: firstDescriptor + 2 * index, tcp: firstDescriptor + 2 * index + 1 }
}

export function readSavedNames(folder: string): SavedNames | undefined {
  return readBootRecord<SavedNames>(namesPath(folder))
}

/** Empty if none were saved. */
export function readSavedOverlayNames(folder: string, names: OverlayNames): OverlayNames {
  return names.fromRecord(readBootRecord(overlayNamesPath(folder)))
}
