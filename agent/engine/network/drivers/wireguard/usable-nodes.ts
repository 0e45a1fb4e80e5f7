import { isIP } from 'node:net'
import { encryptionKeysMax } from '#model/networks/network-table.js'
import type { EncryptedNode } from './handover.js'
import { isKey } from './keys.js'

/**
 * The nodes that tunnels can lead to, and sentences about refused ones. A key belongs to one node: a node that
 * announces our key, or one that another node had first, does not get that node's packets.
 */
export function usableNodes(
  nodes: readonly EncryptedNode[],
  own: ReadonlySet<string>,
  before: readonly EncryptedNode[],
): { usable: EncryptedNode[]; refused: string[] } {
  const owners = new Map<string, string>()
  const named = new Map<string, Set<string>>()
  for (const { nodeId, keys } of nodes) named.set(nodeId, new Set(keys.map(({ publicKey }) => publicKey)))
  // The node that already had the key keeps it, as long as it still announces it.
  for (const { nodeId, keys } of before)
    for (const { publicKey } of keys) if (named.get(nodeId)?.has(publicKey)) owners.set(publicKey, nodeId)
  const refused: string[] = []
  const usable: EncryptedNode[] = []
  for (const { nodeId, address, keys } of nodes) {
    if (keys.length === 0 || isIP(address) === 0) continue
    const good = keys.slice(-encryptionKeysMax).filter(({ publicKey, port }) => {
      const fit = isKey(publicKey) && Number.isInteger(port) && port > 0 && port <= 65_535
      if (fit && !own.has(publicKey) && (owners.get(publicKey) ?? nodeId) === nodeId) {
        owners.set(publicKey, nodeId)
        return true
      }
      refused.push(
        `node ${nodeId} names an encryption key that ${fit ? "is another node's" : 'is none'}: nothing is sent to it`,
      )
      return false
    })
    if (good.length > 0) usable.push({ nodeId, address, keys: good })
  }
  return { usable, refused }
}
