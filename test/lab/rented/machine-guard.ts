/**
 * Keeps a server's root from the machine's devices and sysctls, by two BPF programs on its cgroup. Unlike read-only
 * mounts, they also hold in privileged containers. They stop mistakes, and no attacker.
 */
import { closeSync, openSync } from 'node:fs'
import koffi from 'koffi'
import { syscall } from '#engine/kernel/ffi.js'

const bpfCall = syscall<[number, number, Uint8Array, number]>(
  'long syscall(long number, int command, void *attributes, unsigned int bytes)',
  'bpf',
)
const bpf = (command: number, attributes: Buffer): number =>
  bpfCall(process.arch === 'arm64' ? 280 : 321, command, attributes, attributes.length)

/** From linux/bpf.h. */
const commands = { load: 5, attach: 8 }
const hooks = { device: { program: 15, attach: 6 }, sysctl: { program: 23, attach: 18 } }
const allowFurtherPrograms = 2
const getSysctlName = 101
const deviceKinds = { block: 1, character: 2 }
const onlyMknod = 1
const codes = {
  loadWord: 0x61,
  loadByte: 0x71,
  storeDouble: 0x7a,
  set: 0xb7,
  copy: 0xbf,
  add: 0x07,
  and: 0x57,
  shiftRight: 0x77,
  skipUnless: 0x55,
  call: 0x85,
  exit: 0x95,
}

/** null, zero, full, random, urandom, tty, ptmx, the pseudo-terminals, tun, fuse and overlayfs' whiteout. */
const harmlessDevices = ['1:3', '1:5', '1:7', '1:8', '1:9', '5:0', '5:2', '136', '10:200', '10:229', '0:0']
/** The beginnings of the sysctls that belong to a namespace. */
const ownSysctls = ['net/', 'fs/mqueue/', ...['shm', 'msg', 'sem', 'hostname', 'domainname'].map((n) => `kernel/${n}`)]

type Instruction = [code: number, target: number, source: number, offset: number, value: number]
/** Instructions that leave a number in register 2, and the number that it must be. */
type Condition = [load: Instruction[], expected: number]

/** `group` is a directory of the hierarchy of version 2. `disk` is the number of the one block device that it may use. */
export function guardMachine(group: string, disk: string): void {
  const field = (offset: number): Instruction => [codes.loadWord, 2, 1, offset, 0]
  const isDevice = (kind: number, number: string): Condition[] => [
    [[field(0), [codes.and, 2, 0, 0, 0xffff]], kind],
    ...number.split(':').map((part, at): Condition => [[field(4 + 4 * at)], Number(part)]),
  ]
  attach(group, hooks.device, [
    ...allowIf([[[field(0), [codes.shiftRight, 2, 0, 0, 16]], onlyMknod]]),
    ...allowIf(isDevice(deviceKinds.block, disk)),
    ...harmlessDevices.flatMap((number) => allowIf(isDevice(deviceKinds.character, number))),
    ...answer(0),
  ])

  const nameBytes = 32
  const startsWith = (text: string): Condition[] =>
    [...Buffer.from(text)].map((byte, at) => [[[codes.loadByte, 2, 10, at - nameBytes, 0]], byte])
  attach(group, hooks.sysctl, [
    // The first field says whether it is a write.
    ...allowIf([[[field(0)], 0]]),
    ...[8, 16, 24, 32].map((below): Instruction => [codes.storeDouble, 10, 0, -below, 0]),
    [codes.copy, 2, 10, 0, 0],
    [codes.add, 2, 0, 0, -nameBytes],
    [codes.set, 3, 0, 0, nameBytes],
    [codes.set, 4, 0, 0, 0],
    [codes.call, 0, 0, 0, getSysctlName],
    ...ownSysctls.flatMap((name) => allowIf(startsWith(name))),
    ...answer(0),
  ])
}

const answer = (value: 0 | 1): Instruction[] => [
  [codes.set, 0, 0, 0, value],
  [codes.exit, 0, 0, 0, 0],
]

function allowIf(conditions: readonly Condition[]): Instruction[] {
  return conditions.reduceRight<Instruction[]>(
    (rest, [load, expected]) => [...load, [codes.skipUnless, 2, 0, rest.length, expected], ...rest],
    answer(1),
  )
}

/** The program stays until the group is removed. */
function attach(group: string, hook: { program: number; attach: number }, instructions: readonly Instruction[]): void {
  // The attributes point into their own buffer, at the instructions and at an empty licence.
  const attributeBytes = 128
  const whole = Buffer.alloc(attributeBytes + 8 * instructions.length + 1)
  for (const [index, [code, target, source, offset, value]] of instructions.entries()) {
    const at = attributeBytes + 8 * index
    whole.set([code, target | (source << 4)], at)
    whole.writeInt16LE(offset, at + 2)
    whole.writeInt32LE(value, at + 4)
  }
  whole.writeUInt32LE(hook.program, 0)
  whole.writeUInt32LE(instructions.length, 4)
  whole.writeBigUInt64LE(koffi.address(whole) + BigInt(attributeBytes), 8)
  whole.writeBigUInt64LE(koffi.address(whole) + BigInt(whole.length - 1), 16)
  const program = bpf(commands.load, whole.subarray(0, attributeBytes))
  const directory = openSync(group, 'r')
  try {
    bpf(commands.attach, Buffer.from(Uint32Array.of(directory, program, hook.attach, allowFurtherPrograms).buffer))
  } finally {
    closeSync(directory)
    closeSync(program)
  }
}
