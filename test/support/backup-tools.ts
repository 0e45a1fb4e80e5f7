import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fromCondaForge, skipWithout } from './skip.js'

/** Has rclone, sshd and a current restic: `scripts/setup.sh --test` installs them where micromamba exists. */
const backupToolsFolder = join(import.meta.dirname, '../../.cache/backup-tools/bin')

/** The path of such a program. Skips the tests if it is missing. */
export function backupToolOrSkip(context: Mocha.Context, name: 'rclone' | 'restic' | 'sshd'): string {
  const path = join(backupToolsFolder, name)
  if (existsSync(path)) return path
  return skipWithout(context, name, fromCondaForge)
}

/** For a server that is started with `s3ServerArguments`. */
export const s3Credentials =
  'RESTIC_PASSWORD=correct horse\nAWS_ACCESS_KEY_ID=test-key-id\nAWS_SECRET_ACCESS_KEY=test-key-secret\n'

export function s3ServerArguments(folder: string, address: string): string[] {
  return [
    'serve',
    's3',
    folder,
    '--config',
    '/dev/null',
    '--addr',
    address,
    '--auth-key',
    'test-key-id,test-key-secret',
  ]
}
