import { randomBytes } from 'node:crypto'
import { RaftNode } from '#manager/raft/node.js'
import type { RaftStart, StateMachine } from '#manager/raft/node-types.js'
import { grpcDialer } from '#manager/raft/transport/grpc-dialer.js'
import { raftHandlers } from '#manager/raft/transport/service.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { aesKeyBytes } from '#sys/aes-gcm.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { raftService } from '#wire/services/raft-service.js'
import { emptyCodec, unary } from '#wire/service-table.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { clientOf, only, servedMethods, type ServedMethod } from '#wire/transport.js'
import { serve } from '../scale/child.js'
import { identityOf, type NodeInSwarm, type SwarmCa } from '../scale/identities.js'
import { memberPutPath } from './callers.js'

export interface MemberOptions {
  dir: string
  ca: SwarmCa
  node: NodeInSwarm
  /** A member of the group. Without it, this one starts the group. */
  through?: string
}

let raft: RaftNode | undefined

/** One member of a Raft group, as a manager has it: with its encrypted log on disk, and gRPC with mutual TLS. */
const calls = {
  async open({ dir, ca, node, through }: MemberOptions): Promise<string> {
    const identity = fixedIdentity(await identityOf(ca, node))
    let tellStarted = (): void => undefined
    const started = new Promise<void>((resolve) => (tellStarted = resolve))
    const raftCalls = raftHandlers(
      () => raft,
      () => undefined,
      () => started,
    )
    const server = await GrpcServer.listen(
      { address: '127.0.0.1:0', identity, isRevoked: () => false, clock: systemClock, log: nullLogger },
      [...servedMethods(raftService, raftCalls), put],
    )
    const address = `127.0.0.1:${server.port}`
    const pool = new ConnectionPool(identity, systemClock)
    const start: RaftStart =
      through === undefined
        ? { kind: 'bootstrap' }
        : { kind: 'join', joined: await clientOf(raftService, pool.to(through)).join({ nodeId: node.id, address }) }
    raft = await RaftNode.open({
      dir,
      nodeId: node.id,
      address,
      clock: systemClock,
      rng: systemRng,
      log: nullLogger,
      dialer: (self) => grpcDialer(self, (to) => pool.to(to)),
      stateMachine: newestValue(),
      dataKeys: [{ id: 1, key: randomBytes(aesKeyBytes) }],
      start,
    })
    tellStarted()
    return address
  },

  pid: (): number => process.pid,

  /** How many members vote, as the leader knows. 0 if this member does not lead. */
  voters: (): number => {
    const node = must(raft, 'the member is open')
    return node.isLeader ? node.members().filter(({ learner }) => !learner).length : 0
  },
}
export type MemberCalls = typeof calls

/** Holds the value that was written last. */
function newestValue(): StateMachine {
  let parts: Uint8Array[] = []
  return {
    apply: (_index, _term, data) => void (parts = [data]),
    snapshot: () => parts,
    async restore(_index, chunks) {
      const restored: Uint8Array[] = []
      for await (const chunk of chunks) restored.push(chunk)
      parts = restored
    },
  }
}

const put: ServedMethod = {
  path: memberPutPath,
  method: unary(emptyCodec, emptyCodec, ['manager']),
  async *handle(requests) {
    await must(raft, 'the member is open').propose(await only(requests))
    yield new Uint8Array(0)
  },
}

serve(calls)
