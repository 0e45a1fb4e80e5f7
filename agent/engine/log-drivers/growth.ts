import { watch } from 'node:fs'

/**
 * Calls back once when a file is written to or removed. Until then, it costs nothing. Undefined if the file cannot be
 * watched, because it does not exist or the kernel has no watches left. Disposing ends the watch.
 */
export function onGrowth(path: string, callback: () => void): Disposable | undefined {
  try {
    const onChange = (): void => {
      // Several events may arrive at once.
      watcher.removeAllListeners('change')
      watcher.close()
      callback()
    }
    const watcher = watch(path, { persistent: false }, onChange)
    // Treat a later failure as growth, so that the file is checked.
    watcher.on('error', onChange)
    return { [Symbol.dispose]: () => watcher.close() }
  } catch {
    return undefined
  }
}
