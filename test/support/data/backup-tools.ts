import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { fromCondaForge, skipWithout } from '../skip.js'

/** Has rclone, sshd and a current restic: `scripts/setup.sh --long` installs them where micromamba exists. */
export const backupToolsFolder = join(import.meta.dirname, '../../../.cache/backup-tools/bin')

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

/**
 * A script that runs a line of shell and then the real restic. Each start of restic would take half a second to derive
 * its key from the password, so a repository that the script creates in a directory gets a key that takes no time.
 */
export function resticScript(restic: string, line = ''): string {
  return `#!/bin/sh
${line}
case "$1 $RESTIC_REPOSITORY" in 'init /'*) ;; *) exec ${restic} "$@" ;; esac
${restic} "$@" || exit
${restic} cat masterkey --quiet --no-lock --no-cache | '${process.execPath}' '${join(import.meta.dirname, 'cheap-restic-key.mjs')}'
`
}

/** Creates a repository in a directory, with such a key. The usual password is that of `s3Credentials`. */
export async function createCheapRepository(
  path: string,
  { password = 'correct horse', restic = 'restic' } = {},
): Promise<void> {
  const env = { PATH: process.env['PATH'], RESTIC_REPOSITORY: path, RESTIC_PASSWORD: password }
  await promisify(execFile)('sh', ['-c', resticScript(restic), 'restic', 'init', '--no-cache'], { env })
}
