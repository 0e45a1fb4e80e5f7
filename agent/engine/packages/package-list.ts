import { invalid, messageOf } from '#base/errors.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import { findGoModules } from './go-modules.js'
import { readJar } from './jar-packages.js'
import { readApk, readDpkg, readNpm, readPython } from './package-records.js'
import { readRpm, readRpmManifest } from './rpm/packages.js'

/** A package that an image has. */
export interface FoundPackage {
  /** The type in package URLs (github.com/package-url/purl-spec). */
  type: 'deb' | 'apk' | 'rpm' | 'npm' | 'pypi' | 'golang' | 'maven'
  /** Java packages have `group:artifact`. */
  name: string
  /** With epoch and release, if the type has them. */
  version: string
  license?: string
  /** Set for rpm packages only, because one can be installed for several CPU architectures at once. */
  architecture?: string
  /** The source package that it was built from, if its name or version differs. */
  source?: { name: string; version: string }
}

/** The Linux distribution of an image, by `ID` and `VERSION_ID` in its os-release(5), in lower case. */
export interface Distribution {
  id: string
  version: string
  /** The service pack, if only `VERSION` has it: `lts-sp1` of openEuler 24.03. */
  pack?: string
}

export interface PackageList {
  distribution?: Distribution
  /** Each package once, sorted. */
  packages: FoundPackage[]
}

/** The files of an image. */
export interface ScannedFiles {
  entries(): AsyncIterable<BuiltFile>
  read(path: string): AsyncIterable<Uint8Array>
}

const databaseBytesMax = 64 * 1024 * 1024
/** Databases of rpm are larger than others: they also list the files, dependencies and changes of each package. */
const rpmBytesMax = 256 * 1024 * 1024
const manifestBytesMax = 1024 * 1024
const jarBytesMax = 256 * 1024 * 1024
const packagesMax = 100_000

interface Reader {
  /** Whether a file lists packages. */
  path: RegExp
  bytesMax: number
  /** Whether it lists the distribution's packages. An unreadable one is an error, or the image would look safe. */
  needed?: boolean
  read(content: Buffer, file: { path: string; log: Buffer | undefined }): FoundPackage[] | Promise<FoundPackage[]>
}

const textReader = (read: (text: string) => FoundPackage[]): Reader['read'] => {
  return (content) => read(content.toString())
}

const readers: readonly Reader[] = [
  {
    path: /^var\/lib\/dpkg\/(status|status\.d\/[^/]+)$/,
    bytesMax: databaseBytesMax,
    needed: true,
    read: textReader(readDpkg),
  },
  { path: /^(usr\/)?lib\/apk\/db\/installed$/, bytesMax: databaseBytesMax, needed: true, read: textReader(readApk) },
  {
    path: /^(var\/lib|usr\/lib\/sysimage|usr\/share)\/rpm\/(rpmdb\.sqlite|Packages(\.db)?)$/,
    bytesMax: rpmBytesMax,
    needed: true,
    read: (content, { log }) => readRpm(content, log),
  },
  {
    path: /^var\/lib\/rpmmanifest\/container-manifest-2$/,
    bytesMax: databaseBytesMax,
    needed: true,
    read: textReader(readRpmManifest),
  },
  {
    path: /(^|\/)node_modules\/(@[^/]+\/)?[^/@.][^/]*\/package\.json$/,
    bytesMax: manifestBytesMax,
    read: textReader(readNpm),
  },
  {
    // Applications, and programs that were installed without npm, such as Yarn in the images of Node.js.
    path: /^(?!(.*\/)?node_modules\/)(.*\/)?package\.json$/,
    bytesMax: manifestBytesMax,
    read: textReader((text) => readNpm(text, true)),
  },
  {
    path: /\.(dist-info\/METADATA|egg-info\/PKG-INFO|egg-info|egg\/EGG-INFO\/PKG-INFO)$/,
    bytesMax: manifestBytesMax,
    read: textReader(readPython),
  },
  { path: /\.[jwe]ar$/i, bytesMax: jarBytesMax, read: (content, { path }) => readJar(content, path) },
]

/** SQLite keeps changes in a file with this suffix until it merges them into the database. */
const logSuffix = '-wal'

/** `/etc/os-release` is often a link to the first one. */
const releaseFiles = ['usr/lib/os-release', 'etc/os-release']

/**
 * Lists the packages of Debian, Alpine, rpm, npm, PyPI and Maven, and the modules in Go programs. Throws `invalid` if a
 * distribution's list of packages is damaged or too large.
 */
export async function findPackages(files: ScannedFiles): Promise<PackageList> {
  const found = new Map<string, FoundPackage>()
  const add = (all: readonly FoundPackage[]): void => {
    for (const one of all)
      if (one.name !== '' && found.size < packagesMax)
        found.set(`${one.type} ${one.name} ${one.version} ${one.architecture ?? ''}`, one)
  }
  const lists: [BuiltFile, Reader][] = []
  const logs = new Set<string>()
  const programs: BuiltFile[] = []
  const releases: string[] = []
  const sizes = new Map<string, number>()
  for await (const file of files.entries()) {
    // Installers such as pnpm and uv link the files of packages to those in their caches.
    if (file.kind !== 'file' && file.kind !== 'hardlink') continue
    const reader = readers.find(({ path }) => path.test(file.path))
    if (file.kind === 'file') sizes.set(file.path, file.size)
    const size = file.kind === 'file' ? file.size : (sizes.get(file.target) ?? 0)
    if (reader && size <= reader.bytesMax) lists.push([file, reader])
    else if (reader?.needed) throw unreadable(file, `it has over ${reader.bytesMax} bytes`)
    else if (file.path.endsWith(logSuffix) && file.size > 0 && file.size <= rpmBytesMax) logs.add(file.path)
    else if (file.kind === 'file' && (file.mode & 0o111) !== 0) programs.push(file)
    if (releaseFiles.includes(file.path) && size <= manifestBytesMax) releases.push(file.path)
  }
  for (const [file, reader] of lists) {
    const logPath = `${file.path}${logSuffix}`
    const content = await contentOf(files, file.path)
    const log = logs.has(logPath) ? await contentOf(files, logPath) : undefined
    try {
      add(await reader.read(content, { path: file.path, log }))
    } catch (thrown) {
      throw unreadable(file, messageOf(thrown), thrown)
    }
  }
  for (const { path } of programs)
    add((await findGoModules(files.read(path))).map((module) => ({ type: 'golang', ...module })))
  const [release] = releases
  const distribution =
    release === undefined ? undefined : readDistribution((await contentOf(files, release)).toString())
  return {
    ...(distribution && { distribution }),
    packages: [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one),
  }
}

function unreadable({ path }: BuiltFile, why: string, cause?: unknown): Error {
  return invalid(`the image's list of packages ${path} cannot be read: ${why}`, cause)
}

async function contentOf(files: ScannedFiles, path: string): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  for await (const chunk of files.read(path)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

function readDistribution(text: string): Distribution | undefined {
  const value = (name: string): string =>
    new RegExp(`^${name}=(["']?)(.*)\\1\\s*$`, 'm').exec(text)?.[2]?.toLowerCase() ?? ''
  const id = value('ID')
  const pack = /\((lts[^)]*)\)/.exec(value('VERSION'))?.[1]
  if (id === '') return undefined
  return { id, version: value('VERSION_ID'), ...(id === 'openeuler' && pack !== undefined && { pack }) }
}
