import { closeSync, existsSync, openSync, statSync } from 'node:fs'
import { release } from 'node:os'
import { exec } from '#sys/exec.js'
import { KernelWireguard } from '#engine/kernel/wireguard-netlink.js'
import { findProgram, isExecutable } from '#engine/runtime/programs.js'

export interface EncryptionCheckOptions {
  /** `--wireguard-path`. Empty searches for wireguard-go. */
  wireguardPath: string
  environment: NodeJS.ProcessEnv
}

/** The checks of the host. */
export interface EncryptionProbes {
  hasIpv6(): boolean
  /** Whether the kernel has WireGuard now. */
  kernelHasWireguard(): boolean
  /** Whether wireguard-go is installed. */
  hasProgram(): Promise<boolean>
  hasTun(): boolean
  /** Whether the kernel would load its module for WireGuard. Starts a program. */
  canLoadModule(): Promise<boolean>
  /** Changes when the kernel's modules do. */
  modulesStamp(): string
}

/** Checks whether this host can join encrypted networks. Can be called often. */
export class EncryptionCheck {
  private loadable: { stamp: string; answer: boolean } | undefined

  constructor(private readonly probes: EncryptionProbes) {}

  /** Why the host cannot join encrypted networks, with the remedy. Undefined if it can. Changes nothing on the host. */
  async problem(): Promise<string | undefined> {
    const { probes } = this
    if (!probes.hasIpv6())
      return 'this kernel runs without IPv6, which is needed inside of tunnels: start it without ipv6.disable=1'
    if (probes.kernelHasWireguard()) return undefined
    const program = await probes.hasProgram()
    if (program && probes.hasTun()) return undefined
    // The kernel loads the module on first use.
    if (await this.canLoad()) return undefined
    if (program) return '/dev/net/tun cannot be opened: load the kernel module tun'
    return 'neither the kernel has WireGuard nor is the program wireguard-go installed: install the package wireguard-go, or load the kernel module wireguard'
  }

  /** Repeated only after modules were installed or removed. */
  private async canLoad(): Promise<boolean> {
    const stamp = this.probes.modulesStamp()
    if (this.loadable?.stamp !== stamp) this.loadable = { stamp, answer: await this.probes.canLoadModule() }
    return this.loadable.answer
  }
}

/** Creates the check for this host. */
export function encryptionCheck({ wireguardPath, environment }: EncryptionCheckOptions): EncryptionCheck {
  return new EncryptionCheck({
    hasIpv6: () => existsSync('/proc/net/if_inet6'),
    kernelHasWireguard: () => {
      using kernel = KernelWireguard.open()
      return kernel !== undefined
    },
    hasProgram: async () =>
      wireguardPath !== ''
        ? isExecutable(wireguardPath)
        : (await findProgram('wireguard-go', environment)) !== undefined,
    hasTun: () => opens('/dev/net/tun'),
    canLoadModule: () =>
      exec('modprobe', ['-n', '-q', 'wireguard']).then(
        ({ code }) => code === 0,
        () => false,
      ),
    modulesStamp: () =>
      String(statSync(`/lib/modules/${release()}/modules.dep`, { throwIfNoEntry: false })?.mtimeMs ?? ''),
  })
}

function opens(path: string): boolean {
  try {
    closeSync(openSync(path, 'r+'))
    return true
  } catch {
    return false
  }
}
