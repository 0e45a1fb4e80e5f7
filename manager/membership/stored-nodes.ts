import type { Clock } from '#base/clock.js'
import { internal } from '#base/errors.js'
import type { Node } from '#model/node.js'
import { EntryKind } from '../raft/core/message.js'
import { LogStorage, type LogStorageOptions } from '../raft/log-storage.js'
import { MemoryStore } from '../store/memory-store.js'
import { wireChangeCodec } from '../store/wire-codec.js'

/** The nodes in a manager's log, read without taking part in Raft. Throws as `openLog` for a log that cannot be read. */
export async function readStoredNodes(
  options: Omit<LogStorageOptions, 'entriesBehindSnapshot'>,
  clock: Clock,
): Promise<readonly Node[]> {
  const storage = await LogStorage.open({ ...options, entriesBehindSnapshot: () => 0 })
  try {
    if (storage.isEmpty) return []
    const propose = (): Promise<never> => Promise.reject(internal('this store is only read'))
    const store = new MemoryStore({ propose }, wireChangeCodec, clock)
    const { stored } = await storage.load((index, chunks) => store.restore(index, chunks))
    for (const { kind, index, data } of stored.entries)
      if (kind !== EntryKind.confChange && data.length > 0 && index > store.view().index) store.apply(index, data)
    return store.view().list('node')
  } finally {
    await storage.close()
  }
}
