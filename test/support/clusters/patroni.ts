import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { copyForAllUsers } from '../../lab/public-copy.js'
import { debianWithPatroni } from '../images/debian-image.js'
import type { Application } from './application.js'
import { query } from './postgres-client.js'
import { threeMembers, type Program } from './program.js'

/** It would break a YAML file that took it for anything but text. */
const password = `*it's: "a" #secret`

export const insertRow = (application: Application, host: string, number: number): Promise<unknown> =>
  query(application, host, password, `INSERT INTO writes VALUES (${number})`)

const askPrimary = (application: Application, sql: string): Promise<string[]> => query(application, 'db', password, sql)

/** Throws if the file lacks one of the texts, so that a change of the example cannot leave a limit as high as it is there. */
export function replaceInFile(path: string, replacements: Record<string, string>): void {
  let text = readFileSync(path, 'utf8')
  for (const [old, next] of Object.entries(replacements)) {
    assert.ok(text.includes(old), `${path} does not have "${old}"`)
    text = text.replaceAll(old, () => next)
  }
  writeFileSync(path, text)
}

/** Writes rows until the primary has removed the WAL segment that it was at, which no member that is away has passed. */
async function exceedKeptWal(application: Application): Promise<void> {
  const [first] = await askPrimary(application, 'SELECT pg_walfile_name(pg_current_wal_insert_lsn())')
  await askPrimary(application, 'CREATE TABLE IF NOT EXISTS ballast (text text)')
  await askPrimary(application, 'ALTER TABLE ballast ALTER text SET STORAGE EXTERNAL')
  for (let megabytes = 0; megabytes < 512; megabytes += 16) {
    await askPrimary(application, "INSERT INTO ballast SELECT repeat('x', 1 << 20) FROM generate_series(1, 16)")
    for (const sql of ['TRUNCATE ballast', 'CHECKPOINT']) await askPrimary(application, sql)
    if ((await askPrimary(application, `SELECT name FROM pg_ls_waldir() WHERE name = '${first}'`)).length === 0) return
  }
  assert.fail(`the primary still has the WAL segment ${first}`)
}

/** The example, unchanged but for the amount of WAL that it keeps. */
export const patroni = {
  name: 'Patroni',
  stack: 'pg',
  needs: ['/usr/bin/patroni', '/usr/bin/etcd', '/usr/bin/etcdctl', '/usr/lib/postgresql/15/bin/postgres'],
  makeImage: debianWithPatroni,
  writeFiles(directory) {
    copyForAllUsers(join(repositoryRoot, 'examples/postgres-ha'), directory)
    replaceInFile(join(directory, 'patroni.yml'), { 'size: 2GB': 'size: 32MB', 'size: 10GB': 'size: 64MB' })
  },
  secrets: { pg_password: `${password}\n` },
  services: ['db', 'etcd'],
  quorums: [
    { members: threeMembers('db-'), port: 5432 },
    { members: threeMembers('etcd-'), port: 2379 },
  ],
  initialize: (application) => askPrimary(application, 'CREATE TABLE IF NOT EXISTS writes (number integer)'),
  write: (application, number) => insertRow(application, 'db', number),
  read: async (application) => (await askPrimary(application, 'SELECT number FROM writes')).map(Number),
  async assertWhole(application) {
    const replicas = "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1"
    assert.deepEqual(await askPrimary(application, replicas), ['async', 'sync'])
  },
  findPrimary: async (application) =>
    (await askPrimary(application, "SELECT pg_read_file('/etc/hostname')")).join().trim(),
  catchUpLimit: {
    name: 'wal_keep_size and max_slot_wal_keep_size, lowered to 32 and 64 MB',
    exceed: exceedKeptWal,
    evidence: [/requested WAL segment \w+ has already been removed/, /rebuild: this member has a new copy/],
  },
} satisfies Program
