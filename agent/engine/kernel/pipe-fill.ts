import { syscall } from './ffi.js'

const ioctl = syscall<[number, number, Uint8Array]>('int ioctl(int fd, unsigned long request, void *argument)')
/** FIONREAD, on x86 and ARM. */
const unreadRequest = 0x541b

/** How many bytes in a pipe nobody has read yet (pipe(7)). */
export function unreadBytes(fd: number): number {
  const count = new Int32Array(1)
  ioctl(fd, unreadRequest, new Uint8Array(count.buffer))
  return count[0] ?? 0
}
