import { existsSync, readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { exec } from '#sys/exec.js'
import { defaultProfile, profileText } from './apparmor-profile.js'
import { securityOption } from './bundle/process.js'
import { findProgram } from './programs.js'

const unconfined = 'unconfined'
/** Docker's name for its default profile. Compose files name it. */
const dockerProfile = 'docker-default'

/** Where the host keeps what belongs to AppArmor. */
export interface AppArmorPaths {
  /** The kernel's list of profiles. */
  loaded: string
  enabled: string
  /** The directory of the profiles' text. */
  texts: string
  environment: NodeJS.ProcessEnv
}

const usualPaths: AppArmorPaths = {
  loaded: '/sys/kernel/security/apparmor/profiles',
  enabled: '/sys/module/apparmor/parameters/enabled',
  texts: '/etc/apparmor.d',
  environment: process.env,
}

/** The AppArmor profiles of containers. On a host without AppArmor, containers have none. */
export class AppArmor {
  private constructor(
    private readonly paths: AppArmorPaths,
    /** The program that loads profiles. Undefined if containers have no profiles. */
    private readonly parser: string | undefined,
    /** Why containers are not confined although the kernel could do it. */
    readonly problem?: string,
  ) {}

  /** For hosts without AppArmor. */
  static readonly none = new AppArmor(usualPaths, undefined)

  /** Loads the default profile, also over one that is loaded already. */
  static async open(paths = usualPaths): Promise<AppArmor> {
    const isEnabled = existsSync(paths.enabled) && readFileSync(paths.enabled, 'utf8').startsWith('Y')
    if (!isEnabled || !existsSync(paths.loaded)) return new AppArmor(paths, undefined)
    const parser = await findProgram('apparmor_parser', paths.environment)
    if (parser === undefined)
      return new AppArmor(paths, undefined, 'apparmor_parser is not installed; install the package apparmor')
    const appArmor = new AppArmor(paths, parser)
    try {
      await appArmor.load()
      return appArmor
    } catch (thrown) {
      return new AppArmor(paths, undefined, messageOf(thrown))
    }
  }

  /** Whether containers are confined. */
  get isUsed(): boolean {
    return this.parser !== undefined
  }

  /** The profile of a container. Empty on a host without AppArmor. */
  profileOf(hostConfig: HostConfig): string {
    if (!this.isUsed) return ''
    const wanted = securityOption(hostConfig, 'apparmor') ?? ''
    if (wanted === '') return hostConfig.Privileged ? unconfined : defaultProfile
    return wanted === dockerProfile ? defaultProfile : wanted
  }

  /** Throws `invalid` for a profile that this host cannot apply. */
  checkOption(hostConfig: HostConfig): void {
    const wanted = securityOption(hostConfig, 'apparmor') ?? ''
    if (this.isUsed || ['', unconfined, dockerProfile, defaultProfile].includes(wanted)) return
    const reason = this.problem ?? 'this host runs without AppArmor'
    throw invalid(`AppArmor profile "${wanted}" cannot be applied: ${reason}; or leave the option out`)
  }

  /**
   * The profile for the start of a container, which is loaded then: administrators' tools remove profiles that are not
   * in /etc/apparmor.d. Throws `invalid` for an unknown one.
   */
  async require(hostConfig: HostConfig): Promise<string | undefined> {
    const name = this.profileOf(hostConfig)
    if (name === '' || name === unconfined || (await this.isLoaded(name))) return name || undefined
    if (name !== defaultProfile)
      throw invalid(
        `AppArmor profile "${name}" is not loaded on this host: load it with "apparmor_parser -r FILE", or use another --security-opt apparmor`,
      )
    await this.load()
    return name
  }

  private async isLoaded(name: string): Promise<boolean> {
    // Lines such as `skep-default (enforce)`.
    return (await readFile(this.paths.loaded, 'utf8')).split('\n').some((line) => line.startsWith(`${name} (`))
  }

  private async load(): Promise<void> {
    const daemonProfile = readOwnProfile()
    const input = profileText({ daemonProfile, has: (file) => existsSync(join(this.paths.texts, file)) })
    // Without its cache, because /etc may be read-only.
    const { code, stderr } = await exec(this.parser ?? '', ['--skip-cache', '--replace'], { input })
    if (code !== 0) throw new Error(`the profile ${defaultProfile} cannot be loaded: ${stderr.trim()}`)
  }
}

/** `unconfined`, or a name that may be followed by a mode: `node (enforce)`. */
function readOwnProfile(): string {
  try {
    return readFileSync('/proc/self/attr/current', 'utf8').trim().split(' (')[0] || unconfined
  } catch {
    return unconfined
  }
}
