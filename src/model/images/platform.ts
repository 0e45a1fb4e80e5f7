import { invalid } from '#base/errors.js'
import type { Node } from '../node.js'

/** A platform as users write it. The host's values replace missing ones. */
export interface WrittenPlatform {
  os?: string
  /** As in images: `amd64`, `arm64`. */
  architecture?: string
  variant?: string
}

const systems = new Set(
  'aix android darwin dragonfly freebsd hurd illumos ios js linux nacl netbsd openbsd plan9 solaris windows zos'.split(
    ' ',
  ),
)

const architectures = new Set(
  '386 amd64 amd64p32 arm arm64 arm64be armbe loong64 mips mips64 mips64le mips64p32 mips64p32le mipsle ppc ppc64 ppc64le riscv riscv64 s390 s390x sparc sparc64 wasm'.split(
    ' ',
  ),
)

/** Aliases of architectures, some of which include a variant. */
const otherNames: Readonly<Record<string, { architecture: string; variant?: string }>> = {
  x86_64: { architecture: 'amd64' },
  'x86-64': { architecture: 'amd64' },
  aarch64: { architecture: 'arm64' },
  armhf: { architecture: 'arm', variant: 'v7' },
  armel: { architecture: 'arm', variant: 'v6' },
  i386: { architecture: '386' },
}

/**
 * Parses `os`, `arch` or `os/arch[/variant]` as Docker does. A single word must be known, because it could be either.
 * Throws `invalid`, for an unknown word with Docker's text.
 */
export function readPlatform(text: string): WrittenPlatform {
  const [first, second, third, ...rest] = text.toLowerCase().split('/')
  if (!first || rest.length > 0 || second === '' || third === '' || !/^[a-z0-9_./-]+$/.test(text.toLowerCase())) {
    throw invalid(`invalid platform ${JSON.stringify(text)}: os[/arch[/variant]] is expected, as linux/amd64`)
  }
  const os = first === 'macos' ? 'darwin' : first
  if (second !== undefined) return { os, ...namedArchitecture(second, third) }
  if (systems.has(os)) return { os }
  const alone = namedArchitecture(first)
  if (architectures.has(alone.architecture)) return alone
  throw invalid(`${JSON.stringify(text)}: unknown operating system or architecture: invalid argument`)
}

/** An architecture under the name that images have, with its variant: `x86_64` is `amd64`. */
export function namedArchitecture(name: string, given?: string): { architecture: string; variant?: string } {
  const known = Object.hasOwn(otherNames, name) ? otherNames[name] : undefined
  const architecture = known?.architecture ?? name
  const written = known?.variant ?? given
  // "arm/7" is "arm/v7". Images without a variant of amd64 have the first one.
  const variant = architecture.startsWith('arm') && /^\d$/.test(written ?? '') ? `v${written}` : written
  return { architecture, ...(variant !== undefined && !(architecture === 'amd64' && variant === 'v1') && { variant }) }
}

/** The names that nodes report for their architecture, by the names that images use. */
const machineNames: Readonly<Record<string, string>> = {
  amd64: 'x86_64',
  arm64: 'aarch64',
  '386': 'i686',
  'arm/v6': 'armv6l',
  'arm/v7': 'armv7l',
  arm: 'armv7l',
}

/** The placement constraints of a service for a platform such as `linux/arm64`. Throws `invalid`. */
export function platformConstraints(text: string): string[] {
  const { os, architecture, variant } = readPlatform(text)
  const machine = architecture && (machineNames[`${architecture}/${variant ?? ''}`] ?? machineNames[architecture])
  return [
    ...(os === undefined ? [] : [`node.platform.os==${os}`]),
    ...(architecture === undefined ? [] : [`node.platform.arch==${machine ?? architecture}`]),
  ]
}

/** The architectures that these nodes report, sorted, and each once. */
export function architecturesOf(nodes: readonly Pick<Node, 'description'>[]): string[] {
  return [...new Set(nodes.flatMap(({ description }) => description?.platform.architecture || []))].sort()
}
