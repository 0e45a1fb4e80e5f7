import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { explainExpiry, graceFaults } from '#manager/monitoring/problems/expiry-faults.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { foundCluster, type FoundedCluster } from '#manager/trust/ca/found-cluster.js'
import { Returns } from '#manager/trust/ca/returns.js'
import type { Cluster } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { nodeSubject } from '#model/monitoring/problem.js'
import type { Node, NodeRole } from '#model/node.js'
import { createCsr } from '#pki/csr.js'
import { issueNodeCertificate, readNodeCertificate, type IssueOptions } from '#pki/node-certificate.js'
import { createReturnProof, keyDigestOf } from '#pki/return-proof.js'
import { createRootCa, type SigningCa } from '#pki/root-ca.js'
import { systemRng } from '#sys/system-rng.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import type { ReturnResponse } from '#wire/services/return-service.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { MemoryCluster, testCodec } from '#test/support/cluster/memory-cluster.js'

const dayMs = 24 * 3600_000

interface Held {
  certPem: string
  keyPem: string
  csrPem: string
}

describe('the return of a node', () => {
  let founded: FoundedCluster
  let store: MemoryStore
  let clock: ManualClock
  let returns: Returns
  let isLeader: boolean
  let held: Held

  async function issue(ageDays: number, over: Partial<IssueOptions> = {}, ca?: SigningCa): Promise<Held> {
    const { csrPem, keyPem } = await createCsr()
    const { id: clusterId, rootCa } = founded.cluster
    const usual = { csrPem, clusterId, nodeId: 'n', role: 'manager', validityMs: 90 * dayMs } as const
    const certPem = await issueNodeCertificate(ca ?? rootCa, {
      ...usual,
      nowMs: clock.nowMs() - ageDays * dayMs,
      ...over,
    })
    return { certPem, keyPem, csrPem }
  }

  const stored = (): Node => must(store.view().get('node', 'n'), 'it is a member')
  const changeNode = (change: (node: Node) => Partial<Node>): Promise<void> =>
    store.update((tx) => tx.update('node', { ...stored(), ...change(stored()) }))
  const changeCluster = (change: (cluster: Cluster) => Partial<Cluster>): Promise<void> =>
    store.update((tx) => {
      const cluster = must(tx.list('cluster')[0], 'a cluster')
      tx.update('cluster', { ...cluster, ...change(cluster) })
    })
  const record = ({ certPem }: Held, role: NodeRole = 'manager'): Promise<void> =>
    changeNode(({ spec, certificate }) => ({
      spec: { ...spec, role },
      certificate: { ...certificate, role, certificatePem: certPem },
    }))

  function send(certificatePem: string, csrPem: string): Promise<ReturnResponse> {
    const call = { caller: undefined, remoteAddress: 'a', signal: new AbortController().signal, forwardedBy: undefined }
    return returns.handlers().ask({ certificatePem, csrPem }, call)
  }

  /** The role in the interim certificate, or the refusal. */
  async function ask({ certPem, keyPem }: Held, hasConsent = false): Promise<string> {
    const { state, certificatePem } = await send(certPem, await createReturnProof(keyPem, hasConsent))
    if (state !== 'issued') return state
    assert.equal(keyDigestOf(certificatePem), keyDigestOf(certPem))
    return readNodeCertificate(certificatePem).role
  }

  beforeEach(async () => {
    clock = new ManualClock(Math.floor(Date.now() / 1000) * 1000)
    founded = await foundCluster({
      spec: defaultClusterSpec(),
      defaultAddressPool: ['10.0.0.0/8'],
      subnetSize: 24,
      dataPathPort: 4789,
      availability: 'active',
      address: '10.0.0.1',
      nowMs: clock.nowMs(),
      ids: idSource(systemRng),
    })
    const raft = new MemoryCluster()
    store = new MemoryStore(raft, testCodec, clock)
    raft.add(store)
    await store.update((tx) => {
      tx.create('cluster', founded.cluster)
      tx.create('node', founded.node)
      tx.create('node', testNode('n', { status: { state: 'down', message: '', address: '10.0.0.2' } }))
    })
    isLeader = true
    returns = new Returns({
      identity: fixedIdentity(founded.identity),
      store,
      raft: { isMember: (id) => store.view().get('node', id)?.spec.role === 'manager' },
      leadership: { current: () => (isLeader ? { self: true } : undefined), term: () => 1, onChange: () => () => 0 },
      clock,
      log: nullLogger,
    })
    held = await issue(100)
    await record(held)
  })

  it('needs the key of a certificate that this swarm has signed', async () => {
    const other = await issue(100, {}, await createRootCa(clock.nowMs()))
    await assert.rejects(ask({ ...held, keyPem: other.keyPem }), { message: /not for the key of the certificate/ })
    await assert.rejects(send(held.certPem, held.csrPem), { message: /not a request to return/ })
    await assert.rejects(send('text', held.csrPem), { kind: 'invalid' })
    assert.equal(await ask(other), 'removed')
    assert.equal(await ask(await issue(95, { clusterId: 'other' })), 'removed')
    const { certificatePem } = await send(held.certPem, await createReturnProof(held.keyPem, false))
    assert.equal(readNodeCertificate(certificatePem).notAfterMs, clock.nowMs() + 3600_000)
  })

  it('has a grace of three lifetimes, and then needs a consent that is at most a week old', async () => {
    await clock.advance(260 * dayMs - 1000)
    assert.equal(await ask(held), 'manager')
    await clock.advance(1000)
    assert.deepEqual([await ask(held), await ask(held, true)], ['late', 'late'])
    const readmittedUntilMs = clock.nowMs() + 7 * dayMs
    await changeNode(({ certificate }) => ({ certificate: { ...certificate, readmittedUntilMs } }))
    assert.equal(await ask(held), 'manager')
    await clock.advance(7 * dayMs)
    assert.equal(await ask(held), 'late')
  })

  it('has a shorter grace with shorter certificates', async () => {
    await changeCluster(({ spec }) => ({ spec: { ...spec, ca: { ...spec.ca, nodeCertExpiryNs: 3 * dayMs * 1e6 } } }))
    assert.equal(await ask(held), 'late')
  })

  it('accepts the key from before a renewal only until the node has used the new one', async () => {
    const use = ({ certPem }: Held): Promise<void> =>
      changeNode(({ description }) => ({
        description: { ...must(description, 'one'), keyDigest: keyDigestOf(certPem) },
      }))
    const next = await issue(97)
    await use(held)
    await record(next)
    assert.deepEqual([await ask(held), await ask(next)], ['manager', 'manager'])
    await use(next)
    assert.deepEqual([await ask(held), await ask(held, true), await ask(next)], ['replaced', 'replaced', 'manager'])
  })

  it('accepts a certificate that is newer than the store, but not one that only seems so', async () => {
    assert.equal(await ask(await issue(95)), 'manager')
    assert.equal(await ask(await issue(-1000)), 'replaced')
    assert.equal(await ask(await issue(101, { validityMs: 99 * dayMs })), 'replaced')
    assert.equal(await ask(await issue(99.9, { validityMs: 3600_000 })), 'replaced')
  })

  it('gives a demoted manager, and a promoted worker, the certificate of a worker', async () => {
    await record(held, 'worker')
    assert.equal(await ask(held), 'worker')
    const ofWorker = await issue(100, { role: 'worker' })
    await record(ofWorker, 'manager')
    assert.equal(await ask(ofWorker), 'worker')
  })

  it('is decided without a leader only for other managers', async () => {
    isLeader = false
    assert.equal(await ask(held), 'manager')
    assert.equal(await ask(await issue(100, { nodeId: 'unknown' })), 'no-leader')
    await clock.advance(100 * dayMs)
    assert.equal(await ask({ ...founded.identity, csrPem: '' }, true), 'no-leader')
    await clock.advance(300 * dayMs)
    assert.deepEqual([await ask(held), await ask(held, true)], ['late', 'manager'])
    {
      using _consent = returns.consent((id) => id === 'n')
      assert.equal(await ask(held), 'manager')
    }
    assert.equal(await ask(held), 'late')
    await record(held, 'worker')
    assert.equal(await ask(held, true), 'no-leader')
    await changeCluster(() => ({ blacklistedCertificates: { [stored().id]: { expiryMs: 0 } } }))
    assert.equal(await ask(held, true), 'removed')
  })

  it('is signed by the external CA if only that has the key of the root', async () => {
    await using scope = new Scope()
    const { certPem: cert, keyPem: key } = await issue(0, { nodeId: 'localhost' })
    const server = createServer({ cert, key }, (request, response) => {
      void json(request).then(async (body) => {
        const { certPem } = await issue(0, { csrPem: (body as { certificate_request: string }).certificate_request })
        response.end(JSON.stringify({ success: true, result: { certificate: certPem } }))
      })
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    scope.defer(() => void server.close())
    const url = `https://localhost:${(server.address() as AddressInfo).port}/api/v1/cfssl/sign`
    await changeCluster(({ rootCa }) => ({ rootCa: { ...rootCa, keyPem: '' } }))
    assert.equal(await ask(held), 'failed')
    const externalCas = [{ protocol: 'cfssl', url, options: {}, caCertPem: '' }]
    await changeCluster(({ spec }) => ({ spec: { ...spec, ca: { ...spec.ca, externalCas } } }))
    assert.equal(await ask(held), 'manager')
  })

  it('is explained by the problems of a node that is down, with a warning a month before the grace ends', async () => {
    const explain = (days: number): string => {
      const down = { code: 'node-down', level: 'problem', message: 'n is down.', nodeId: 'n' } as const
      const [view, nowMs] = [store.view(), clock.nowMs() + (days - 100) * dayMs]
      const { message = '', remedy = '' } = explainExpiry(view, [], { ...down, subject: nodeSubject(stored()) }, nowMs)
      return [message, remedy, ...graceFaults(view, nowMs).map((fault) => fault.message)].join(' ').trim()
    }
    assert.equal(explain(89), '')
    assert.match(explain(329), /it gets another when it connects\.$/)
    assert.match(explain(331), /n can return by itself only until \d{4}-/)
    assert.match(explain(361), /too long ago .* Run "skep swarm ca --readmit n", and start skepd there\.$/)
  })
})
