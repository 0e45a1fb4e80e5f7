import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { encodeCheapKey, seal } from '#agent/data/backups/keys/key-file.js'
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

/**
 * Writes an empty repository with such a key, as restic's design document describes it. `restic init` would spend a second
 * on scrypt. The usual password is that of `s3Credentials`.
 */
export async function createCheapRepository(path: string, { password = 'correct horse' } = {}): Promise<void> {
  const secret = randomBytes(64)
  const part = (from: number, to: number): string => secret.toString('base64', from, to)
  const key = encodeCheapKey({ mac: { k: part(32, 48), r: part(48, 64) }, encrypt: part(0, 32) }, password)
  // The polynomial must be irreducible. This is the document's example.
  const config = { version: 2, id: randomBytes(32).toString('hex'), chunker_polynomial: '25b468838dcb75' }
  const packFolders = Array.from({ length: 256 }, (_, first) => `data/${first.toString(16).padStart(2, '0')}`)
  for (const folder of ['index', 'keys', 'locks', 'snapshots', ...packFolders])
    mkdirSync(join(path, folder), { recursive: true, mode: 0o700 })
  await writeFile(join(path, 'keys', key.id), key.content, { mode: 0o400 })
  await writeFile(join(path, 'config'), seal(JSON.stringify(config), secret, randomBytes(16)), { mode: 0o400 })
}
