import type { ImageRecipe } from './busybox-image.js'
import { filesWithLibraries } from '../engine/host-files.js'
import { postgresImage, postgresPrograms } from './postgres-image.js'

const dataDirectory = '/var/lib/postgresql/data'

/** An empty data directory gets a new database. Its password is needed for every connection from another address. */
const entrypoint = `#!/bin/sh
set -e
case $1 in -*) set -- postgres "$@" ;; postgres) ;; *) exec "$@" ;; esac
if [ -n "$POSTGRES_PASSWORD_FILE" ]; then
  POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
  export POSTGRES_PASSWORD POSTGRES_PASSWORD_FILE=
fi
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /var/run/postgresql
  chown -R postgres:postgres "$PGDATA" /var/run/postgresql
  chmod 700 "$PGDATA"
  exec start-stop-daemon -S -c postgres:postgres -p /none -x "$0" -- "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  echo "\${POSTGRES_PASSWORD:?a new database needs a password}" >/tmp/password
  user=\${POSTGRES_USER:-postgres}
  database=\${POSTGRES_DB:-$user}
  initdb -U "$user" --pwfile /tmp/password -A trust -E UTF8 --locale=C --no-sync
  rm /tmp/password
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  printf "listen_addresses = '*'\\njit = off\\n" >>"$PGDATA/postgresql.conf"
  [ "$database" = postgres ] || echo "create database \\"$database\\"" | postgres --single postgres
fi
exec "$@"
`

/**
 * This machine's PostgreSQL with the variables, user, volume and stop signal of Docker Hub's image. Like that image, it
 * has no health check.
 */
export function publicPostgres(name: string): ImageRecipe {
  const files = { ...postgresImage(name).files, ...filesWithLibraries([`${postgresPrograms()}/pg_dumpall`]) }
  return wrapPostgres(name, postgresPrograms(), files)
}

/** Makes an image like Docker Hub's from the files of a PostgreSQL whose programs are in the directory `programs`. */
export function wrapPostgres(name: string, programs: string, files: ImageRecipe['files']): ImageRecipe {
  const wrappers = ['postgres', 'initdb', 'psql', 'pg_isready', 'pg_dump', 'pg_dumpall'].map(
    (program) =>
      [`/usr/bin/${program}`, { content: `#!/bin/sh\nexec ${programs}/${program} "$@"\n`, mode: 0o755 }] as const,
  )
  return {
    name,
    entrypoint: ['/entrypoint.sh'],
    command: ['postgres'],
    stopSignal: 'SIGINT',
    env: [`PGDATA=${dataDirectory}`],
    volumes: [dataDirectory],
    exposedPorts: ['5432/tcp'],
    files: {
      ...files,
      ...Object.fromEntries(wrappers),
      '/entrypoint.sh': { content: entrypoint, mode: 0o755 },
      '/etc/passwd': { content: 'root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n' },
      '/etc/group': { content: 'root:x:0:\npostgres:x:999:\n' },
    },
  }
}

/** The same programs, with the directories that Docker Hub's image has from version 18 on. */
export function publicPostgres18(name: string): ImageRecipe {
  return { ...publicPostgres(name), env: ['PGDATA=/var/lib/postgresql/18/docker'], volumes: ['/var/lib/postgresql'] }
}
