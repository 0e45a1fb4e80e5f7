/**
 * The images of Docker Hub that examples/shop and examples/wordpress name, made of Debian's packages. Like the public
 * ones, they start as root, take over their data directory, and then drop their rights. None has a health check.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { filesWithLibraries } from '../engine/host-files.js'
import { skipWithout } from '../skip.js'
import { usualPath, type ImageRecipe } from './busybox-image.js'
import { directoryOf, dropRights, entrypoint, entrypointPath, script, withUser, type Files } from './entrypoints.js'
import { postgresPrograms } from './postgres-image.js'
import { publicRedis } from './public-images.js'
import { publicPostgres, wrapPostgres } from './public-postgres.js'

/** scripts/fetch-application-images.sh describes its contents. */
const unpacked = join(repositoryRoot, '.cache/application-images')

/** The demo unpacks only the images of the shop, so the default is another. */
export function skipWithoutApplicationImages(context: Mocha.Context, needed = 'wordpress'): void {
  if (!existsSync(join(unpacked, needed)))
    skipWithout(context, '.cache/application-images', 'run scripts/setup.sh --long')
}

/** Each makes its image only when it is called, because an image takes up to 100 MB of memory. */
export const shopImages: readonly (() => ImageRecipe)[] = [
  pythonWithDjango,
  () => publicPostgres('postgres:17'),
  () => publicRedis('redis:8'),
]
export const applicationImages: readonly (() => ImageRecipe)[] = [...shopImages, wordpress, mariadb]

/** The shop's images wholly from Debian 13, so that the demo installs no database server on the machine. */
export const demoImages: readonly (() => ImageRecipe)[] = [
  pythonWithDjango,
  () => wrapPostgres('postgres:17', '/usr/lib/postgresql/17/bin', readUnpacked('postgres')),
  () => publicRedis('redis:8', readUnpacked('redis')),
]

export function readUnpacked(name: string): Files {
  const directory = join(unpacked, name)
  const files: Files = {}
  for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const stat = statSync(join(directory, path))
    if (stat.isFile()) files[`/${path}`] = { content: readFileSync(join(directory, path)), mode: stat.mode & 0o777 }
  }
  return files
}

/** The lab reaches no PyPI, so the image has the shop's requirements, and pip finds them satisfied. */
function pythonWithDjango(): ImageRecipe {
  const files = {
    ...readUnpacked('python'),
    '/usr/local/bin/python': script('exec /usr/bin/python3 "$@"'),
    '/usr/local/bin/python3': script('exec /usr/bin/python3 "$@"'),
    // pip does not start without this file.
    '/etc/ssl/certs/ca-certificates.crt': { content: rootCertificates.join('\n') },
  }
  const env = ['LANG=C.UTF-8', 'PYTHON_VERSION=3.13.18', 'PIP_NO_INDEX=1']
  return { name: 'python:3.13-slim', command: ['python3'], path: `/usr/local/bin:${usualPath}`, env, files }
}

export const upgradingPostgresName = 'postgres:18-upgrading'

/** Debian 13's PostgreSQL. At its first start it converts the data of this machine's version, which cannot read it afterwards. */
export function upgradingPostgres(): ImageRecipe {
  const recipe = publicPostgres(upgradingPostgresName)
  const oldPrograms = ['pg_ctl', 'pg_controldata', 'pg_resetwal'].map((name) => `${postgresPrograms()}/${name}`)
  const start = script(`${dropRights('postgres', '"$PGDATA" /var/run/postgresql')}
PATH=/usr/lib/postgresql/17/bin:$PATH
cd /tmp
if [ ! -e "$PGDATA/upgraded" ]; then
  initdb -U "$POSTGRES_USER" -A trust -E UTF8 --locale=C --no-sync new
  pg_upgrade -U "$POSTGRES_USER" --no-sync -b ${postgresPrograms()} -d "$PGDATA" -D new
  cp "$PGDATA"/*.conf new
  touch new/upgraded
  rm -r "$PGDATA"/*
  mv new/* "$PGDATA"
fi
exec "$@"`)
  const files = { ...recipe.files, ...filesWithLibraries(oldPrograms), ...readUnpacked('postgres') }
  return { ...recipe, files: { ...files, [entrypointPath]: start } }
}

const mariadbEntrypoint = `case $1 in -*) set -- mariadbd "$@" ;; mariadbd) ;; *) exec "$@" ;; esac
${dropRights('mysql', '/var/lib/mysql /run/mysqld')}
if [ ! -d /var/lib/mysql/mysql ]; then
  [ -z "$MARIADB_RANDOM_ROOT_PASSWORD" ] || MARIADB_ROOT_PASSWORD=$(head -c 18 /dev/urandom | base64)
  cat >/tmp/first.sql <<END
FLUSH PRIVILEGES;
ALTER USER root@localhost IDENTIFIED BY '\${MARIADB_ROOT_PASSWORD:?a new database needs a password}';
\${MARIADB_DATABASE:+CREATE DATABASE $MARIADB_DATABASE;}
END
  [ -z "$MARIADB_USER" ] ||
    echo "GRANT ALL ON $MARIADB_DATABASE.* TO $MARIADB_USER IDENTIFIED BY '$MARIADB_PASSWORD';" >>/tmp/first.sql
  mariadb-install-db --force --skip-test-db --auth-root-authentication-method=normal --extra-file=/tmp/first.sql
  rm /tmp/first.sql
fi
exec "$@"`

/** The small buffers and log make the first start cheap. */
const mariadbSettings = `[client-server]
socket = /run/mysqld/mysqld.sock
[mariadbd]
datadir = /var/lib/mysql
skip-name-resolve
skip-ssl
innodb-buffer-pool-size = 16M
innodb-log-file-size = 8M
`

export function mariadb(): ImageRecipe {
  return {
    name: 'mariadb:11',
    entrypoint,
    command: ['mariadbd'],
    env: ['LANG=C.UTF-8', 'MARIADB_VERSION=1:11.8.10+maria~ubu2404'],
    volumes: ['/var/lib/mysql'],
    exposedPorts: ['3306/tcp'],
    files: {
      ...readUnpacked('mariadb'),
      ...withUser('mysql', '/var/lib/mysql'),
      '/var/lib/mysql/': directoryOf(999),
      '/run/mysqld/': directoryOf(999, 0o1777),
      [entrypointPath]: script(mariadbEntrypoint),
      '/etc/mysql/my.cnf': { content: mariadbSettings },
    },
  }
}

/** The lab's image has only the server, so this one gets this machine's clients. They also run with the image's newer libraries. */
export function mariadbWithClients(): ImageRecipe {
  const clients = filesWithLibraries(['/usr/bin/mariadb', '/usr/bin/mariadb-admin', '/usr/bin/mariadb-dump'])
  const image = mariadb()
  return { ...image, files: { ...clients, ...image.files } }
}

/** An empty directory gets a copy of WordPress, and salts of its own. Apache drops the rights of its workers. */
const wordpressEntrypoint = `[ "$1" = apache2-foreground ] || exec "$@"
if [ ! -e index.php ]; then
  cp -a /usr/src/wordpress/. .
  chown -R www-data:www-data .
fi
if [ ! -s wp-config.php ]; then
  sed "s/RANDOM/$(head -c 32 /dev/urandom | sha256sum | cut -c-64)/" wp-config-template.php >wp-config.php
  chown www-data:www-data wp-config.php
fi
exec "$@"`

const wordpressSettings = `<?php
foreach (['HOST' => 'mysql', 'NAME' => 'wordpress', 'USER' => '', 'PASSWORD' => ''] as $name => $default)
  define("DB_$name", getenv("WORDPRESS_DB_$name") ?: $default);
foreach (['AUTH', 'SECURE_AUTH', 'LOGGED_IN', 'NONCE'] as $use)
  foreach (["{$use}_KEY", "{$use}_SALT"] as $name) define($name, getenv("WORDPRESS_$name") ?: "$name-RANDOM");
$table_prefix = getenv('WORDPRESS_TABLE_PREFIX') ?: 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
// The lab has no internet, and Debian's WordPress looks for its content elsewhere.
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
define('WP_CONTENT_DIR', __DIR__ . '/wp-content');
eval(getenv('WORDPRESS_CONFIG_EXTRA') ?: '');
require_once ABSPATH . 'wp-settings.php';
`

const apacheSettings = `${['mpm_prefork', 'authz_core', 'dir', 'mime']
  .map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`)
  .join('\n')}
LoadModule php_module /usr/lib/apache2/modules/libphp8.4.so
ServerName localhost
Listen 80
User www-data
Group www-data
DefaultRuntimeDir /tmp
PidFile /tmp/apache2.pid
ErrorLog /dev/stderr
TypesConfig /etc/mime.types
DocumentRoot /var/www/html
DirectoryIndex index.php
AddHandler application/x-httpd-php .php
`

const phpSettings = `${['ctype', 'fileinfo', 'mysqlnd', 'mysqli'].map((name) => `extension = ${name}`).join('\n')}
zend_extension = opcache
display_errors = off
log_errors = on
`

function wordpress(): ImageRecipe {
  const files = Object.entries(readUnpacked('wordpress')).map(
    ([path, file]) => [path.replace('/usr/share/wordpress/', '/usr/src/wordpress/'), file] as const,
  )
  return {
    name: 'wordpress:6',
    entrypoint,
    command: ['apache2-foreground'],
    stopSignal: 'SIGWINCH',
    // Only Debian's PHP needs the last one.
    env: [
      'PHP_INI_DIR=/usr/local/etc/php',
      'APACHE_CONFDIR=/etc/apache2',
      'PHP_INI_SCAN_DIR=/usr/local/etc/php/conf.d',
    ],
    workingDir: '/var/www/html',
    volumes: ['/var/www/html'],
    exposedPorts: ['80/tcp'],
    files: {
      ...Object.fromEntries(files),
      [entrypointPath]: script(wordpressEntrypoint),
      '/var/www/html/': directoryOf(33, 0o1777),
      '/usr/local/bin/apache2-foreground': script('rm -f /tmp/apache2.pid\nexec apache2 -DFOREGROUND "$@"'),
      '/etc/apache2/apache2.conf': { content: apacheSettings },
      '/usr/local/etc/php/conf.d/lab.ini': { content: phpSettings },
      '/usr/src/wordpress/wp-config-template.php': { content: wordpressSettings },
    },
  }
}
