import { createHash } from 'node:crypto'
import { readFile, realpath, stat } from 'node:fs/promises'
import type { HealthConfig } from '#model/engine-api/container.js'
import { execOk } from '#sys/exec.js'
import { entryName, tarOf, type TarFile } from '#base/tar/writer.js'
import { listLibraries } from '../engine/libraries.js'

export const usualPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

/** An image made of local files. */
export interface ImageRecipe {
  /** `web:1` */
  name: string
  entrypoint?: string[]
  command: string[]
  stopSignal?: string
  /** The value of `PATH`. */
  path?: string
  env?: string[]
  /** More files by absolute path, in a second layer. A path that ends with a slash is a directory. */
  files?: Record<string, { content: string | Buffer; mode?: number; uid?: number }>
  labels?: Record<string, string>
  user?: string
  workingDir?: string
  volumes?: string[]
  exposedPorts?: string[]
  healthcheck?: HealthConfig
}

/** The files of an image with a user besides root, who owns an empty directory. */
export function ownedBy(user: string, directory: string): NonNullable<ImageRecipe['files']> {
  const uid = 999
  return {
    '/etc/passwd': { content: `root:x:0:0::/root:/bin/sh\n${user}:x:${uid}:${uid}::${directory}:/bin/sh\n` },
    '/etc/group': { content: `root:x:0:\n${user}:x:${uid}:\n` },
    [`${directory}/`]: { content: '', mode: 0o755, uid },
  }
}

/**
 * A health check that passes once a server listens on port 80. It is frequent only until then, because each check starts
 * a process in the container.
 */
export const listensOnPort80: HealthConfig = {
  Test: ['CMD-SHELL', "grep -q ':0050 .* 0A ' /proc/net/tcp /proc/net/tcp6"],
  StartPeriod: 60e9,
  StartInterval: 100e6,
  Interval: 10e9,
  Timeout: 5e9,
}

/**
 * Creates a `docker save` archive with images that contain this machine's busybox and its libraries, so that tests and
 * the demo need no registry. The same recipe always gives the same bytes.
 */
export async function busyboxArchive(recipes: ImageRecipe[]): Promise<Buffer> {
  const archive: TarFile[] = []
  const manifest: { Config: string; RepoTags: string[]; Layers: string[] }[] = []
  const written = new Set<string>()
  const put = (name: string, content: Buffer): void => {
    if (written.has(name)) return
    written.add(name)
    archive.push({ name, mtimeSeconds, content })
  }
  for (const recipe of recipes) {
    const { config, layers } = await assembleImage(recipe)
    for (const layer of layers) put(`${sha256(layer)}/layer.tar`, layer)
    put(`${sha256(config)}.json`, config)
    manifest.push({
      Config: `${sha256(config)}.json`,
      RepoTags: [recipe.name],
      Layers: layers.map((layer) => `${sha256(layer)}/layer.tar`),
    })
  }
  put('manifest.json', Buffer.from(JSON.stringify(manifest)))
  return tarOf(...archive)
}

/** The JSON configuration of a recipe's image, and its layers as tar archives. */
export async function assembleImage(recipe: ImageRecipe): Promise<{ config: Buffer; layers: Buffer[] }> {
  const layers = [await busyboxLayer()]
  if (recipe.files) layers.push(filesLayer(recipe.files))
  const config = Buffer.from(
    JSON.stringify({
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      created: epoch.toISOString(),
      config: {
        Env: [`PATH=${recipe.path ?? usualPath}`, ...(recipe.env ?? [])],
        Entrypoint: recipe.entrypoint,
        Cmd: recipe.command,
        StopSignal: recipe.stopSignal,
        Labels: recipe.labels ?? {},
        User: recipe.user ?? '',
        WorkingDir: recipe.workingDir ?? '/',
        ...(recipe.volumes && { Volumes: Object.fromEntries(recipe.volumes.map((path) => [path, {}])) }),
        ...(recipe.exposedPorts && {
          ExposedPorts: Object.fromEntries(recipe.exposedPorts.map((port) => [port, {}])),
        }),
        ...(recipe.healthcheck && { Healthcheck: recipe.healthcheck }),
      },
      rootfs: { type: 'layers', diff_ids: layers.map((layer) => `sha256:${sha256(layer)}`) },
      history: layers.map((_, index) => ({
        created: epoch.toISOString(),
        created_by: index === 0 ? 'busybox' : 'files',
      })),
    }),
  )
  return { config, layers }
}

/**
 * A tar archive of a small root file system: busybox, its libraries, links for its commands, and the usual directories.
 */
export async function busyboxRootfs(): Promise<Buffer> {
  return busyboxLayer()
}

const epoch = new Date('2024-01-01T00:00:00Z')
const mtimeSeconds = epoch.getTime() / 1000
let cached: Promise<Buffer> | undefined

function busyboxLayer(): Promise<Buffer> {
  cached ??= buildBusyboxLayer()
  return cached
}

async function buildBusyboxLayer(): Promise<Buffer> {
  const program = (await execOk('sh', ['-c', 'command -v busybox'])).trim()
  const libraries = listLibraries(program)
  const applets = (await execOk(program, ['--list'])).trim().split('\n')

  const layer: TarFile[] = []
  const folders = [
    'bin',
    'dev',
    'etc',
    'home',
    'lib',
    'lib64',
    'proc',
    'root',
    'run',
    'sbin',
    'sys',
    'tmp',
    'usr',
    'usr/bin',
    'usr/lib',
    'usr/sbin',
    'var',
    'var/log',
    'var/run',
    'www',
  ]
  const extra = new Set<string>()
  for (const library of libraries) {
    const parts = library.split('/').slice(1, -1)
    parts.forEach((_, depth) => extra.add(parts.slice(0, depth + 1).join('/')))
  }
  for (const folder of [...new Set([...folders, ...extra])].sort()) {
    layer.push({ name: `${folder}/`, type: 'directory', mode: folder === 'tmp' ? 0o1777 : 0o755, mtimeSeconds })
  }
  layer.push({ name: 'bin/busybox', mode: 0o755, mtimeSeconds, content: await readFile(program) })
  for (const library of libraries) {
    const real = await realpath(library)
    const { mode } = await stat(real)
    layer.push({ name: library.slice(1), mode: mode & 0o777, mtimeSeconds, content: await readFile(real) })
  }
  for (const applet of applets) {
    if (applet !== 'busybox') layer.push({ name: `bin/${applet}`, type: 'symlink', linkName: 'busybox', mtimeSeconds })
  }
  const files: Record<string, string> = {
    'etc/passwd':
      'root:x:0:0:root:/root:/bin/sh\ndaemon:x:1:1:daemon:/usr/sbin:/bin/false\nwww-data:x:33:33:www-data:/www:/bin/false\nnobody:x:65534:65534:nobody:/home:/bin/false\n',
    'etc/group': 'root:x:0:\ndaemon:x:1:\nmail:x:8:\nwww-data:x:33:\nnogroup:x:65534:\n',
    'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
  }
  for (const [name, content] of Object.entries(files)) layer.push({ name, mode: 0o644, mtimeSeconds, content })
  return tarOf(...layer)
}

function filesLayer(files: NonNullable<ImageRecipe['files']>): Buffer {
  const layer: TarFile[] = []
  for (const [path, { content, mode = 0o644, uid = 0 }] of Object.entries(files)) {
    const type = path.endsWith('/') ? 'directory' : 'file'
    layer.push({ name: entryName(path.replace(/^\//, '')), type, mode, uid, gid: uid, mtimeSeconds, content })
  }
  return tarOf(...layer)
}

const hashes = new WeakMap<Buffer, string>()

/** Hashes each layer once, although its image and its archive name it several times. */
export function sha256(data: Buffer): string {
  const hash = hashes.get(data) ?? createHash('sha256').update(data).digest('hex')
  hashes.set(data, hash)
  return hash
}
