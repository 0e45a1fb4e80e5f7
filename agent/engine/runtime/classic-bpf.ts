import { endianness } from 'node:os'

/** Instructions of classic BPF (the kernel's Documentation/networking/filter.rst). */
export const Code = {
  load: 0x20,
  jump: 0x05,
  jumpEqual: 0x15,
  jumpGreaterEqual: 0x35,
  jumpGreater: 0x25,
  return: 0x06,
} as const

/** The code, the instructions to skip if a comparison is true or false, and the operand. */
export type Instruction = [code: number, ifTrue: number, ifFalse: number, operand: number]

const instructionBytes = 8
const littleEndian = endianness() === 'LE'

export function encodeProgram(instructions: readonly Instruction[]): Buffer {
  const bytes = new DataView(new ArrayBuffer(instructions.length * instructionBytes))
  instructions.forEach(([code, ifTrue, ifFalse, operand], n) => {
    const at = n * instructionBytes
    bytes.setUint16(at, code, littleEndian)
    bytes.setUint8(at + 2, ifTrue)
    bytes.setUint8(at + 3, ifFalse)
    bytes.setUint32(at + 4, operand, littleEndian)
  })
  return Buffer.from(bytes.buffer)
}

export function decodeProgram(program: Uint8Array): Instruction[] {
  const bytes = new DataView(program.buffer, program.byteOffset, program.byteLength)
  return Array.from({ length: program.length / instructionBytes }, (_, n) => {
    const at = n * instructionBytes
    return [
      bytes.getUint16(at, littleEndian),
      bytes.getUint8(at + 2),
      bytes.getUint8(at + 3),
      bytes.getUint32(at + 4, littleEndian),
    ]
  })
}
