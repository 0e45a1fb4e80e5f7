import { invalid } from '#base/errors.js'
import {
  parsePassphrase,
  passphraseHeader,
  type SwarmBackupSummary,
  type SwarmRestoreResult,
} from '#model/data/swarm-backup.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import type { SwarmInitOptions } from './backend.js'
import { listenAddress } from './handlers.js'
import { availability } from './shape.js'

export interface SwarmRestoreOptions
  extends Pick<SwarmInitOptions, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr' | 'availability'> {
  file: AsyncIterable<Uint8Array>
  passphrase: string
  signal: AbortSignal
}

/**
 * Needs of the endpoints that back up and restore the swarm. A file is refused with `forbidden` for a wrong passphrase,
 * `unsupported` if it is of a newer release, and else `invalid`.
 */
export interface SwarmBackupsBackend {
  /** The encrypted file. Throws `unavailable` if this node is not a manager. */
  backUp(passphrase: string): AsyncIterable<Uint8Array>
  verify(file: AsyncIterable<Uint8Array>, passphrase: string): Promise<SwarmBackupSummary>
  /** Throws `unavailable` if this node is in a swarm. */
  restore(options: SwarmRestoreOptions): Promise<SwarmRestoreResult>
}

/** Not in Docker's API. */
export function swarmBackupRoutes({ swarmBackups }: Pick<ApiDeps, 'swarmBackups'>): Route[] {
  const backUp: Handler = async (exchange) => {
    try {
      for await (const chunk of swarmBackups.backUp(readPassphrase(exchange))) {
        if (exchange.open) exchange.startStream('application/octet-stream')
        await exchange.write(chunk)
      }
    } catch (thrown) {
      // The answer would end like a complete one.
      if (!exchange.open) exchange.abortResponse()
      throw thrown
    }
    exchange.end()
  }

  const verify: Handler = async (exchange) => {
    const passphrase = readPassphrase(exchange)
    exchange.json(200, await swarmBackups.verify(exchange.body, passphrase))
  }

  const restore: Handler = async (exchange) => {
    const { query } = exchange
    const result = await swarmBackups.restore({
      listenAddr: listenAddress(query.text('listenAddr')),
      advertiseAddr: query.text('advertiseAddr') ?? '',
      dataPathAddr: query.text('dataPathAddr') ?? '',
      availability: availability(query.text('availability') ?? 'active', 'availability'),
      passphrase: readPassphrase(exchange),
      file: exchange.body,
      signal: exchange.signal,
    })
    exchange.json(200, result)
  }

  // The backup is no GET, because proxies that allow only reading must not give the secrets away.
  return [
    { method: 'POST', path: '/skep/v1/swarm/backup', handle: backUp },
    { method: 'POST', path: '/skep/v1/swarm/backup/verify', handle: verify },
    { method: 'POST', path: '/skep/v1/swarm/restore', handle: restore },
  ]
}

function readPassphrase({ headers }: Exchange): string {
  const given = headers[passphraseHeader]
  if (typeof given !== 'string' || Buffer.from(given, 'base64').toString('base64') !== given)
    throw invalid('the header X-Skep-Passphrase has to hold the passphrase, in base64')
  return parsePassphrase(Buffer.from(given, 'base64').toString())
}
