import type { OciSeccomp } from './bundle/spec.js'
import { Code, encodeProgram, type Instruction } from './classic-bpf.js'

/**
 * Numbers of the system calls added after libseccomp 2.5.0 (Linux 5.10), which are the same on every CPU
 * (`include/uapi/asm-generic/unistd.h` of the kernel).
 */
const newerCalls: Readonly<Record<string, number>> = {
  process_madvise: 440,
  epoll_pwait2: 441,
  mount_setattr: 442,
  quotactl_fd: 443,
  landlock_create_ruleset: 444,
  landlock_add_rule: 445,
  landlock_restrict_self: 446,
  memfd_secret: 447,
  process_mrelease: 448,
  futex_waitv: 449,
  set_mempolicy_home_node: 450,
  cachestat: 451,
  fchmodat2: 452,
  map_shadow_stack: 453,
  futex_wake: 454,
  futex_wait: 455,
  futex_requeue: 456,
  statmount: 457,
  listmount: 458,
  lsm_get_self_attr: 459,
  lsm_set_self_attr: 460,
  lsm_list_modules: 461,
  mseal: 462,
  setxattrat: 463,
  getxattrat: 464,
  listxattrat: 465,
  removexattrat: 466,
  open_tree_attr: 467,
  file_getattr: 468,
  file_setattr: 469,
}
/** The last call of libseccomp 2.5.0. */
const oldestLast = 439

/** Names of architectures in the kernel's `struct seccomp_data` (`AUDIT_ARCH_*`). */
const auditArchitectures: Readonly<Record<string, number>> = {
  SCMP_ARCH_X86_64: 0xc000003e,
  SCMP_ARCH_X86: 0x40000003,
  SCMP_ARCH_AARCH64: 0xc00000b7,
  SCMP_ARCH_ARM: 0x40000028,
  SCMP_ARCH_PPC64LE: 0xc0000015,
  SCMP_ARCH_RISCV64: 0xc00000f3,
  SCMP_ARCH_S390X: 0x80000016,
  SCMP_ARCH_S390: 0x16,
}
/** x32 programs have the architecture of x86-64 and this bit in the number of each call. */
const x32Bit = 0x4000_0000
/** 32-bit ARM has private calls from this number on, such as set_tls (`__ARM_NR_BASE` of its asm/unistd.h). */
const armPrivateFirst = 0xf_0000
/** Only on x86-64. The kernel inserts this call into a traced program, which ends if it is refused. */
const uretprobe = { architecture: 'SCMP_ARCH_X86_64', name: 'uretprobe', call: 335 }

const allow = 0x7fff_0000
/** SECCOMP_RET_ERRNO with ENOSYS. */
const absent = 0x0005_0000 | 38

/** Offsets in the kernel's `struct seccomp_data`. */
const [callOffset, architectureOffset] = [0, 4]

/**
 * Instructions to put before a compiled filter, because the library that compiled it refuses newer calls with EPERM.
 * Calls that the profile allows are allowed. The others fail with ENOSYS, as in runc, so that programs use an
 * alternative. `isKnown` tells which calls the library knows. Empty for profiles that allow unnamed calls.
 */
export function newerSyscallsStub(profile: OciSeccomp, isKnown: (name: string) => boolean): Buffer {
  if (!/^SCMP_ACT_(ERRNO|KILL|KILL_PROCESS|KILL_THREAD|TRAP)$/.test(profile.defaultAction)) return Buffer.alloc(0)
  const allowed = new Set(
    profile.syscalls.flatMap(({ names, action, args = [] }) =>
      action === 'SCMP_ACT_ALLOW' && args.length === 0 ? names : [],
    ),
  )
  const unknown = Object.keys(newerCalls).filter((name) => !isKnown(name))
  const last = Math.max(
    oldestLast,
    ...Object.entries(newerCalls).flatMap(([name, call]) => (isKnown(name) ? [call] : [])),
  )
  const calls = unknown.flatMap((name) => (allowed.has(name) ? (newerCalls[name] ?? []) : []))
  const instructions: Instruction[] = []
  for (const architecture of profile.architectures ?? []) {
    const number = auditArchitectures[architecture]
    if (number === undefined) continue
    const isTraced = architecture === uretprobe.architecture && allowed.has(uretprobe.name) && !isKnown(uretprobe.name)
    const otherRangeFirst = architecture === 'SCMP_ARCH_ARM' ? armPrivateFirst : x32Bit
    const block: Instruction[] = [
      [Code.load, 0, 0, callOffset],
      ...[...calls, ...(isTraced ? [uretprobe.call] : [])].flatMap((call): Instruction[] => [
        [Code.jumpEqual, 0, 1, call],
        [Code.return, 0, 0, allow],
      ]),
      [Code.jumpGreaterEqual, 2, 0, otherRangeFirst],
      [Code.jumpGreater, 0, 1, last],
      [Code.return, 0, 0, absent],
    ]
    instructions.push([Code.load, 0, 0, architectureOffset], [Code.jumpEqual, 0, block.length, number], ...block)
  }
  return encodeProgram(instructions)
}
