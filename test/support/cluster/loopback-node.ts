import { strict as assert } from 'node:assert'
import { Reporter } from '#agent/reporter.js'
import type { SwarmInitOptions } from '#api/swarm/backend.js'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { AgentSide } from '#node/agent-side.js'
import { SwarmNode } from '#node/swarm-node.js'
import { issuerOf } from '#pki/issuer.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { HostPeers } from '#wire/peer/peers.js'
import { freePort } from '../free-port.js'
import { testNode } from './manager-loops.js'

/** A real node of a swarm, with an agent that does nothing. */
export function loopbackNode(dataRoot: string, clock: Clock = systemClock, engineId = dataRoot): SwarmNode {
  const agent: AgentSide = {
    consumer: { onAssignments: () => Promise.resolve() },
    networks: { onNetworks: () => undefined },
    reporter: new Reporter(),
    peers: new HostPeers(),
    begin: () => Promise.resolve(),
    end: () => Promise.resolve(),
    clear: () => Promise.resolve(),
    describe: async (certPem, trustRootPem) => {
      const { subject, publicKey } = await issuerOf(certPem, trustRootPem)
      const tls = { trustRootPem, issuerSubject: subject, issuerPublicKey: publicKey }
      return { ...must(testNode('here').description, 'it is described'), tls }
    },
    answer: () => Promise.reject(new Error('not expected')),
    publishLogs: () => Promise.resolve(),
  }
  return new SwarmNode({
    dataRoot,
    engineId,
    agent,
    tunnelServices: () => assert.fail('no manager asks for a tunnel'),
    defaultAdvertiseAddress: '',
    clock,
    rng: systemRng,
    ids: idSource(systemRng),
    log: nullLogger,
  })
}

/** The options of `swarm init` for a free port of loopback. */
export async function loopbackOptions(): Promise<SwarmInitOptions> {
  const address = `127.0.0.1:${await freePort()}`
  return {
    listenAddr: address,
    advertiseAddr: address,
    dataPathAddr: '',
    dataPathPort: 0,
    defaultAddrPool: [],
    subnetSize: 0,
    forceNewCluster: false,
    availability: 'active',
    spec: defaultClusterSpec(),
  }
}
