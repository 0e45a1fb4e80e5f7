import { TimeSlice } from '#base/time-slice.js'
import { knowsSyscall, SyscallFilter, type SyscallCondition } from '../kernel/seccomp.js'
import type { OciSeccomp, OciSyscallRule } from './bundle/spec.js'
import { decodeProgram, encodeProgram } from './classic-bpf.js'
import { newerSyscallsStub } from './newer-syscalls.js'
import { shortenFilter } from './shorten-filter.js'

/** `SECCOMP_RET_*` of the kernel. */
const actions: Readonly<Record<string, number>> = {
  SCMP_ACT_KILL: 0,
  SCMP_ACT_KILL_THREAD: 0,
  SCMP_ACT_KILL_PROCESS: 0x8000_0000,
  SCMP_ACT_TRAP: 0x0003_0000,
  SCMP_ACT_ERRNO: 0x0005_0000,
  SCMP_ACT_LOG: 0x7ffc_0000,
  SCMP_ACT_ALLOW: 0x7fff_0000,
}
/** `enum scmp_compare` of libseccomp. */
const operators = ['', 'NE', 'LT', 'LE', 'EQ', 'GE', 'GT', 'MASKED_EQ'].map((name) => `SCMP_CMP_${name}`)
const eperm = 1

/**
 * Compiles a profile to the kernel's program, as an OCI runtime does, with an answer for calls that are newer than this
 * host's libseccomp. Throws if libseccomp is not installed or refuses the profile.
 */
export async function compileSeccomp(profile: OciSeccomp): Promise<Buffer> {
  const program = shortenFilter(decodeProgram(await compileWithLibrary(profile)))
  return Buffer.concat([newerSyscallsStub(profile, knowsSyscall), encodeProgram(program)])
}

/** The program as libseccomp writes it. */
export async function compileWithLibrary(profile: OciSeccomp): Promise<Buffer> {
  const slice = new TimeSlice()
  using filter = new SyscallFilter(actionOf(profile.defaultAction, profile.defaultErrnoRet))
  for (const name of profile.architectures ?? []) filter.addArchitecture(name.replace(/^SCMP_ARCH_/, '').toLowerCase())
  for (const rule of profile.syscalls) {
    const action = actionOf(rule.action, rule.errnoRet)
    for (const conditions of alternatives(rule)) {
      for (const name of rule.names) {
        filter.addRule(name, action, conditions)
        const pause = slice.pause()
        if (pause) await pause
      }
    }
  }
  return await filter.compile()
}

function actionOf(name: string, errno = eperm): number {
  const action = actions[name]
  if (action === undefined) throw new Error(`the action ${name} is the runtime's own`)
  return name === 'SCMP_ACT_ERRNO' ? action + errno : action
}

/** All conditions must be met, except that several on the same argument are alternatives, as in runc. */
function alternatives({ args = [] }: OciSyscallRule): SyscallCondition[][] {
  const conditions = args.map(({ index, op, value, valueTwo = 0 }) => {
    const operator = operators.indexOf(op)
    if (operator < 1) throw new Error(`unknown operator ${op}`)
    return { index, operator, value, valueTwo }
  })
  const isDistinct = new Set(conditions.map(({ index }) => index)).size === conditions.length
  return isDistinct ? [conditions] : conditions.map((one) => [one])
}
