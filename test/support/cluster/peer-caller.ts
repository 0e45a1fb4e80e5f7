import { createInterface } from 'node:readline'
import { messageOf } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { PeerNode } from '#wire/peer/peer-node.js'
import type { PeerAddress } from '#wire/peer/peer-protocol.js'
import { IdentityFiles } from '#agent/identity/identity-files.js'

// A program that opens streams with the certificate of a lab's host. For each node id on its input, it asks that node
// for a service that does not exist, and prints the answer, and whether a direct connection has failed.

export interface PeerCallerOptions {
  dataRoot: string
  nodeId: string
  clusterId: string
  manager: PeerAddress
}

const { dataRoot, nodeId, clusterId, manager } = JSON.parse(process.argv[2] ?? '') as PeerCallerOptions
const files = await new IdentityFiles(dataRoot).load()
if (!files) throw new Error(`${dataRoot} has no certificate`)
let hasPortFailed = false
using peers = new PeerNode({
  identity: fixedIdentity({ ...files, nodeId, clusterId }),
  listenAddress: { host: '127.0.0.1', port: 0 },
  manager: () => undefined,
  listManagers: () => [manager],
  findHandler: () => undefined,
  clock: systemClock,
  ids: idSource(systemRng),
  log: { ...nullLogger, debug: () => void (hasPortFailed = true) },
})
for await (const line of createInterface(process.stdin)) {
  hasPortFailed = false
  const request = { nodeId: line, service: 'none', request: {} }
  const answer = await peers.client.open(request, new AbortController().signal).then(() => 'opened', messageOf)
  process.stdout.write(`${JSON.stringify({ answer, hasPortFailed })}\n`)
}
