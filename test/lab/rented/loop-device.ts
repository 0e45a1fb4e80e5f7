import { execFileSync, spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { closeSync, existsSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { syscall } from '#engine/kernel/ffi.js'
import { eventually } from '../../support/eventually.js'

const ioctl = syscall<[number, number, number]>('int ioctl(int fd, unsigned long request, long argument)')
/** LOOP_CTL_ADD and LOOP_CTL_REMOVE of loop(4). */
const requests = { add: 0x4c80, remove: 0x4c81 }

/**
 * Creates a new loop device for a file in a lab's folder, and returns its name, such as `loop1000`. A device keeps its
 * limits when it is detached, so one that other programs use later would not do.
 */
export function createLoopDevice(image: string): string {
  for (;;) {
    const number = randomInt(1000, 1_000_000)
    try {
      control(requests.add, number)
    } catch (thrown) {
      if (errnoOf(thrown) === 'EEXIST') continue
      throw thrown
    }
    writeFileSync(`${image}.loop`, String(number))
    // Otherwise the machine would cache the file too, and reads would not reach a disk.
    execFileSync('losetup', ['--direct-io=on', `/dev/loop${number}`, image])
    return `loop${number}`
  }
}

/** Waits until nothing uses the file's device, and removes it. */
export async function removeLoopDevice(image: string): Promise<void> {
  const number = Number(readFileSync(`${image}.loop`, 'utf8'))
  const device = `/sys/block/loop${number}`
  const isAttached = (): boolean => existsSync(`${device}/loop`)
  // After a reboot of the machine, the number may be another file's.
  if (!isAttached() || readFileSync(`${device}/loop/backing_file`, 'utf8').startsWith(image)) {
    if (isAttached()) spawnSync('losetup', ['--detach', `/dev/loop${number}`])
    await eventually(`loop${number} is removed`, () => !existsSync(device) || control(requests.remove, number), {
      timeoutMs: 60_000,
    })
  }
  rmSync(`${image}.loop`)
}

export async function removeLoopDevices(labFolder: string): Promise<void> {
  for (const name of existsSync(labFolder) ? readdirSync(labFolder) : [])
    if (name.endsWith('.loop')) await removeLoopDevice(join(labFolder, name.slice(0, -'.loop'.length)))
}

function control(request: number, number: number): number {
  const fd = openSync('/dev/loop-control', 'r+')
  try {
    return ioctl(fd, request, number)
  } finally {
    closeSync(fd)
  }
}
