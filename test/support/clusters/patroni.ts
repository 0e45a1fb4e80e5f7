import { strict as assert } from 'node:assert'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { debianWithPatroni } from '../images/debian-image.js'
import type { Application } from './application.js'
import { query } from './postgres-client.js'
import { threeMembers, type Program } from './program.js'

/** It would break a YAML file that took it for anything but text. */
const password = `*it's: "a" #secret`

export const insertRow = (application: Application, host: string, number: number): Promise<unknown> =>
  query(application, host, password, `INSERT INTO writes VALUES (${number})`)

const askPrimary = (application: Application, sql: string): Promise<string[]> => query(application, 'db', password, sql)

/** The example, unchanged but for the place of its backups. */
export const patroni = {
  name: 'Patroni',
  stack: 'pg',
  needs: ['/usr/bin/patroni', '/usr/bin/etcd', '/usr/bin/etcdctl', '/usr/lib/postgresql/15/bin/postgres'],
  makeImage: debianWithPatroni,
  writeFiles(directory) {
    cpSync(join(repositoryRoot, 'examples/postgres-ha'), directory, { recursive: true })
    const file = join(directory, 'compose.yml')
    writeFileSync(file, readFileSync(file, 'utf8').replace('/mnt/backups', join(directory, '..')))
  },
  secrets: { pg_password: `${password}\n`, pg_restic: 'RESTIC_PASSWORD=correct horse\n' },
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
  async findPrimary(application) {
    const replicas = await askPrimary(application, 'SELECT application_name FROM pg_stat_replication')
    return threeMembers('db-').find((member) => !replicas.includes(member)) ?? ''
  },
} satisfies Program
