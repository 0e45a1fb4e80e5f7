import { isUnmounted } from '#model/backups/stack-backup.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'

/** The hosts for whose sake a restore of the snapshot is refused. */
export function listLostHosts(tx: ReadTx, { description }: StackSnapshot): string[] {
  return description.data
    .filter((group) => !isUnmounted(group))
    .flatMap(({ nodeId, nodeName }) => {
      const node = tx.get('node', nodeId)
      return node && keepsItsFiles(node) ? [] : nodeName
    })
}
