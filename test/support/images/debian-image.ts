import { existsSync, readdirSync } from 'node:fs'
import { filesWithLibraries } from '../engine/host-files.js'
import type { ImageRecipe } from './busybox-image.js'
import { postgresImage, postgresPrograms } from './postgres-image.js'

/** Succeeds only for the packages that the image has, and does what the installation of PostgreSQL does. */
const aptGet = `#!/bin/sh -e
[ "$1" = install ] || exit 0
for word; do
  case $word in
    install | -* | postgresql-15 | patroni | python3-etcd | etcd-server | etcd-client) ;;
    *) echo "E: Unable to locate package $word" >&2; exit 100 ;;
  esac
done
echo postgres:x:101:104::/var/lib/postgresql:/bin/sh >>/etc/passwd
echo postgres:x:104: >>/etc/group
mkdir -p /var/lib/postgresql /var/run/postgresql
chown postgres:postgres /var/lib/postgresql /var/run/postgresql
`

const pythonPackages = '/usr/lib/python3/dist-packages'
/** Patroni, and what its package depends on. */
const patroniModules =
  /^(patroni|cdiff|click|dateutil|dns|etcd|prettytable|psutil|psycopg2|six|urllib3|wcwidth|yaml)\b|^__pycache__$/
/** The large parts of Python's library that only developers use. */
const developersModules = /^(config-|distutils|ensurepip|idlelib|lib2to3|pydoc_data|sitecustomize|test|tkinter)/

const listEntries = (directory: string, isWanted: (name: string) => boolean): string[] =>
  readdirSync(directory).flatMap((name) => (isWanted(name) ? [`${directory}/${name}`] : []))

/**
 * Stands in for Docker Hub's Debian in the build of `examples/postgres-ha`. The lab reaches no mirror of Debian, so the
 * image already has this machine's PostgreSQL, Patroni and etcd.
 */
export function debianWithPatroni(): ImageRecipe {
  const name = 'debian:12-slim'
  const python = listEntries('/usr/lib', (entry) => /^python3\.\d+$/.test(entry)).find((path) =>
    existsSync(`${path}/os.py`),
  )
  const files = filesWithLibraries([
    ...['etcd', 'etcdctl', 'patroni', 'patronictl', 'python3'].map((program) => `/usr/bin/${program}`),
    ...['pg_basebackup', 'pg_controldata', 'pg_ctl', 'pg_rewind', 'pg_waldump'].map(
      (program) => `${postgresPrograms()}/${program}`,
    ),
    `${postgresPrograms().replace(/bin$/, 'lib')}/libpqwalreceiver.so`,
    '/usr/lib/locale/C.utf8',
    ...listEntries(python ?? '', (entry) => !developersModules.test(entry)),
    ...listEntries(pythonPackages, (entry) => patroniModules.test(entry)),
  ])
  // The image's files get another time, so Python would compile them at every start. This flag is from PEP 552.
  const uncheckedSource = 1
  for (const [path, { content }] of Object.entries(files))
    if (path.endsWith('.pyc')) (content as Buffer).writeUInt32LE(uncheckedSource, 4)
  return {
    name,
    command: ['sh'],
    files: { ...postgresImage(name).files, ...files, '/usr/bin/apt-get': { content: aptGet, mode: 0o755 } },
  }
}
