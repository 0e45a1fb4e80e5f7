import { filesWithLibraries } from '../engine/host-files.js'
import { readUnpacked } from './application-images.js'
import type { ImageRecipe } from './busybox-image.js'
import { postgresPrograms } from './postgres-image.js'
import { publicPostgres } from './public-postgres.js'

/** The releases of Debian whose Miniflux scripts/fetch-miniflux.sh unpacks, the older first. They are the images' tags. */
export const minifluxTags = ['trixie', 'sid'] as const

/** Like its maker's image, it has no volume, no health check and no entrypoint, and does not run as root. */
const miniflux = (tag: string): ImageRecipe => ({
  name: `miniflux/miniflux:${tag}`,
  command: ['/usr/bin/miniflux'],
  env: ['LISTEN_ADDR=0.0.0.0:8080'],
  exposedPorts: ['8080/tcp'],
  user: '65534',
  files: readUnpacked(`miniflux-${tag}`),
})

/** The older Miniflux needs the extension hstore. */
function postgres(): ImageRecipe {
  const recipe = publicPostgres('postgres:17')
  const hstore = filesWithLibraries([postgresPrograms().replace(/bin$/, 'lib/hstore.so')])
  return { ...recipe, files: { ...recipe.files, ...hstore } }
}

export const minifluxImages: readonly (() => ImageRecipe)[] = [
  ...minifluxTags.map((tag) => () => miniflux(tag)),
  postgres,
]
