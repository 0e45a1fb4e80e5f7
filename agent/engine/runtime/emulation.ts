import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Where the kernel lists its handlers for foreign programs (Documentation/admin-guide/binfmt-misc.rst). */
const handlersFolder = '/proc/sys/fs/binfmt_misc'

/** `e_machine` of ELF files, by the architecture of images (the constants `EM_*` of elf.h). */
const elfMachines: Readonly<Record<string, number>> = {
  '386': 3,
  amd64: 62,
  arm: 40,
  arm64: 183,
  loong64: 258,
  mips64le: 8,
  ppc64le: 21,
  riscv64: 243,
  s390x: 22,
}

/**
 * The architectures for whose programs the kernel has an enabled handler, such as the handlers of qemu-user-static.
 * Sorted by name.
 */
export function emulatedArchitectures(folder: string = handlersFolder): string[] {
  try {
    const machines = readdirSync(folder)
      .filter((name) => name !== 'register' && name !== 'status')
      .map((name) => machineOf(readFileSync(join(folder, name), 'latin1')))
    return Object.keys(elfMachines)
      .filter((architecture) => machines.includes(elfMachines[architecture]))
      .sort()
  } catch {
    // It is not mounted, or a handler was just removed.
    return []
  }
}

export function isEmulated(architecture: string, folder: string = handlersFolder): boolean {
  return emulatedArchitectures(folder).includes(architecture)
}

/** The machine in the first bytes that a handler is for. Undefined for others, and for a disabled one. */
function machineOf(handler: string): number | undefined {
  const magic = /^enabled\n[^]*^magic 7f454c46([0-9a-f]+)$/m.exec(handler)?.[1]
  if (magic === undefined) return undefined
  // After the four bytes of the mark: the byte order is the second one, the machine the 15th and 16th.
  const bytes = Buffer.from(magic, 'hex')
  if (bytes.length < 16) return undefined
  return bytes[1] === 2 ? bytes.readUInt16BE(14) : bytes.readUInt16LE(14)
}
