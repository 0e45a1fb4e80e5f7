import { strict as assert } from 'node:assert'
import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { syscall } from '#engine/kernel/ffi.js'
import { execOk } from '#sys/exec.js'
import { eventually } from '../../support/eventually.js'
import { createLoopDevice, removeLoopDevice } from './loop-device.js'

const ioctl = syscall<[number, number, Uint8Array]>('int ioctl(int fd, unsigned long request, void *argument)')
/** EXT4_IOC_SHUTDOWN, and its flag that writes neither data nor the journal. */
const shutdownRequest = 0x8004587d
const withoutFlush = 2
const usedPercent = 70

/** Mounts the device `$1` at `$2`, adds the files in `$3`, and fills it to `$4` percent with blocks that are never written. */
const fill = `mount "$1" "$2" && cp -a "$3/." "$2" && cd "$2"
set -- $(df -B1 --output=used,avail . | tail -n 1) "$4"
fallocate -l $((($1 + $2) * $3 / 100 - $1)) srv/other-data`

/** A server's only disk, with ext4. It takes only as much of the machine's as was written. */
export class ServerDisk {
  private constructor(
    private readonly image: string,
    private readonly name: string,
  ) {}

  /** It gets the files of the directory `system`, and then those of `own`. */
  static async create(image: string, bytes: number, system: string, own: string): Promise<ServerDisk> {
    writeFileSync(image, '')
    truncateSync(image, bytes)
    await execOk('mkfs.ext4', ['-q', '-b', '4096', '-E', 'assume_storage_prezeroed=1', '-d', system, image])
    const disk = new ServerDisk(image, createLoopDevice(image))
    await execOk('unshare', ['--mount', 'sh', '-ec', fill, 'sh', disk.path, '/mnt', own, String(usedPercent)])
    await disk.unmounted()
    return disk
  }

  get path(): string {
    return `/dev/${this.name}`
  }

  /** Such as `7:1000`. */
  get number(): string {
    return readFileSync(`/sys/block/${this.name}/dev`, 'utf8').trim()
  }

  /** Makes writers wait once so much is unwritten. The kernel would go by the machine's memory. It needs Linux 6.2. */
  limitUnwritten(bytes: number): void {
    const settings = `/sys/block/${this.name}/bdi`
    if (!existsSync(`${settings}/max_bytes`)) return
    writeFileSync(`${settings}/strict_limit`, '1')
    writeFileSync(`${settings}/max_bytes`, String(bytes))
  }

  /** Drops all that has not reached the disk, and refuses further writes. `mountPoint` is any of its directories. */
  cutPower(mountPoint: string): void {
    const fd = openSync(mountPoint, 'r')
    try {
      assert.equal(fstatSync(fd).dev, statSync(this.path).rdev, `${mountPoint} is not on the server's disk`)
      ioctl(fd, shutdownRequest, new Uint8Array(Uint32Array.of(withoutFlush).buffer))
    } finally {
      closeSync(fd)
    }
  }

  /** The kernel unmounts it a little after the last process of the server has ended. */
  async unmounted(): Promise<void> {
    await eventually(`${this.name} is unmounted`, () => !existsSync(`/proc/fs/ext4/${this.name}`), {
      timeoutMs: 60_000,
    })
  }

  async remove(): Promise<void> {
    await removeLoopDevice(this.image)
    rmSync(this.image)
  }
}
