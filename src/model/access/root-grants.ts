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
  'skep.backup.to=s3:http://localhost/bucket',
  'skep.backup.to=s3:https://localhost/bucket',
  'skep.backup.to=sftp:root@localhost:/etc',
  'skep.backup.to=sftp://root@localhost//etc',
]

/** Whether the grant by itself lets a task out of its container. */
export function amountsToRoot(grant: Grant): boolean {
  const { kind, value } = grant
  if (kind === 'path') return isRootPath(value)
  if (kind === 'network') return value === 'host'
  if (kind !== 'allow') return false
  // The daemon writes a repository as root, and reads one with the deployer's password.
  if (value.startsWith('skep.backup.to=/')) return reaches(value.slice(value.indexOf('/')), systemPaths)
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
  // A pattern also matches paths inside its own matches, where a task can put a link to anywhere.
  if (start !== path && isWritable) return true
  // A home directory, or its hidden files.
  if (path.endsWith('.sock') || /^\/home(\/[^/]*(\/(\..*)?)?)?$/.test(start)) return true
  return reaches(path, isWritable ? systemPaths : privatePaths)
}

/** Whether the path or pattern is one of these, inside one, or above one. */
function reaches(path: string, paths: readonly string[]): boolean {
  const [start = path] = path.split('*', 1)
  return paths.some(
    (one) => one === path || isInside(start, one) || (start === path ? isInside(one, path) : one.startsWith(start)),
  )
}
