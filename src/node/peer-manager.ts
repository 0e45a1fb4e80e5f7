import type { Clock } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import { nodeName, NodeState, type Node } from '#model/node.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Member } from '#wire/peer/peer-protocol.js'
import type { PeerManager } from '#wire/peer/peer-relay.js'
import type { Manager } from '#manager/manager.js'

/** A manager's services for the streams between nodes. */
export function createPeerManager({ store, control }: Manager, clock: Clock): PeerManager {
  const asking = { askNode: control.askNode, clock }
  return {
    findMember(nodeId) {
      const node = store.view().get('node', nodeId)
      return node && toMember(node)
    },
    askToCallBack: (nodeId, request, signal) => ask(asking, nodeId, questions.peer, request, signal),
  }
}

function toMember(node: Node): Member {
  const { description, status } = node
  return {
    nodeId: node.id,
    name: nodeName(node),
    host: status.address,
    port: description?.peerPort ?? defaults.remoteApiPort,
    isDown: status.state === NodeState.down,
  }
}
