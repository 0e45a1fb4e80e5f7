import { release } from 'node:os'
import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { must } from '#base/assert.js'
import { messageOf, StatusError } from '#base/errors.js'
import { hostPrograms, installAdvice } from '#model/hosts/host-programs.js'
import { describeOldVersion, findOldVersion, isUsableVersion, type OldVersion } from '#model/hosts/host-versions.js'
import { exec } from '#sys/exec.js'
import { isInChroot } from '#engine/kernel/chroot.js'
import { isInUserNamespace } from '#engine/kernel/own-users.js'
import { hasFileTypes } from '#engine/kernel/file-types.js'
import { AppArmor } from '#engine/runtime/apparmor.js'
import { CgroupMountError, prepareCgroups, type CgroupMode } from '#engine/runtime/cgroup/mode.js'
import type { RuntimeChoice } from '#engine/runtime/oci-runtime.js'
import { findProgram, knownRuntimes, versionOf } from '#engine/runtime/programs.js'
import type { DaemonConfig } from './config.js'
import { describeLack, notInstalled, type HostLack } from './host-lack.js'
import { encryptionCheck } from '#node/encryption-check.js'
import { findMissingFiles } from './missing-files.js'
import { findOutdatedComponents } from './outdated-components.js'
import { readProgramVersion } from './program-versions.js'
import { findMeans } from './rootless/requirements.js'

/** The settings that the check needs. */
export function hostCheckOptions(config: DaemonConfig): HostCheckOptions {
  return {
    defaultRuntime: config['default-runtime'] ?? '',
    addedRuntimes: config['add-runtime'],
    wireguardPath: config['wireguard-path'] ?? '',
    dataRoot: config['data-root'],
    environment: process.env,
  }
}

/** An OCI runtime from the configuration file. */
export interface ConfiguredRuntime {
  path: string
  runtimeArgs?: string[]
}

/** The parts of the host that skepd needs. */
export interface HostTools {
  cgroupMode: CgroupMode
  /** The installed OCI runtimes. The first is the default. */
  runtimes: (RuntimeChoice & { version: string })[]
  conmon: string
  conmonVersion: string
  appArmor: AppArmor
  /** Missing parts of optional features, and how to install them. */
  warnings: string[]
  /** Why the host cannot make tunnels to others, with the remedy. */
  encryptionProblem?: string | undefined
}

export interface HostCheckOptions {
  /** `--default-runtime`. If empty, the first of crun and runc. */
  defaultRuntime: string
  /**
   * `--add-runtime`: `name=path`, or `name=` and an object with a path and `runtimeArgs`, as in the configuration file.
   */
  addedRuntimes: readonly string[]
  /** `--wireguard-path`. If empty, wireguard-go is searched. */
  wireguardPath: string
  /** An existing directory. */
  dataRoot: string
  environment: NodeJS.ProcessEnv
}

/** Throws `internal` with one sentence for each missing part and how to install it. */
export async function checkHost(options: HostCheckOptions): Promise<HostTools> {
  const { missing, tools } = await findTools(options)
  if (tools) return tools
  throw new StatusError(
    'internal',
    `this host lacks what skepd needs:\n${missing.map((lack) => `  - ${describeLack(lack)}`).join('\n')}`,
  )
}

/**
 * Checks everything at once, so that one start reports all missing parts. Without any,
 * there are `tools`.
 */
export async function findTools(options: HostCheckOptions): Promise<{ missing: HostLack[]; tools?: HostTools }> {
  const missing: HostLack[] = []
  const recordProblem = (lack: HostLack): undefined => {
    missing.push(lack)
    return undefined
  }
  if (process.getuid?.() !== 0) missing.push(...(await findMeans(options.environment)).missing)
  else if (isChrooted()) {
    recordProblem({
      part: 'chroot',
      fault: '"exec" and health checks would run outside of their containers, on the host itself',
      remedy: 'start skepd outside of the chroot, or change the root with pivot_root, as "systemd-nspawn" does',
    })
  }

  let cgroupMode: CgroupMode | undefined
  try {
    cgroupMode = prepareCgroups()
  } catch (thrown) {
    const told = thrown instanceof CgroupMountError && { fault: thrown.fault, remedy: thrown.remedy }
    recordProblem({ part: 'cgroups', fault: messageOf(thrown), ...told })
  }
  if (!(await kernelHas('overlay')))
    recordProblem({
      part: 'overlayfs',
      fault: 'the kernel does not have it',
      remedy: 'load it with "modprobe overlay"',
    })
  const { libnftables } = hostPrograms
  if ((await findMissingFiles(libnftables, options.environment)).length > 0)
    recordProblem({
      part: 'nftables',
      fault: 'its library libnftables.so.1 is not installed',
      remedy: installAdvice(libnftables),
    })
  const { runtimes, absent } = await findRuntimes(options, recordProblem)
  const conmon = await findProgram('conmon', options.environment)
  if (conmon === undefined) recordProblem(notInstalled('conmon', installAdvice(hostPrograms.conmon)))
  const conmonVersion = (conmon && (await versionOf(conmon))) ?? ''
  const old: string[] = []
  for (const [name, version] of [
    ...runtimes.slice(0, 1).map(({ path, version }) => [basename(path), version] as const),
    ['conmon', conmonVersion],
    ['nftables', (await readProgramVersion('nftables', options.environment)) ?? ''],
  ] as const) {
    const fault = findOldVersion(name, version)
    if (fault === undefined) continue
    if (isUsableVersion(name, version)) old.push(describeOldVersion(fault))
    else recordProblem({ part: name, ...fault })
  }
  if (missing.length > 0 || !cgroupMode || conmon === undefined) return { missing }
  const appArmor = isInUserNamespace() ? AppArmor.none : await AppArmor.open()
  const problem = await encryptionCheck(options).problem()
  const warnings = [
    ...absent,
    ...old,
    ...(problem === undefined ? [] : [`Encrypted overlay networks cannot be used with other hosts: ${problem}`]),
    ...(appArmor.problem === undefined ? [] : [`AppArmor does not confine containers: ${appArmor.problem}`]),
    ...((await selinuxEnforces())
      ? ['SELinux does not confine containers: skep gives them no labels, so they run with the label of skepd']
      : []),
    ...findOutdatedComponents({
      kernel: release(),
      runtime: must(runtimes[0], 'one was found'),
      dataRoot: { path: options.dataRoot, hasFileTypes: hasFileTypes(options.dataRoot) },
    }),
  ]
  return {
    missing,
    tools: { cgroupMode, runtimes, conmon, conmonVersion, appArmor, warnings, encryptionProblem: problem },
  }
}

async function selinuxEnforces(): Promise<boolean> {
  return (await readFile('/sys/fs/selinux/enforce', 'utf8').catch(() => '')).startsWith('1')
}

function isChrooted(): boolean {
  try {
    return isInChroot()
  } catch {
    // Without the rights to find out, containers cannot run either: another check says so.
    return false
  }
}

/** `absent` has a sentence for each added runtime that is left out. As with dockerd, it keeps only its containers from starting. */
async function findRuntimes(
  { defaultRuntime, addedRuntimes, environment }: HostCheckOptions,
  recordProblem: (lack: HostLack) => undefined,
): Promise<{ runtimes: HostTools['runtimes']; absent: string[] }> {
  const candidates = [
    ...addedRuntimes.map((text) => {
      const at = text.indexOf('=')
      const program = runtimeProgram(text.slice(at + 1))
      if (at <= 0 || !program) recordProblem({ part: `--add-runtime ${text}`, fault: 'name=path expected' })
      return { name: text.slice(0, at), ...(program ?? { path: '', args: [] }) }
    }),
    ...knownRuntimes.map((name) => ({ name, path: name, args: [] })),
  ]
  const found: HostTools['runtimes'] = []
  const absent: string[] = []
  const tooOld = new Map<string, OldVersion>()
  for (const { name, path, args } of candidates) {
    if (found.some((one) => one.name === name)) continue
    const program = path.includes('/') ? path : await findProgram(path, environment)
    const version = program === undefined ? undefined : await versionOf(program)
    const fault = findOldVersion(basename(path), version ?? '')
    if (fault && !isUsableVersion(basename(path), version ?? '')) tooOld.set(name, fault)
    else if (program !== undefined && version !== undefined) found.push({ name, path: program, args, version })
    else if (name !== defaultRuntime && !knownRuntimes.includes(name))
      absent.push(`Containers cannot use the OCI runtime ${name}: ${path} cannot be run; install it and restart skepd`)
    else if (path.includes('/')) recordProblem({ part: `OCI runtime ${name}`, fault: `${path} cannot be run` })
  }
  // An added runtime is the default only if it is named so, or if neither crun nor runc is installed.
  const at = found.findIndex(({ name, path }) =>
    defaultRuntime === '' ? knownRuntimes.includes(name) : name === defaultRuntime || path === defaultRuntime,
  )
  if (at >= 0) found.unshift(...found.splice(at, 1))
  else if (tooOld.has(defaultRuntime) || (tooOld.size > 0 && found.length === 0))
    for (const fault of tooOld.values()) recordProblem({ part: 'OCI runtime', ...fault })
  else if (defaultRuntime !== '')
    recordProblem({
      part: 'OCI runtime',
      fault: `specified default runtime '${defaultRuntime}' does not exist`,
      remedy: 'install it or give its path with --add-runtime',
    })
  else if (found.length === 0)
    recordProblem({
      part: 'OCI runtime',
      fault: 'neither crun nor runc is installed',
      remedy: installAdvice(hostPrograms.runtime),
    })
  return { runtimes: found, absent: [...absent, ...[...tooOld.values()].map(describeOldVersion)] }
}

/** Undefined for anything but a path or the configuration file's object. */
function runtimeProgram(text: string): { path: string; args: string[] } | undefined {
  if (!text.startsWith('{')) return { path: text, args: [] }
  try {
    const { path, runtimeArgs = [] } = JSON.parse(text) as Partial<ConfiguredRuntime>
    return typeof path === 'string' && Array.isArray(runtimeArgs) ? { path, args: runtimeArgs } : undefined
  } catch {
    return undefined
  }
}

async function kernelHas(fileSystem: string): Promise<boolean> {
  const has = async (): Promise<boolean> =>
    new RegExp(`\\b${fileSystem}$`, 'm').test(await readFile('/proc/filesystems', 'utf8'))
  if (await has()) return true
  await exec('modprobe', [fileSystem]).catch(() => undefined)
  return has()
}
