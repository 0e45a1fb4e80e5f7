import { existsSync, realpathSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'
import { readIfPresent } from '#sys/files.js'
import { isInUserNamespace } from '../../kernel/own-users.js'
import { readSysctl } from '../../kernel/sysctl.js'
import type { HostKernel } from '../host-kernel.js'
import type { Family } from '../types.js'

/** A program of iptables. Each has rules of its own in the kernel, and a packet must pass all of them. */
export interface IptablesProgram {
  name: string
  family: Family
  backend: 'nft' | 'legacy'
}

/** The name of a family in nftables, and in the names of iptables' programs and files. */
export const familyNames = { 4: 'ip', 6: 'ip6' } as const

export const iptablesPrograms: readonly IptablesProgram[] = (['nft', 'legacy'] as const).flatMap((backend) =>
  ([4, 6] as const).map((family) => ({ name: `${familyNames[family]}tables-${backend}`, family, backend })),
)

/**
 * Whether the program has rules in the kernel. Asking it otherwise could create tables. Checking nftables takes
 * milliseconds, because its library reads all rules.
 */
export function hasFilterTable(kernel: HostKernel, { family, backend }: IptablesProgram): boolean {
  if (backend === 'nft') return kernel.nft.hasTable(familyNames[family], 'filter')
  // The root of a user namespace may not read it, and nobody else has rules in its network namespace.
  if (isInUserNamespace()) return false
  const names = kernel.run(() => readIfPresent(`/proc/thread-self/net/${familyNames[family]}_tables_names`))
  return names?.includes('filter') ?? false
}

/** The programs that an administrator gets by the commands `iptables` and `ip6tables`. None where these are missing. */
export function listUsualPrograms(kernel: HostKernel): IptablesProgram[] {
  // Without root, the daemon has a namespace of its own, which no administrator's rules reach.
  if (kernel.publishesElsewhere) return []
  const file = findIptables()
  const hasIpv6 = kernel.run(() => readSysctl('net/ipv6/conf/all/forwarding')) !== undefined
  return iptablesPrograms.filter(
    ({ family, backend }) =>
      file === `xtables-${backend}-multi` && (family === 4 || hasIpv6) && (backend === 'nft' || !isInUserNamespace()),
  )
}

/** The name of the file that `iptables` is a link to. See xtables-nft(8) and xtables-legacy(8). */
function findIptables(): string | undefined {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter).filter(Boolean)) {
    const path = join(folder, 'iptables')
    if (existsSync(path)) return basename(realpathSync(path))
  }
  return undefined
}
