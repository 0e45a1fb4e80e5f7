import { must } from '#base/assert.js'
import { recordEvents } from '#manager/history/record.js'
import type { Store } from '#manager/store/store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { createTestStore, type TestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster } from '#test/support/cluster/objects.js'

/** A store that records events, as a manager's does. */
export async function createHistoryStore(): Promise<TestStore> {
  const test = createTestStore({ codec: wireChangeCodec, beforeCommit: recordEvents })
  await test.store.update((tx) => tx.create('cluster', cluster()))
  return test
}

/** Adds or changes the manager `m1`. */
export function setManagerRelease(store: Store, engineVersion: string): Promise<void> {
  const node = testNode('m1')
  const description = { ...must(node.description, 'it is described'), engineVersion }
  return store.update((tx) => {
    const present = tx.get('node', node.id)
    if (present) tx.update('node', { ...present, description })
    else tx.create('node', { ...node, description, spec: { ...node.spec, role: 'manager' } })
  })
}
