/* Shell lines and an image for a container that has a SQLite file at `/app/app.db`. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { filesWithLibraries } from '../engine/host-files.js'
import { busyboxArchive } from '../images/busybox-image.js'

/** As a program that never closes its database, it leaves its rows in the write-ahead log. */
export const sqlite = (sql: string): string =>
  `/usr/bin/sqlite3 -cmd '.output /dev/null' -cmd '.dbconfig no_ckpt_on_close on' -cmd .output /app/app.db "${sql}"`
export const insert = (row: string): string => sqlite(`insert into rows values ('${row}')`)
export const select = sqlite("select group_concat(name, ' ') from rows")

export function createDatabase(path: string, row: string, mode = 'wal'): void {
  const sql = `pragma journal_mode=${mode}; create table rows(name); insert into rows values ('${row}')`
  execFileSync('/usr/bin/sqlite3', [path, sql])
}

/** Gives the hosts the image `sqlite`. */
export async function loadSqliteImage(folder: string, hosts: readonly LabHost[]): Promise<void> {
  const image = { name: 'sqlite', command: ['sh'], files: filesWithLibraries(['/usr/bin/sqlite3']) }
  writeFileSync(join(folder, 'images.tar'), await busyboxArchive([image]))
  for (const host of hosts) await host.docker('load', '-q', '-i', join(folder, 'images.tar'))
}
