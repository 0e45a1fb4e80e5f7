import list from './host-programs.json' with { type: 'json' }

type Distribution = 'debian' | 'fedora' | 'suse' | 'arch' | 'alpine'

/** What skep needs from one package of the host. */
export interface HostProgram {
  /**
   * - `required`: skep's package depends on it.
   * - `feature`: the package recommends it, set-up installs it, and `skep doctor` warns if it is missing.
   * - `someHosts`: the package recommends it. skepd names it on the hosts that need it.
   * - `rare`: the package suggests it. The command that needs it names it.
   */
  need: 'required' | 'feature' | 'someHosts' | 'rare'
  /** Follows the words "needed for". */
  purpose: string
  /** One file of each inner list is needed, the first by preference: a program's name, or a path with at most one `*`. */
  files: string[][]
  /** The setting of skepd that names another program in its place. */
  setting?: string
  /** Any one of a distribution's packages will do. A distribution that is left out uses Debian's names. */
  packages: { debian: string[] } & Partial<Record<Distribution, string[]>>
}

/**
 * The programs that skep needs, for skepd, the packages, set-up and the manual. The list is JSON because set-up reads
 * it before anything can run TypeScript. `host-versions.ts` has their versions.
 */
export const hostPrograms = list.programs as {
  [Id in keyof typeof list.programs]: HostProgram & Omit<(typeof list.programs)[Id], 'need'>
}

const distributionNames: Record<Distribution, string> = {
  debian: 'Debian',
  fedora: 'Fedora',
  suse: 'openSUSE',
  arch: 'Arch',
  alpine: 'Alpine',
}

/** For example `iproute2 (Fedora: iproute)`. */
export function describePackages({ packages: { debian, ...others } }: HostProgram): string {
  const exceptions = Object.entries(others).map(
    ([distribution, names]) => `${distributionNames[distribution as Distribution]}: ${names.join(' or ')}`,
  )
  return `${debian.join(' or ')}${exceptions.length === 0 ? '' : ` (${exceptions.join(', ')})`}`
}

/** The names without their directories, for example `crun or runc` and `cp, du`. */
export function describeFiles(files: HostProgram['files']): string {
  return files.map((choices) => [...new Set(choices.map((file) => file.replace(/.*\//, '')))].join(' or ')).join(', ')
}

/** The remedy for a program that is missing. */
export function installAdvice(program: HostProgram): string {
  return `install the package ${describePackages(program)}`
}
