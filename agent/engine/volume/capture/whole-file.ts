import { fstatSync } from 'node:fs'
import { sendContent, sendContentInPool } from '../../kernel/files.js'

/** Up to this size, the way through the thread pool costs more than the copy. */
const directBytesMax = 256 * 1024
/** An abort is noticed between two steps. */
const stepBytes = 8 * 1024 * 1024

/**
 * Has the kernel copy a file that was just opened, so that its data does not pass through this process. False if the
 * file has holes, or only a part was copied.
 */
export async function copyWholeFile(
  sourceFd: number,
  targetFd: number,
  size: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (fstatSync(sourceFd).blocks * 512 < size) return false
  try {
    if (size <= directBytesMax) return sendContent(targetFd, sourceFd, null, size) === size
    for (let left = size; left > 0; left -= stepBytes) {
      const bytes = Math.min(left, stepBytes)
      if (signal.aborted || (await sendContentInPool(targetFd, sourceFd, null, bytes)) !== bytes) return false
    }
    return true
  } catch {
    // The copy by blocks meets a lasting error again, and explains it.
    return false
  }
}
