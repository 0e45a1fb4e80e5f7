import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { withPort } from '../../lab/lab-host.js'
import type { ImageRecipe } from './busybox-image.js'
import { directoryOf, dropRights, entrypoint, entrypointPath, script, withUser } from './entrypoints.js'
import { eventually } from '../eventually.js'
import { filesWithLibraries } from '../engine/host-files.js'
import { tunnelImage } from '../http/lab-cdn.js'
import { LabClient } from '../http/lab-client.js'
import { nginxImage } from './nginx-image.js'
import { publicPostgres } from './public-postgres.js'
import { registryProgram } from '../registries/registry-process.js'
import { uploadImage } from '../registries/upload-image.js'

/** The images of Docker Hub that the manual names, made of the same programs from this machine's packages. */
const publicImages: Record<string, (name: string) => ImageRecipe | Promise<ImageRecipe>> = {
  busybox: publicBusybox,
  'busybox:1.36': publicBusybox,
  'cloudflare/cloudflared': tunnelImage,
  'nginx:alpine': publicNginx,
  'nginx:stable-alpine': publicNginx,
  'postgres:17': publicPostgres,
  'postgres:18': (name) => publicPostgres(name, 18),
  'redis:7-alpine': publicRedis,
  'redis:8-alpine': publicRedis,
}

function publicBusybox(name: string): ImageRecipe {
  return { name, command: ['sh'] }
}

const redisStartScript = `case $1 in -* | *.conf) set -- redis-server "$@" ;; esac
[ "$1" = redis-server ] || exec "$@"
${dropRights('redis', '.')}
umask 077
exec "$@"`

/** From version 8 on, the image declares no volume. Its server is built without the protected mode. */
export function publicRedis(
  name: string,
  files = filesWithLibraries(['/usr/bin/redis-server', '/usr/bin/redis-cli']),
): ImageRecipe {
  const isOld = /:[0-7]\b/.test(name)
  return {
    name,
    entrypoint,
    command: ['redis-server'],
    env: [`REDIS_VERSION=${isOld ? '7.4.12' : '8.12.2'}`],
    workingDir: '/data',
    ...(isOld && { volumes: ['/data'] }),
    exposedPorts: ['6379/tcp'],
    files: {
      ...files,
      ...withUser('redis', '/home/redis'),
      [entrypointPath]: script(redisStartScript),
      '/usr/local/bin/redis-server': script('exec /usr/bin/redis-server "$@" --protected-mode no'),
      '/data/': directoryOf(999),
    },
  }
}

export async function publicNginx(name: string): Promise<ImageRecipe> {
  const { healthcheck: _none, ...nginx } = await nginxImage(name, '1')
  const configuration = String(nginx.files?.['/etc/nginx/nginx.conf']?.content)
    .replace(/^/, 'user nginx;\n')
    .replace('access_log off;', 'access_log /dev/stdout;')
    .replace(/server \{.*\n {2}\}/s, 'include /etc/nginx/conf.d/*.conf;')
  return {
    ...nginx,
    entrypoint: ['/docker-entrypoint.sh'],
    command: ['nginx', '-g', 'daemon off;'],
    stopSignal: 'SIGQUIT',
    env: [`NGINX_VERSION=${name.includes('stable') ? '1.30.9' : '1.31.11'}`],
    files: {
      ...nginx.files,
      ...withUser('nginx', '/var/cache/nginx', 101),
      '/docker-entrypoint.sh': script('exec "$@"'),
      '/var/cache/nginx/': directoryOf(0),
      '/var/log/nginx/': directoryOf(0),
      '/etc/nginx/nginx.conf': { content: configuration },
      '/etc/nginx/conf.d/default.conf': { content: 'server { listen 80; root /usr/share/nginx/html; }\n' },
      '/usr/share/nginx/html/index.html': { content: readFileSync('/usr/share/nginx/html/index.html') },
    },
  }
}

export const mirrorPort = 5000
export const mirrorOf = (lab: Lab): string => withPort(lab.outside.publicAddress, mirrorPort)

/** The flags with which skepd or dockerd pulls from the lab's mirror, or from a proxy in front of it. */
export function mirrorFlags(lab: Lab, address = mirrorOf(lab)): string[] {
  return ['--registry-mirror', `http://${address}`, '--insecure-registry', address]
}

/** Starts an empty mirror of Docker Hub on the lab's outside machine, and returns its address. It ends with the lab. */
export async function startMirror(lab: Lab): Promise<string> {
  const mirror = mirrorOf(lab)
  const settings = join(lab.outside.folder, 'registry.yml')
  const storage = { filesystem: { rootdirectory: join(lab.outside.folder, 'registry') } }
  writeFileSync(settings, JSON.stringify({ version: '0.1', storage, http: { addr: mirror } }))
  lab.outside.spawn(registryProgram ?? 'docker-registry', ['serve', settings], { stdio: 'ignore' }).unref()
  await eventually('the mirror answers', () => lab.outside.http(`http://${mirror}/v2/`))
  return mirror
}

/** Starts the lab's daemons with a mirror that has the images that `text` names. */
export async function startWithPublicImages(lab: Lab, text: string): Promise<void> {
  const [address] = await Promise.all([
    startMirror(lab),
    ...lab.hosts.map((host) => host.startDaemon(mirrorFlags(lab))),
  ])
  using mirror = new LabClient(lab.outside, `http://${address}`, { address: lab.outside.publicAddress })
  // The label gives each tag its own digest.
  for (const [name, recipe] of Object.entries(publicImages))
    if (text.includes(name)) await uploadImage(mirror, { ...(await recipe(name)), labels: { name } })
}
