import { usualPath, type ImageRecipe } from './busybox-image.js'
import { directoryOf, dropRights, entrypoint, entrypointPath, script, withUser } from './entrypoints.js'
import { filesWithLibraries } from '../engine/host-files.js'
import { postgresImage, postgresPrograms } from './postgres-image.js'

const home = '/var/lib/postgresql'
const versions = { 17: '17.12-1.pgdg13+1', 18: '18.7-1.pgdg13+5' }
type Major = keyof typeof versions

/**
 * An empty data directory gets a new database. Its password is needed for every connection from another address.
 * From version 18 on, it refuses to start beside the data or the mount of an earlier version.
 */
const startScript = `case $1 in -*) set -- postgres "$@" ;; postgres) ;; *) exec "$@" ;; esac
if [ -n "$POSTGRES_PASSWORD_FILE" ]; then
  POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
  export POSTGRES_PASSWORD POSTGRES_PASSWORD_FILE=
fi
${dropRights('postgres', '"$PGDATA" /var/run/postgresql')}
chmod 700 "$PGDATA" || true
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  if [ "$PGDATA" = "${home}/$PG_MAJOR/docker" ]; then
    old=$(ls ${home}/PG_VERSION ${home}/data/PG_VERSION ${home}/*/docker/PG_VERSION 2>/dev/null || true)
    old=$old$(grep -o ' ${home}/data ' /proc/self/mountinfo || true)
    [ -z "$old" ] || { echo "Error: this version keeps its data in $PGDATA, but there is $old" >&2; exit 1; }
  fi
  echo "\${POSTGRES_PASSWORD:?a new database needs a password}" >/tmp/password
  user=\${POSTGRES_USER:-postgres}
  database=\${POSTGRES_DB:-$user}
  initdb -U "$user" --pwfile /tmp/password -A trust -E UTF8 --locale=C --no-sync
  rm /tmp/password
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  printf "listen_addresses = '*'\\njit = off\\n" >>"$PGDATA/postgresql.conf"
  [ "$database" = postgres ] || echo "create database \\"$database\\"" | postgres --single postgres
fi
exec "$@"`

/**
 * This machine's PostgreSQL with the variables, user, volume and stop signal of Docker Hub's image. Like that image, it
 * has no health check.
 */
export function publicPostgres(name: string, major: Major = 17): ImageRecipe {
  const files = { ...postgresImage(name).files, ...filesWithLibraries([`${postgresPrograms()}/pg_dumpall`]) }
  return wrapPostgres(name, postgresPrograms(), files, major)
}

/** Makes an image like Docker Hub's from the files of a PostgreSQL whose programs are in the directory `programs`. */
export function wrapPostgres(
  name: string,
  programs: string,
  files: ImageRecipe['files'],
  major: Major = 17,
): ImageRecipe {
  const [data, volume] = major < 18 ? [`${home}/data`, `${home}/data`] : [`${home}/${major}/docker`, home]
  const wrappers = ['postgres', 'initdb', 'psql', 'pg_isready', 'pg_dump', 'pg_dumpall'].map(
    (program) =>
      [`/usr/bin/${program}`, { content: `#!/bin/sh\nexec ${programs}/${program} "$@"\n`, mode: 0o755 }] as const,
  )
  return {
    name,
    entrypoint,
    command: ['postgres'],
    stopSignal: 'SIGINT',
    path: `${usualPath}:/usr/lib/postgresql/${major}/bin`,
    env: ['LANG=en_US.utf8', `PG_MAJOR=${major}`, `PG_VERSION=${versions[major]}`, `PGDATA=${data}`],
    volumes: [volume],
    exposedPorts: ['5432/tcp'],
    files: {
      ...files,
      ...Object.fromEntries(wrappers),
      ...withUser('postgres', home),
      [entrypointPath]: script(startScript),
      [`${home}/`]: directoryOf(999, 0o1777),
      [`${volume}/`]: directoryOf(999, 0o1777),
      '/var/run/postgresql/': directoryOf(999, 0o3777),
    },
  }
}
