import { isFromStackFile } from './file-objects.js'
import { membersOf } from './members.js'
import type { ReadTx } from '../../store/store.js'

/** False once a stack is removed. A secret may outlast the stack, and the removal of one service leaves its network. */
export function hasServicesOrNetworks(tx: ReadTx, stack: string): boolean {
  return (
    membersOf(tx, stack, 'service').length > 0 ||
    membersOf(tx, stack, 'network').some((network) => isFromStackFile(tx, 'network', network))
  )
}
