/** The projects' images, made of this machine's packages. */
import { filesWithLibraries } from '../../../support/engine/host-files.js'
import type { ImageRecipe } from '../../../support/images/busybox-image.js'
import { postgresPrograms } from '../../../support/images/postgres-image.js'
import { publicNginx, publicRedis } from '../../../support/images/public-images.js'
import { publicPostgres } from '../../../support/images/public-postgres.js'
import type { Project } from './projects.js'

const script = (text: string): { content: string; mode: number } => ({ content: `#!/bin/sh\n${text}\n`, mode: 0o755 })

/** `?N` puts the row N into every store, and answers only once all have it on disk. Without it, each lists its rows. */
const rowsScript = `row=$QUERY_STRING
table='create table if not exists items (n int)'
if [ -n "$row" ]; then sql="$table; insert into items values ($row)"; else sql='select n from items'; fi
in_postgres() { PGCONNECT_TIMEOUT=10 psql -qAt -c "$sql" "$1"; }
in_mariadb() { mariadb --no-defaults --connect-timeout=10 -BN -h "$1" -e "$sql" "$2"; }
in_redis() { if [ -n "$row" ]; then redis-cli -e -h "$1" rpush rows "$row"; else redis-cli -h "$1" lrange rows 0 -1; fi; }
in_file() { if [ -n "$row" ]; then echo "$row" >>"$1/rows" && sync "$1/rows"; else cat "$1/rows"; fi; }
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo "$STORES" | tr '|' '\\n' | while read -r store; do
  rows=$(eval "$store" 2>&1 </dev/null) || { echo "$rows"; exit 1; }
  [ -n "$row" ] || echo $rows
done && [ -n "$row" ] && echo stored`

const appScript = `trap exit TERM
if [ "$1" = serve ]; then httpd -f -p "$PORT" -h /www & else sleep 1d & fi
wait`

/** A site that keeps rows in the project's stores. It has only the clients that these need. */
function appImage({ app: { port = 80, ...app }, stores }: Project): ImageRecipe {
  const clients = {
    in_postgres: `${postgresPrograms()}/psql`,
    in_mariadb: '/usr/bin/mariadb',
    in_redis: '/usr/bin/redis-cli',
  }
  const needed = Object.entries(clients).flatMap(([kind, path]) => (stores.join().includes(kind) ? path : []))
  return {
    ...app,
    command: ['app', 'serve'],
    env: [`PORT=${port}`, `STORES=${stores.join('|')}`],
    exposedPorts: [`${port}/tcp`],
    files: {
      ...filesWithLibraries(needed),
      '/usr/bin/psql': script(`exec ${clients.in_postgres} "$@"`),
      '/usr/bin/app': script(appScript),
      '/www/index.html': { content: 'up' },
      '/www/cgi-bin/rows': script(rowsScript),
    },
  }
}

/** Like Docker Hub's image, it takes flags as its command, and serves an empty volume without a word. */
function mariadb(name: string): ImageRecipe {
  const entrypoint = `mkdir -p "/var/lib/mysql/$MYSQL_DATABASE" && chown -R nobody /var/lib/mysql
exec mariadbd --no-defaults --user=nobody --datadir=/var/lib/mysql --socket=/tmp/socket --skip-grant-tables \\
  --skip-name-resolve --innodb-buffer-pool-size=8M --innodb-log-file-size=4M "$@"`
  return {
    name,
    entrypoint: ['/entrypoint.sh'],
    command: [],
    volumes: ['/var/lib/mysql'],
    files: { ...filesWithLibraries(['/usr/sbin/mariadbd']), '/entrypoint.sh': script(entrypoint) },
  }
}

/** Unlike Docker Hub's image, it syncs each write, so that a power cut is no excuse for a lost row. */
function redis(name: string): ImageRecipe {
  const flags = '--appendonly yes --appendfsync always'
  return { ...publicRedis(name), entrypoint: ['sh', '-c', `exec "$@" ${flags}`, 'sh'], command: ['redis-server'] }
}

/** The official image has its data directory already, so a volume there belongs to the user postgres from the start. */
export const postgresDockerfile = `FROM postgres:bare
RUN mkdir -p $PGDATA /var/run/postgresql && chown postgres $PGDATA /var/run/postgresql
VOLUME /var/lib/postgresql/data
`

export async function listImages(projects: readonly Project[]): Promise<ImageRecipe[]> {
  const { volumes: _, ...postgres } = publicPostgres('postgres:bare')
  return [
    postgres,
    mariadb('mariadb:10'),
    redis('redis:7'),
    await publicNginx('nginx:latest'),
    ...projects.map(appImage),
  ]
}
