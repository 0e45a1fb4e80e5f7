import { strict as assert } from 'node:assert'
import { readdirSync } from 'node:fs'
import { threeMembers, type Program } from '../../../support/clusters/program.js'
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import { ownedBy, type ImageRecipe } from '../../../support/images/busybox-image.js'
import { example } from './example.js'
import { query } from './mariadb-client.js'

const members = threeMembers('mariadb-')
const clients = ['mariadb', 'mariadb-admin', 'mariadb-install-db', 'my_print_defaults', 'resolveip']
/** The script that copies a member's data needs more of these than busybox's versions offer. */
const copying = [
  'wsrep_sst_rsync',
  'wsrep_sst_common',
  'rsync',
  'bash',
  'env',
  'ss',
  'ps',
  'grep',
  'find',
  'xargs',
  'tr',
]
const programs = [
  '/usr/sbin/mariadbd',
  '/usr/lib/galera/libgalera_smm.so',
  ...[...clients, ...copying].map((name) => `/usr/bin/${name}`),
]

const settings = `[client-server]
socket = /tmp/mysqld.sock
[mariadbd]
datadir = /var/lib/mysql
skip-name-resolve
`

function makeImage(): ImageRecipe {
  const shared = readdirSync('/usr/share/mysql').filter((name) => /^english$|\.sql$/.test(name))
  return {
    name: 'mariadb:10.11',
    command: ['mariadbd'],
    files: {
      ...filesWithLibraries([...programs, ...shared.map((name) => `/usr/share/mysql/${name}`)]),
      ...ownedBy('mysql', '/var/lib/mysql'),
      '/etc/mysql/my.cnf': { content: settings },
    },
  }
}

export const galera: Program = {
  name: 'MariaDB Galera',
  stack: 'sql',
  needs: programs,
  makeImage,
  ...example('mariadb-galera'),
  services: ['mariadb'],
  quorums: [{ members, port: 3306 }],
  initialize: (application) =>
    query(application, 'mariadb', 'CREATE TABLE IF NOT EXISTS writes (number int PRIMARY KEY)'),
  write: (application, number) => query(application, 'mariadb', `INSERT INTO writes VALUES (${number})`),
  async read(application) {
    // A member that has lost a row of its own would not get it back, so a row counts only if all have it.
    const sql = 'SET STATEMENT wsrep_sync_wait = 1 FOR SELECT number FROM writes'
    const [first = [], ...others] = await Promise.all(members.map((member) => query(application, member, sql)))
    return first.filter((number) => others.every((rows) => rows.includes(number))).map(Number)
  },
  async assertWhole(application) {
    const sql = "SHOW STATUS WHERE Variable_name IN ('wsrep_local_state_comment', 'wsrep_cluster_size')"
    for (const member of members)
      assert.equal(
        String(await query(application, member, sql)),
        'wsrep_local_state_comment,Synced,wsrep_cluster_size,3',
      )
  },
  catchUpLimit: {
    name: 'gcache.size, 128 MB',
    async exceed(application) {
      const run = (sql: string): Promise<unknown> => query(application, 'mariadb', sql)
      await run('CREATE OR REPLACE TABLE ballast (id int PRIMARY KEY, version int, filler longblob)')
      await run("INSERT INTO ballast VALUES (1, 0, REPEAT('x', 1 << 20))")
      // Galera sends the whole row as it was and as it is, which makes 2 MB.
      for (let count = 0; count < 70; count++) await run('UPDATE ballast SET version = version + 1')
    },
    evidence: [/not found from cache, falling back to SST/, /SST received/],
  },
  shrinksQuorum: true,
  firstVolume: 'sql_mariadb-1',
}
