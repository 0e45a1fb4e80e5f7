import { invalid } from '#base/errors.js'
import { defaultCapabilities } from '#model/containers/capabilities.js'

/** All capabilities by their kernel number (capabilities(7), Linux 5.9 and later). */
export const allCapabilities: readonly string[] = [
  'CAP_CHOWN',
  'CAP_DAC_OVERRIDE',
  'CAP_DAC_READ_SEARCH',
  'CAP_FOWNER',
  'CAP_FSETID',
  'CAP_KILL',
  'CAP_SETGID',
  'CAP_SETUID',
  'CAP_SETPCAP',
  'CAP_LINUX_IMMUTABLE',
  'CAP_NET_BIND_SERVICE',
  'CAP_NET_BROADCAST',
  'CAP_NET_ADMIN',
  'CAP_NET_RAW',
  'CAP_IPC_LOCK',
  'CAP_IPC_OWNER',
  'CAP_SYS_MODULE',
  'CAP_SYS_RAWIO',
  'CAP_SYS_CHROOT',
  'CAP_SYS_PTRACE',
  'CAP_SYS_PACCT',
  'CAP_SYS_ADMIN',
  'CAP_SYS_BOOT',
  'CAP_SYS_NICE',
  'CAP_SYS_RESOURCE',
  'CAP_SYS_TIME',
  'CAP_SYS_TTY_CONFIG',
  'CAP_MKNOD',
  'CAP_LEASE',
  'CAP_AUDIT_WRITE',
  'CAP_AUDIT_CONTROL',
  'CAP_SETFCAP',
  'CAP_MAC_OVERRIDE',
  'CAP_MAC_ADMIN',
  'CAP_SYSLOG',
  'CAP_WAKE_ALARM',
  'CAP_BLOCK_SUSPEND',
  'CAP_AUDIT_READ',
  'CAP_PERFMON',
  'CAP_BPF',
  'CAP_CHECKPOINT_RESTORE',
]

/**
 * The capabilities after `--cap-add` and `--cap-drop`, sorted. Names may have the prefix `CAP_` and any case. `ALL`
 * means all. The daemon cannot give capabilities that it lacks. Throws `invalid` for unknown names.
 */
export function effectiveCapabilities(options: {
  add?: readonly string[]
  drop?: readonly string[]
  privileged?: boolean
  /** The capabilities that the daemon can give. The default is all. */
  available?: readonly string[]
}): string[] {
  const available = options.available ?? allCapabilities
  const add = (options.add ?? []).map((name) => normalise(name, 'CapAdd'))
  const drop = (options.drop ?? []).map((name) => normalise(name, 'CapDrop'))
  if (options.privileged) return [...available].sort()
  const kept = new Set(drop.includes('ALL') ? [] : add.includes('ALL') ? allCapabilities : defaultCapabilities)
  for (const name of add) if (name !== 'ALL') kept.add(name)
  for (const name of drop) kept.delete(name)
  // Adding ALL and dropping some means "all but these". Dropping ALL and adding some means "only these".
  return [...kept].filter((name) => available.includes(name)).sort()
}

/** The capabilities in a mask of /proc/PID/status (`CapBnd: 000001ffffffffff`). */
export function capabilitiesOfMask(hex: string): string[] {
  const mask = BigInt(`0x${hex}`)
  return allCapabilities.filter((_name, number) => ((mask >> BigInt(number)) & 1n) === 1n)
}

function normalise(name: string, list: 'CapAdd' | 'CapDrop'): string {
  const upper = name.toUpperCase()
  if (upper === 'ALL') return upper
  const full = upper.startsWith('CAP_') ? upper : `CAP_${upper}`
  if (!allCapabilities.includes(full)) throw invalid(`invalid ${list}: unknown capability: "${full}"`)
  return full
}
