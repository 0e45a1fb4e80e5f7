import { invalid } from '#base/errors.js'
import { namedArchitecture, readPlatform } from '#model/images/platform.js'
import { digestOf } from '#sys/digest.js'

/** Describes a blob: a content descriptor of the OCI image specification. */
export interface Descriptor {
  mediaType: string
  /** `sha256:<64 hex>` */
  digest: Digest
  /** Bytes. */
  size: number
  annotations?: Record<string, string>
  platform?: Platform
}

/** `sha256:<64 hex>` */
export type Digest = string

export interface Platform {
  architecture: string
  os: string
  variant?: string
  'os.version'?: string
}

/** The supported media types. */
export const MediaType = {
  ociIndex: 'application/vnd.oci.image.index.v1+json',
  ociManifest: 'application/vnd.oci.image.manifest.v1+json',
  ociConfig: 'application/vnd.oci.image.config.v1+json',
  ociLayer: 'application/vnd.oci.image.layer.v1.tar',
  ociLayerGzip: 'application/vnd.oci.image.layer.v1.tar+gzip',
  ociLayerZstd: 'application/vnd.oci.image.layer.v1.tar+zstd',
  dockerManifestList: 'application/vnd.docker.distribution.manifest.list.v2+json',
  dockerManifest: 'application/vnd.docker.distribution.manifest.v2+json',
  dockerConfig: 'application/vnd.docker.container.image.v1+json',
  dockerLayerGzip: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
} as const

const digestPattern = /^sha256:[0-9a-f]{64}$/

/** Whether it is a SHA-256 digest, the only supported algorithm. */
export function isDigest(text: unknown): text is Digest {
  return typeof text === 'string' && digestPattern.test(text)
}

/** The 64 hexadecimal digits of a digest. Throws `invalid` if it is malformed. */
export function hexOf(digest: string): string {
  if (!isDigest(digest))
    throw invalid(`invalid digest ${JSON.stringify(digest)}: sha256 and 64 hexadecimal characters are expected`)
  return digest.slice('sha256:'.length)
}

/**
 * The chain ids of a list of layers (OCI image specification, "Layer ChainID"), which identify a layer with everything
 * below it. Lowest first.
 */
export function chainIds(diffIds: readonly Digest[]): Digest[] {
  const chain: Digest[] = []
  for (const diffId of diffIds) {
    const below = chain.at(-1)
    chain.push(below === undefined ? diffId : digestOf(`${below} ${diffId}`))
  }
  return chain
}

/** This machine's platform, with the names of images. */
export function hostPlatform(arch: string = process.arch): Platform {
  const known: Record<string, Platform> = {
    x64: { os: 'linux', architecture: 'amd64' },
    arm64: { os: 'linux', architecture: 'arm64', variant: 'v8' },
    arm: { os: 'linux', architecture: 'arm', variant: 'v7' },
    ia32: { os: 'linux', architecture: '386' },
  }
  return known[arch] ?? { os: 'linux', architecture: arch }
}

/**
 * Parses `os`, `arch` or `os/arch[/variant]`, with missing parts from the host. Throws `invalid` like `readPlatform`.
 */
export function parsePlatform(text: string, host: Platform = hostPlatform()): Platform {
  const { os = host.os, architecture, variant } = readPlatform(text)
  if (architecture === undefined) return { ...host, os }
  const fallback = architecture === host.architecture ? host.variant : architecture === 'arm64' ? 'v8' : undefined
  const chosen = variant ?? fallback
  return { os, architecture, ...(chosen !== undefined && { variant: chosen }) }
}

/** Without the only variant of 64-bit ARM, which is never named. */
export function usualPlatform({ architecture, os, variant }: Platform): Platform {
  const isNamed = variant !== undefined && !(architecture === 'arm64' && variant === 'v8')
  return { architecture, os, ...(isNamed && { variant }) }
}

/** `linux/arm/v7` */
export function formatPlatform(platform: Platform): string {
  return [platform.os, platform.architecture, platform.variant].filter(Boolean).join('/')
}

/** How well an image fits: 2 exactly, 1 with an unknown or lower variant, 0 not at all. */
export function platformFit(wanted: Platform, offered: Platform): 0 | 1 | 2 {
  // Some tools write the names of `uname -m` into images.
  const normalizeArchitecture = ({ architecture, variant }: Platform): { architecture: string; variant: string } => {
    const known = namedArchitecture(architecture, variant)
    return { architecture: known.architecture, variant: known.variant ?? (known.architecture === 'arm64' ? 'v8' : '') }
  }
  const [asked, given] = [normalizeArchitecture(wanted), normalizeArchitecture(offered)]
  if (wanted.os !== offered.os || asked.architecture !== given.architecture) return 0
  const [want, have] = [asked.variant, given.variant]
  if (want === have) return 2
  // Newer ARM CPUs run programs for older ones, but not vice versa.
  return have === '' || (want !== '' && have < want) ? 1 : 0
}

/** 64-bit CPUs also run programs for these. */
const smallerArchitectures: Readonly<Record<string, string>> = { amd64: '386', arm64: 'arm' }

/** The platforms whose programs a machine runs, its own first. `emulated` are architectures with an emulator. */
export function runnablePlatforms(machine: Platform, emulated: readonly string[]): Platform[] {
  const smaller = smallerArchitectures[machine.architecture]
  const others = new Set([...(smaller === undefined ? [] : [smaller]), ...emulated])
  others.delete(machine.architecture)
  return [
    machine,
    ...[...others].flatMap((architecture): Platform[] =>
      architecture === 'arm'
        ? ['v7', 'v6'].map((variant) => ({ os: machine.os, architecture, variant }))
        : [{ os: machine.os, architecture }],
    ),
  ]
}

/** How well this machine's CPU runs an image: like `platformFit`, plus 1, and 1 for a 32-bit architecture. */
export function platformPreference(machine: Platform, offered: Platform): 0 | 1 | 2 | 3 {
  const fit = platformFit(machine, offered)
  if (fit > 0) return fit === 2 ? 3 : 2
  const [own, given] = [machine, offered].map(({ architecture, variant }) => namedArchitecture(architecture, variant))
  const runs = own && smallerArchitectures[own.architecture] === given?.architecture
  return runs && machine.os === offered.os ? 1 : 0
}
