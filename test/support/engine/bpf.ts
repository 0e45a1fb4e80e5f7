import { endianness } from 'node:os'

/** The kernel's information about a system call for a seccomp filter (`struct seccomp_data`). */
export interface SyscallData {
  /** `AUDIT_ARCH_*`. */
  architecture: number
  call: number
  args?: readonly number[]
}

/** Runs a seccomp filter as the kernel does, for the instructions that libseccomp uses. Returns the action. */
export function runFilter(program: Buffer, { architecture, call, args = [] }: SyscallData): number {
  const isLittle = endianness() === 'LE'
  const data = new DataView(new ArrayBuffer(64))
  data.setUint32(0, call, isLittle)
  data.setUint32(4, architecture, isLittle)
  args.forEach((value, n) => data.setBigUint64(16 + n * 8, BigInt(value), isLittle))
  const view = new DataView(program.buffer, program.byteOffset, program.length)
  let loaded = 0
  let at = 0
  const jump = (holds: boolean): void => void (at += view.getUint8(at + (holds ? 2 : 3)) * 8)
  for (; at < program.length; at += 8) {
    const code = view.getUint16(at, isLittle)
    const operand = view.getUint32(at + 4, isLittle)
    if (code === 0x20) loaded = data.getUint32(operand, isLittle)
    else if (code === 0x06) return operand
    else if (code === 0x05) at += operand * 8
    else if (code === 0x15) jump(loaded === operand)
    else if (code === 0x25) jump(loaded > operand)
    else if (code === 0x35) jump(loaded >= operand)
    else if (code === 0x45) jump((loaded & operand) !== 0)
    else if (code === 0x54) loaded = (loaded & operand) >>> 0
    else throw new Error(`unknown instruction 0x${code.toString(16)}`)
  }
  throw new Error('the filter has no end')
}
