import { lstatSync } from 'node:fs'
import { HeldFolder } from '../../snapshot/held-folder.js'
import { packResolvedPath } from '../../snapshot/pack.js'
import type { Container } from '../container.js'
import { openContainerTree } from './container-tree.js'
import type { EngineContext } from '../context.js'

/**
 * A tar archive of a container's root file system, without its volumes. The files stay mounted until the stream ends.
 */
export async function exportContainer(
  context: EngineContext,
  container: Container,
): Promise<AsyncIterable<Uint8Array>> {
  const tree = await openContainerTree(context, container, container.name, true)
  context.events.publish('container', 'export', container.id, container.eventAttributes())
  return (async function* (): AsyncGenerator<Buffer, void, undefined> {
    try {
      using root = HeldFolder.open(tree.plan.root)
      const stat = lstatSync(root.child('.'), { bigint: true })
      const resolvedRoot = { path: '/', stat, folder: root, [Symbol.dispose]: () => undefined }
      const { users } = tree.plan
      yield* packResolvedPath({ root, covers: new Map(), ...(users && { users }) }, resolvedRoot, '')
    } finally {
      await tree[Symbol.asyncDispose]()
    }
  })()
}
