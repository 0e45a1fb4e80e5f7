import { StatusError } from '#base/errors.js'
import { decodeUtf8Lossily } from '#base/text-file.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { parseRecoveryFile, recoveryHeader } from '#model/backups/recovery-file.js'
import type { Exchange } from '../exchange.js'

/** The place of the recovery file that came with a request. Only admins may send one, because it can name any path or host. */
export function readSentPlace(exchange: Exchange): BackupPlace | undefined {
  const sent = exchange.headers[recoveryHeader]
  if (sent === undefined) return undefined
  if (exchange.scope) throw new StatusError('forbidden', 'only admins can use a recovery file')
  return parseRecoveryFile(decodeUtf8Lossily(Buffer.from(String(sent), 'base64')))
}
