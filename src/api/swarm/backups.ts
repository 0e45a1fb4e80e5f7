import { invalid } from '#base/errors.js'
import { decodeUtf8Lossily } from '#base/text-file.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { RecoveryPlan, RecoveryReport, RecoveryStart } from '#model/backups/swarm-recovery.js'
import {
  parsePassphrase,
  passphraseHeader,
  type SwarmBackupSummary,
  type SwarmRestoreResult,
} from '#model/data/swarm-backup.js'
import type { ApiDeps } from '../backends.js'
import { readSentPlace } from '../backups/sent-place.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import type { SwarmInitOptions } from './backend.js'
import { listenAddress } from './handlers.js'
import { availability } from './shape.js'

interface HostOptions extends Pick<SwarmInitOptions, 'listenAddr' | 'advertiseAddr' | 'dataPathAddr' | 'availability'> {
  signal: AbortSignal
}

export interface SwarmRestoreOptions extends HostOptions {
  file: AsyncIterable<Uint8Array>
  passphrase: string
}

export interface RecoverySelection {
  place: BackupPlace
  /** See `RecoveryRequest.at`. */
  at: string
  signal: AbortSignal
}

export interface SwarmRecoverOptions extends HostOptions, RecoverySelection {
  isForced: boolean
}

export interface RecoveryBackend {
  /** Throws `conflict` while a manager of the original swarm answers, unless it is forced. */
  recover(options: SwarmRecoverOptions): Promise<RecoveryStart>
  planRecovery(selection: RecoverySelection): Promise<RecoveryPlan>
  reportRecovery(): RecoveryReport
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
    const options = { ...readHostOptions(exchange), passphrase: readPassphrase(exchange), file: exchange.body }
    exchange.json(200, await swarmBackups.restore(options))
  }

  const recover: Handler = async (exchange) => {
    const options = { ...readSelection(exchange), ...readHostOptions(exchange), isForced: exchange.query.flag('force') }
    exchange.json(200, await swarmBackups.recover(options))
  }

  const plan: Handler = async (exchange) => exchange.json(200, await swarmBackups.planRecovery(readSelection(exchange)))

  // The backup is no GET, because proxies that allow only reading must not give the secrets away.
  return [
    { method: 'POST', path: '/skep/v1/swarm/backup', handle: backUp },
    { method: 'POST', path: '/skep/v1/swarm/backup/verify', handle: verify },
    { method: 'POST', path: '/skep/v1/swarm/restore', handle: restore },
    { method: 'POST', path: '/skep/v1/swarm/recover', handle: recover },
    { method: 'GET', path: '/skep/v1/swarm/recovery-plan', handle: plan },
    {
      method: 'GET',
      path: '/skep/v1/swarm/recovery',
      handle: (exchange) => exchange.json(200, swarmBackups.reportRecovery()),
    },
  ]
}

function readSelection(exchange: Exchange): RecoverySelection {
  const place = readSentPlace(exchange)
  if (!place) throw invalid('the header X-Skep-Recovery has to contain the recovery file, in base64')
  return { place, at: exchange.query.text('at') ?? '', signal: exchange.signal }
}

function readHostOptions({ query, signal }: Exchange): HostOptions {
  return {
    listenAddr: listenAddress(query.text('listenAddr')),
    advertiseAddr: query.text('advertiseAddr') ?? '',
    dataPathAddr: query.text('dataPathAddr') ?? '',
    availability: availability(query.text('availability') ?? 'active', 'availability'),
    signal,
  }
}

function readPassphrase({ headers }: Exchange): string {
  const given = headers[passphraseHeader]
  if (typeof given !== 'string' || Buffer.from(given, 'base64').toString('base64') !== given)
    throw invalid('the header X-Skep-Passphrase has to contain the passphrase, in base64')
  return parsePassphrase(decodeUtf8Lossily(Buffer.from(given, 'base64')))
}
