/** Well-known Compose projects in outline. Their files are in test/data/compose-projects, each with its origin. */
import type { ImageRecipe } from '../../../support/images/busybox-image.js'

export interface Project {
  name: string
  /** The image that stands in for the program, or that the project's builds begin with. */
  app: Pick<ImageRecipe, 'name' | 'volumes' | 'healthcheck'> & { port?: number }
  /** Commands of the program's script that store each row. They can use the container's variables. */
  stores: string[]
  /** The site's port on the host, and its path there. */
  site: string
  /** The plain nginx in front. Without a network it runs on the host's. */
  proxy?: { name: 'proxy' | 'gate'; network?: string; backend: string }
  usesComposeOne?: boolean
  deployFlags?: string[]
}

/** The first two have all three databases, a build, a secret and a plain proxy. */
export const projects: readonly Project[] = [
  {
    name: 'nextcloud',
    app: { name: 'nextcloud:latest' },
    stores: ['in_mariadb $MYSQL_HOST $MYSQL_DATABASE', 'in_redis $REDIS_HOST', 'in_file /var/www/html'],
    site: '80/nextcloud',
    proxy: { name: 'proxy', network: 'nextcloud_cache', backend: 'nc' },
  },
  {
    name: 'backend',
    app: { name: 'golang:latest' },
    stores: ['in_postgres postgres://postgres:$(cat /run/secrets/password)@db/notes'],
    site: '8081',
  },
  {
    name: 'wordpress',
    app: { name: 'wordpress:latest', volumes: ['/var/www/html'] },
    stores: ['in_mariadb $WORDPRESS_DB_HOST $WORDPRESS_DB_NAME', 'in_file /var/www/html'],
    site: '80/wordpress',
    proxy: { name: 'proxy', network: 'wordpress_default', backend: 'wordpress-wordpress-1' },
  },
  {
    name: 'gitea',
    app: { name: 'gitea/gitea:latest', port: 3000 },
    stores: ['in_postgres postgres://$DB_USER:$DB_PASSWD@$DB_HOST/$DB_NAME', 'in_file /data'],
    site: '80/gitea',
    proxy: { name: 'proxy', network: 'edge', backend: 'gitea_gitea_1:3000' },
    usesComposeOne: true,
  },
  {
    name: 'immich',
    app: {
      name: 'immich-server:release',
      port: 2283,
      healthcheck: { Test: ['CMD-SHELL', 'wget -qO- localhost:2283'], Interval: 5e9 },
    },
    stores: ['in_postgres postgres://$DB_USERNAME:$DB_PASSWORD@database', 'in_redis redis', 'in_file /data'],
    site: '2283',
  },
  {
    name: 'paperless',
    app: { name: 'paperless:latest', port: 8000 },
    stores: [
      'in_postgres postgres://papers:$PAPERLESS_DBPASS@$PAPERLESS_DBHOST',
      'in_redis $PAPERLESS_REDIS',
      'in_file /usr/src/paperless/media',
      'in_file /usr/src/paperless/export',
    ],
    site: '8000',
    usesComposeOne: true,
  },
  {
    name: 'mastodon',
    app: { name: 'mastodon:4', port: 3000 },
    stores: [
      'in_postgres postgres://postgres:$DB_PASS@$DB_HOST',
      'in_redis $REDIS_HOST',
      'in_file /mastodon/public/system',
    ],
    site: '8090/mastodon',
    proxy: { name: 'gate', backend: '127.0.0.1:3000' },
    deployFlags: ['--yes'],
  },
  {
    name: 'miniflux',
    app: { name: 'miniflux/miniflux:latest', port: 8080 },
    stores: ['in_postgres $DATABASE_URL'],
    site: '8082',
  },
  {
    name: 'voting',
    app: { name: 'python:latest' },
    stores: ['in_postgres postgres://postgres:for-a-test@db', 'in_redis redis'],
    site: '5000',
    usesComposeOne: true,
  },
  {
    name: 'netbox',
    app: { name: 'netbox-base:latest' },
    stores: [
      'in_postgres postgres://$POSTGRES_USER:$POSTGRES_PASSWORD@postgres',
      'in_redis redis',
      'in_file /opt/netbox/media',
    ],
    site: '8083',
  },
]
