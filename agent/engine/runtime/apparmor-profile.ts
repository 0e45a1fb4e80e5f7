/** The AppArmor profile of containers that ask for no other. */
export const defaultProfile = 'skep-default'

/**
 * The label of a container's process: the default profile, alone or stacked with another one. With no-new-privileges,
 * crun 1.14 and later stacks it on its own profile (`set_apparmor_profile` in crun's utils.c), and AppArmor 4 has one
 * for /usr/bin/crun. The label is then `crun//&skep-default`.
 */
const containerLabel = `{,*//&}${defaultProfile}{,//&*}`

export interface ProfileOptions {
  /** The profile that skepd itself runs under, or `unconfined`. */
  daemonProfile: string
  /** Whether a file of AppArmor's own directory exists, such as `abi/3.0`. */
  has: (file: string) => boolean
}

/**
 * The text of the default profile, in the syntax of apparmor.d(5). It confines as Docker's `docker-default`: a container
 * mounts nothing, and changes nothing of the kernel's settings in /proc and /sys. The version of the rules is fixed,
 * because later ones take sockets out of `network`.
 */
export function profileText({ daemonProfile, has }: ProfileOptions): string {
  const lines = (file: string, line: string): string => (has(file) ? `${line}\n` : '')
  return `${lines('abi/3.0', 'abi <abi/3.0>,')}${lines('tunables/global', 'include <tunables/global>')}
profile "${defaultProfile}" flags=(attach_disconnected, mediate_deleted) {
${lines('abstractions/base', '  include <abstractions/base>')}
  capability,
  file,
  network,
  # The kernel's cryptography has let users become root.
  deny network alg,
  umount,
  deny mount,

  # Signals come from the host, from runtimes with a profile of their own, and from the same container.
  signal (receive) peer=unconfined,
  signal (receive) peer=crun,
  signal (receive) peer=runc,
  signal (receive) peer="${daemonProfile}",
  signal (send, receive) peer="${containerLabel}",
  ptrace (trace, tracedby, read, readby) peer="${containerLabel}",

  # In /proc, only processes, sysvipc, and shared memory and semaphores of sys/kernel can be written.
  deny /proc/* w,
  deny /proc/[^1-9s]*/** w,
  deny /proc/s[^ey]*/** w,
  deny /proc/sys/[^k]** w,
  deny /proc/sys/kernel/[^s]** w,
  deny /proc/sys/kernel/s[^he]** w,
  deny /proc/{kcore,sysrq-trigger} rwklx,

  # In /sys, only cgroups.
  deny /sys/[^f]*/** wklx,
  deny /sys/f[^s]*/** wklx,
  deny /sys/fs/[^c]*/** wklx,
  deny /sys/fs/c[^g]*/** wklx,
  deny /sys/fs/cg[^r]*/** wklx,
  deny /sys/{devices/virtual/powercap,firmware,kernel/security}/** rwklx,
}
`
}
