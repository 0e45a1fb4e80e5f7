import { strict as assert } from 'node:assert'
import { mkdtemp, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { IdentityFiles } from '#agent/identity/identity-files.js'
import { joinCluster } from '#agent/identity/join.js'
import { NodeIdentity } from '#agent/identity/node-identity.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Scope } from '#base/scope.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { Authority } from '#manager/trust/ca/authority.js'
import { foundCluster, type FoundedCluster } from '#manager/trust/ca/found-cluster.js'
import { signingLoop } from '#manager/trust/ca/signing-loop.js'
import { isBlacklisted } from '#manager/trust/ca/trust.js'
import type { Cluster } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { createCsr } from '#pki/csr.js'
import { createJoinToken } from '#pki/join-token.js'
import { createRootCa, crossSign, splitPem } from '#pki/root-ca.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryCluster, testCodec } from '#test/support/cluster/memory-cluster.js'
import { ConnectionPool, joiningConnection } from '#wire/grpc/grpc-client.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { caService } from '#wire/services/ca-service.js'
import { clientOf, servedMethods } from '#wire/transport.js'

/** A manager's CA on a real port, with a store in memory. */
class TestAuthority {
  readonly ids = idSource(systemRng)
  readonly store: MemoryStore
  founded!: FoundedCluster
  server!: GrpcServer

  private signing: StoreLoop | undefined

  constructor(private readonly scope: Scope) {
    const raft = new MemoryCluster()
    this.store = new MemoryStore(raft, testCodec, systemClock)
    raft.add(this.store)
  }

  async start(): Promise<this> {
    this.founded = await foundCluster({
      spec: defaultClusterSpec(),
      defaultAddressPool: ['10.0.0.0/8'],
      subnetSize: 24,
      dataPathPort: 4789,
      availability: 'active',
      address: '127.0.0.1',
      nowMs: systemClock.nowMs(),
      ids: this.ids,
    })
    await this.store.update((tx) => {
      tx.create('cluster', this.founded.cluster)
      tx.create('node', this.founded.node)
    })
    this.sign()
    this.server = await this.serve()
    return this
  }

  /** Starts to sign pending requests. */
  sign(): void {
    this.signing = this.scope.use(
      signingLoop({ store: this.store, clock: systemClock, rng: seededRng(1), ids: this.ids, log: nullLogger }),
    )
    this.signing.start()
  }
  async stopSigning(): Promise<void> {
    await this.signing?.[Symbol.asyncDispose]()
  }

  /** Serves the CA on one more port, as another manager does. */
  async serve(): Promise<GrpcServer> {
    const options = {
      address: '127.0.0.1:0',
      identity: fixedIdentity(this.founded.identity),
      isRevoked: (id: string) => isBlacklisted(this.cluster, id),
      clock: systemClock,
      log: nullLogger,
    }
    const { store, ids } = this
    return this.scope.use(
      await GrpcServer.listen(
        options,
        servedMethods(caService, new Authority({ store, ids, clock: systemClock }).handlers()),
      ),
    )
  }

  get address(): string {
    return `127.0.0.1:${this.server.port}`
  }
  get cluster(): Cluster {
    return this.store.view().list('cluster')[0] as Cluster
  }
  get tokens() {
    return this.cluster.rootCa.joinTokens
  }
  join(token: string, managers = [this.address]) {
    return joinCluster({
      token,
      managers,
      availability: 'active',
      clock: systemClock,
      signal: new AbortController().signal,
    })
  }
  change(cluster: (old: Cluster) => Cluster): Promise<void> {
    return this.store.update((tx) => tx.update('cluster', cluster(tx.list('cluster')[0] as Cluster)))
  }
}

describe('a node that joins a swarm', () => {
  let scope: Scope
  let authority: TestAuthority
  let folder: string
  beforeEach(async () => {
    scope = new Scope()
    folder = await mkdtemp(join(tmpdir(), 'skep-identity-'))
    scope.defer(() => rm(folder, { recursive: true, force: true }))
    authority = await new TestAuthority(scope).start()
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  const deps = (clock = systemClock) => ({
    files: new IdentityFiles(folder),
    clock,
    rng: seededRng(1),
    log: nullLogger,
  })

  it('receives its certificate even if it already has to renew it', async () => {
    const issued = await authority.join(authority.tokens.worker)
    await authority.store.update((tx) => {
      const node = tx.get('node', issued.nodeId)
      if (node) tx.update('node', { ...node, certificate: { ...node.certificate, state: 'renew', role: 'manager' } })
    })
    const connection = joiningConnection(authority.address, issued.rootsPem, systemClock)
    try {
      const answer = await clientOf(caService, connection).nodeCertificateStatus(
        { nodeId: issued.nodeId },
        { timeoutMs: 60_000 },
      )
      assert.deepEqual([answer.state, answer.certificatePem], ['issued', issued.certPem])
    } finally {
      connection[Symbol.dispose]()
    }
  })

  it('joins in the role of its token, and appears in the store', async () => {
    const worker = await authority.join(authority.tokens.worker)
    assert.equal(worker.role, 'worker')
    assert.equal(worker.clusterId, authority.cluster.id)
    const manager = await authority.join(authority.tokens.manager)
    assert.equal(manager.role, 'manager')
    const node = authority.store.view().get('node', worker.nodeId)
    assert.equal(node?.spec.role, 'worker')
    assert.equal(node?.certificate.state, 'issued')
    assert.equal(node?.status.address, '127.0.0.1')
    assert.equal(authority.store.view().list('node').length, 3)
  })

  it('is refused with an outdated release, and as a manager with the previous one once the upgrade has ended', async () => {
    const connection = scope.use(joiningConnection(authority.address, authority.cluster.rootCa.certPem, systemClock))
    const { csrPem } = await createCsr()
    const joinAs = (token: string, release?: string): Promise<unknown> =>
      clientOf(caService, connection).issueNodeCertificate({
        csrPem,
        token,
        availability: '',
        ...(release && { release }),
      })
    for (const token of [authority.tokens.manager, authority.tokens.worker]) {
      await assert.rejects(joinAs(token), { kind: 'conflict', message: /^this node's skep is too old/ })
      await assert.rejects(joinAs(token, '0.4.0'), { message: /runs skep 0.4.0, but .*: install skep 0.6.0 there/ })
    }
    assert.equal(authority.store.view().count('node'), 1)
    await assert.rejects(joinAs(authority.tokens.manager, '0.6.0'), {
      kind: 'conflict',
      message: /this node runs skep 0.6.0 and cannot be a manager, because the managers run 0.7.0/,
    })
    await joinAs(authority.tokens.worker, '0.6.0')
    await authority.change((cluster) => ({ ...cluster, managerReleaseMin: '0.6.0' }))
    await joinAs(authority.tokens.manager, '0.6.0')
    await authority.join(authority.tokens.manager)
  })

  it('is refused with the reason for a wrong, rotated, foreign or malformed token', async () => {
    const other = await new TestAuthority(scope).start()
    await assert.rejects(authority.join('SWMTKN-1-nonsense'), { kind: 'invalid', message: /^invalid join token/ })
    await assert.rejects(authority.join(other.tokens.worker), {
      kind: 'invalid',
      message: /remote CA does not match fingerprint. Expected: [0-9a-f]{64}/,
    })
    const old = authority.tokens.worker
    await authority.change((cluster) => ({
      ...cluster,
      rootCa: {
        ...cluster.rootCa,
        joinTokens: { ...cluster.rootCa.joinTokens, worker: createJoinToken(cluster.rootCa.digest) },
      },
    }))
    await assert.rejects(authority.join(old), {
      kind: 'invalid',
      message: /invalid join token: it is wrong or was rotated/,
    })
    await authority.join(authority.tokens.worker)
    const connection = scope.use(joiningConnection(authority.address, authority.cluster.rootCa.certPem, systemClock))
    const ca = clientOf(caService, connection)
    const { csrPem } = await createCsr()
    await assert.rejects(ca.issueNodeCertificate({ csrPem, token: other.tokens.worker, availability: '' }), {
      kind: 'invalid',
      message: /of another swarm/,
    })
    await assert.rejects(ca.issueNodeCertificate({ csrPem, token: '', availability: '' }), {
      kind: 'unauthorized',
      message: /join token is necessary/,
    })
    await assert.rejects(ca.issueNodeCertificate({ csrPem: 'x', token: authority.tokens.worker, availability: '' }), {
      kind: 'invalid',
      message: /CSR is malformed/,
    })
    await assert.rejects(
      ca.issueNodeCertificate({ csrPem: 'x'.repeat(9000), token: authority.tokens.worker, availability: '' }),
      { kind: 'invalid', message: /too long/ },
    )
    await assert.rejects(ca.issueNodeCertificate({ csrPem: 'x'.repeat(20_000), token: '', availability: '' }), {
      kind: 'invalid',
      message: /over the limit/,
    })
    await assert.rejects(ca.getUnlockKey({}), { kind: 'unauthorized' })
    await assert.rejects(ca.nodeCertificateStatus({ nodeId: 'none' }), { kind: 'notFound' })
    assert.equal(authority.store.view().list('node').length, 2)
  })

  it('tries the next manager if one does not answer, and reports if none does', async () => {
    const joined = await authority.join(authority.tokens.worker, ['127.0.0.1:1', authority.address])
    assert.equal(joined.manager, authority.address)
    await assert.rejects(authority.join(authority.tokens.worker, ['127.0.0.1:1']), {
      kind: 'unavailable',
      message: /could not join: cannot connect to 127\.0\.0\.1:1: .*its port is open/,
    })
  })

  it('can join although calls without a certificate are limited', async () => {
    const ca = clientOf(
      caService,
      scope.use(joiningConnection(authority.address, authority.cluster.rootCa.certPem, systemClock)),
    )
    const outcomes = await Promise.allSettled(Array.from({ length: 100 }, () => ca.getRootCaCertificate({})))
    const refused = outcomes.filter((one) => one.status === 'rejected')
    assert.ok(refused.length > 20 && refused.length < 60, `${refused.length} of 100 refused`)
    assert.equal((refused[0]?.reason as { kind?: string } | undefined)?.kind, 'exhausted')
    // A node that joins now retries until a call is accepted.
    assert.equal((await authority.join(authority.tokens.worker)).role, 'worker')
  })

  it('keeps its identity on disk, readable only by root and safe from a crash', async () => {
    const joined = await authority.join(authority.tokens.worker)
    assert.equal(await NodeIdentity.load(deps()), undefined)
    await NodeIdentity.adopt(deps(), joined)
    const path = (name: string) => join(folder, 'swarm', 'certificates', name)
    assert.equal((await stat(path('swarm-node.key'))).mode & 0o777, 0o600)
    assert.equal((await NodeIdentity.load(deps()))?.nodeId, joined.nodeId)
    // A crash between writing the new certificate and its key leaves these files.
    await rename(path('swarm-node.key'), path('swarm-node.key.next'))
    await writeFile(path('swarm-node.key'), (await createCsr()).keyPem)
    assert.equal((await NodeIdentity.load(deps()))?.current().keyPem, joined.keyPem)
    assert.equal(await readFile(path('swarm-node.key'), 'utf8'), joined.keyPem)
    await writeFile(path('swarm-node.key'), (await createCsr()).keyPem)
    await assert.rejects(NodeIdentity.load(deps()), { kind: 'internal', message: /not complete: restore the files/ })
  })

  it('renews its certificate, adopts a new role, and notifies its listeners', async () => {
    const identity = await NodeIdentity.adopt(deps(), await authority.join(authority.tokens.worker))
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    const ca = () => clientOf(caService, pool.to(authority.address))
    const before = identity.current().certPem
    const roles: string[] = []
    identity.onRole((role) => roles.push(role))
    await identity.renew(ca, new AbortController().signal)
    assert.notEqual(identity.current().certPem, before)
    assert.deepEqual(roles, [])
    await authority.store.update((tx) => {
      const node = tx.get('node', identity.nodeId)
      assert.ok(node)
      tx.update('node', {
        ...node,
        spec: { ...node.spec, role: 'manager' },
        certificate: { ...node.certificate, role: 'manager', state: 'renew' },
      })
    })
    const ended = new AbortController()
    const keeping = identity.keepRenewed(ca, ended.signal)
    identity.renewSoon()
    await eventually('the new role', () => roles.length === 1)
    assert.deepEqual([identity.role, roles], ['manager', ['manager']])
    assert.deepEqual(await ca().getUnlockKey({}), { key: new Uint8Array(), version: authority.cluster.meta.version })
    assert.equal((await NodeIdentity.load(deps()))?.role, 'manager')
    ended.abort()
    await keeping
  })

  it('gets its certificate from another manager if the one it asked is demoted', async () => {
    const identity = await NodeIdentity.adopt(deps(), await authority.join(authority.tokens.worker))
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    await authority.stopSigning()
    const demoted = await authority.serve()
    let chosen = demoted
    const before = identity.current().certPem
    const renewed = identity.renew(
      () => clientOf(caService, pool.to(`127.0.0.1:${chosen.port}`)),
      new AbortController().signal,
    )
    assert.ok(identity.renewing)
    await eventually(
      'the request is in the store',
      () => authority.store.view().get('node', identity.nodeId)?.certificate.state === 'pending',
    )
    // A manager that becomes a worker closes its server.
    await demoted[Symbol.asyncDispose]()
    chosen = authority.server
    authority.sign()
    await renewed
    assert.notEqual(identity.current().certPem, before)
    assert.ok(!identity.renewing)
  })

  it('renews its certificate within three days, and retries after a failure', async () => {
    const joined = await authority.join(authority.tokens.worker)
    const clock = new ManualClock(systemClock.nowMs())
    const identity = await NodeIdentity.adopt(deps(clock as typeof systemClock), joined)
    const triedAtMs: number[] = []
    const ended = new AbortController()
    const startMs = clock.nowMs()
    const keeping = identity.keepRenewed(() => {
      triedAtMs.push(clock.nowMs() - startMs)
      throw new Error('no manager answers')
    }, ended.signal)
    const dayMs = 24 * 3600_000
    await clock.advance(2 * dayMs)
    assert.equal(triedAtMs.length, 0)
    await clock.advance(2 * dayMs)
    assert.ok(triedAtMs.length > 100, `${triedAtMs.length} tries`)
    assert.ok((triedAtMs[0] as number) > 2 * dayMs && (triedAtMs[0] as number) <= 3 * dayMs)
    ended.abort()
    await clock.advance(1)
    await keeping
  })

  it('renews its certificate at once when its role changes, even between retries', async () => {
    const joined = await authority.join(authority.tokens.worker)
    const clock = new ManualClock(systemClock.nowMs())
    const identity = await NodeIdentity.adopt(deps(clock as typeof systemClock), joined)
    let tries = 0
    const ended = new AbortController()
    const keeping = identity.keepRenewed(() => {
      tries++
      throw new Error('no manager answers')
    }, ended.signal)
    identity.renewSoon('worker')
    await clock.advance(60 * 60_000)
    const before = tries
    assert.ok(before > 10)
    identity.renewSoon('worker')
    await clock.advance(0)
    assert.equal(tries, before)
    identity.renewSoon('manager')
    await clock.advance(0)
    assert.equal(tries, before + 1)
    identity.renewSoon('manager')
    await clock.advance(0)
    assert.equal(tries, before + 1)
    // The pauses are as short again as after a first failure.
    await clock.advance(5_000)
    assert.ok(tries >= before + 3)
    identity.renewSoon('worker')
    await clock.advance(0)
    ended.abort()
    await clock.advance(1)
    await keeping
  })

  it('reports a remedy if it was removed', async () => {
    const joined = await authority.join(authority.tokens.worker)
    const identity = await NodeIdentity.adopt(deps(), joined)
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    await authority.store.update((tx) => tx.remove('node', identity.nodeId))
    await assert.rejects(
      identity.renew(() => clientOf(caService, pool.to(authority.address)), new AbortController().signal),
      { kind: 'notFound', message: /not part of this swarm any more/ },
    )
    await authority.change((cluster) => ({
      ...cluster,
      blacklistedCertificates: { [identity.nodeId]: { expiryMs: identity.expiresAtMs } },
    }))
    await assert.rejects(
      identity.renew(() => clientOf(caService, pool.to(authority.address)), new AbortController().signal),
      { kind: 'unauthorized', message: /was removed from the swarm/ },
    )
  })

  it('trusts both the old and the new root during a rotation', async () => {
    const fresh = await createRootCa(systemClock.nowMs())
    const crossSignedPem = await crossSign(fresh.certPem, authority.cluster.rootCa, systemClock.nowMs())
    await authority.change((cluster) => ({
      ...cluster,
      rootCa: { ...cluster.rootCa, rotation: { ...fresh, crossSignedPem } },
    }))
    const joined = await authority.join(authority.tokens.worker)
    assert.equal(splitPem(joined.certPem).length, 2)
    assert.equal(splitPem(joined.rootsPem).length, 2)
    const identity = await NodeIdentity.adopt(deps(), joined)
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    // The server trusts only the old root.
    await identity.renew(() => clientOf(caService, pool.to(authority.address)), new AbortController().signal)
    let changes = 0
    identity.onChange(() => changes++)
    await identity.trustRoots(`${identity.rootsPem.replaceAll('-----BEGIN', '\n-----BEGIN')}\n`)
    assert.equal(changes, 0)
    await identity.trustRoots(fresh.certPem)
    assert.equal(changes, 1)
    assert.equal((await NodeIdentity.load(deps()))?.rootsPem, fresh.certPem)
    await assert.rejects(identity.trustRoots('nothing'), { kind: 'invalid' })
  })
})
