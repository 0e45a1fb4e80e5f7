import { covers, readOnlySuffix, type AllowableField, type Grant } from './grant.js'

export const rootRisk = 'can make a deployer root on every node'

/** Whoever can write there, or to a directory above, decides what the host runs. */
const systemPaths =
  '/bin /boot /dev /etc /lib /lib64 /proc /root /run /sbin /sys /usr /var/lib/docker /var/lib/skep /var/run /var/spool'.split(
    ' ',
  )

/** These have keys, disks or sockets, which `:ro` does not protect. */
const privatePaths = [
  ...'/dev /proc /root /run /var/lib/docker /var/lib/skep /var/run'.split(' '),
  ...'/etc/shadow /etc/skep /etc/ssh /etc/ssl/private'.split(' '),
]

const rootFields: readonly string[] = [
  'Annotations',
  'DeviceCgroupRules',
  'Devices',
  'PidMode',
  'Privileged',
  'Runtime',
  'SecurityOpt',
  'VolumeDriver',
  'VolumeOptions',
] satisfies AllowableField[]

/** Of the other fields, the values that reach the host. A grant counts if it covers one. */
const rootValues = [
  ...'ALL BPF DAC_READ_SEARCH MAC_ADMIN MAC_OVERRIDE SYS_ADMIN SYS_BOOT SYS_MODULE SYS_PTRACE SYS_RAWIO'
    .split(' ')
    .map((name) => `CapabilityAdd=${name}`),
  'Download=localhost',
  'Download=127.0.0.1',
  'skep.backup.to=/etc',
]

/** Whether the grant by itself lets a task out of its container. */
export function amountsToRoot(grant: Grant): boolean {
  const { kind, value } = grant
  if (kind === 'path') return isRootPath(value)
  if (kind === 'network') return value === 'host'
  if (kind !== 'allow') return false
  return (
    rootFields.includes(value.split('=', 1)[0] ?? '') ||
    /^Download=(localhost|127\.[\d.]+|\[::1\])(:|$)/.test(value) ||
    rootValues.some((one) => covers(grant, { kind, value: one }))
  )
}

export function pathOf(value: string): { path: string; isWritable: boolean } {
  const isWritable = !value.endsWith(readOnlySuffix)
  return { path: isWritable ? value : value.slice(0, -readOnlySuffix.length), isWritable }
}

export function isInside(path: string, directory: string): boolean {
  return path !== directory && path.startsWith(directory === '/' ? directory : `${directory}/`)
}

function isRootPath(value: string): boolean {
  const { path, isWritable } = pathOf(value)
  const [start = path] = path.split('*', 1)
  const isPattern = start !== path
  // A pattern also matches paths inside its own matches, where a task can put a link to anywhere.
  if (isPattern && isWritable) return true
  // A home directory, or its hidden files.
  if (path.endsWith('.sock') || /^\/home(\/[^/]*(\/(\..*)?)?)?$/.test(start)) return true
  return (isWritable ? systemPaths : privatePaths).some(
    (one) => one === path || isInside(start, one) || (isPattern ? one.startsWith(start) : isInside(one, path)),
  )
}
