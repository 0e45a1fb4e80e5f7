import { lstatSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { errnoOf } from '#base/errors.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ProcessIdentity } from '#engine/kernel/process.js'
import { bootId, readSysctl } from '#engine/kernel/sysctl.js'

/** The descriptor of the first socket in its holder. The others follow. */
export const firstSocket = 3

/** The name of the record's file in the exec root. */
export const holderRecordName = 'api-sockets.json'

/** The file in the exec root that tells the next daemon which process holds the API's sockets. */
export interface HolderRecord {
  holder: ProcessIdentity
  /** In the order of their descriptors, with the identity of the file at each path. */
  sockets: { path: string; file: string }[]
}

/** Undefined if there is none, if it is damaged, or if it is from before the last boot. */
export async function readHolderRecord(path: string): Promise<HolderRecord | undefined> {
  try {
    const { boot, ...record } = JSON.parse(await readFile(path, 'utf8')) as HolderRecord & { boot: string }
    return boot === readSysctl(bootId) ? record : undefined
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT' || thrown instanceof SyntaxError) return undefined
    throw thrown
  }
}

export function writeHolderRecord(path: string, record: HolderRecord): Promise<void> {
  return writeFileAtomic(path, `${JSON.stringify({ boot: readSysctl(bootId), ...record })}\n`)
}

/** Device and inode number of the file at a path. Undefined if there is none. */
export function fileIdentity(path: string): string | undefined {
  const found = lstatSync(path, { bigint: true, throwIfNoEntry: false })
  return found && `${found.dev}:${found.ino}`
}
