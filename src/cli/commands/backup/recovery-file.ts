import { existsSync, realpathSync } from 'node:fs'
import { conflict, errnoOf, invalid, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { formatRecoveryFile, parseRecoveryFile } from '#model/backups/recovery-file.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { readTextFile } from '#sys/read-text.js'
import { refuseIrregular } from '../../streams/archive-file.js'

export const recoveryFileFlags = {
  'recovery-file': flag.string('Use the backups of the swarm that this recovery file belongs to', {
    valueName: 'file',
  }),
} as const

/** Throws `invalid` with the path, and with nothing of the contents. */
export function readRecoveryFile(path: string): BackupPlace {
  try {
    return parseRecoveryFile(readTextFile(path), path)
  } catch (thrown) {
    if (errnoOf(thrown) === undefined) throw thrown
    throw invalid(`cannot read the recovery file ${path}: ${messageOf(thrown)}`, thrown)
  }
}

/** The place that `recoveryFileFlags` name, if any. */
export function readGivenPlace({
  'recovery-file': path,
}: {
  'recovery-file'?: string | undefined
}): BackupPlace | undefined {
  return path === undefined ? undefined : readRecoveryFile(path)
}

/** Writes a file that only its owner can read. It replaces only an empty file, or one with the same key. */
export async function writeRecoveryFile(path: string, place: BackupPlace): Promise<void> {
  refuseIrregular(path, 'cannot write the recovery file')
  const exists = existsSync(path)
  if (exists && !isReplaceable(path, place))
    throw conflict(`${path} exists, and is not the recovery file of these backups. Choose another file`)
  try {
    await writeFileAtomic(exists ? realpathSync(path) : path, formatRecoveryFile(place))
  } catch (thrown) {
    throw invalid(`cannot write the recovery file ${path}: ${messageOf(thrown)}`, thrown)
  }
}

/** After a loss, the setup of a new swarm must not overwrite the only key to the old swarm's backups. */
function isReplaceable(path: string, { clusterId, key }: BackupPlace): boolean {
  try {
    const text = readTextFile(path)
    if (text === '') return true
    const former = parseRecoveryFile(text)
    return former.clusterId === clusterId && former.key === key
  } catch {
    return false
  }
}
