import { strict as assert } from 'node:assert'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { IdentityFiles } from '#agent/identity/identity-files.js'
import { joinCluster, type IssuedIdentity } from '#agent/identity/join.js'
import { NodeIdentity } from '#agent/identity/node-identity.js'
import { ManagerList } from '#agent/managers.js'
import { Reporter } from '#agent/reporter.js'
import { Session } from '#agent/session.js'
import { must } from '#base/assert.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { Manager } from '#manager/manager.js'
import { foundCluster } from '#manager/trust/ca/found-cluster.js'
import type { Cluster } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { issuerOf } from '#pki/issuer.js'
import { parseJoinToken } from '#pki/join-token.js'
import { createRootCa, pemOf, rootDigest, splitPem, type SigningCa } from '#pki/root-ca.js'
import { generateKeyPair, privateKeyPem, signingAlgorithm, x509 } from '#pki/x509.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { eventually } from '#test/support/eventually.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { caService } from '#wire/services/ca-service.js'
import { clientOf } from '#wire/transport.js'

const noRotation = { workerToken: false, managerToken: false, managerUnlockKey: false }

/** Moves a real manager and real agent sessions over loopback from one root CA to another. */
describe('a rotation of the root CA', function () {
  this.timeout(60_000)
  let scope: Scope
  let started: Manager
  let address: string
  const ids = idSource(systemRng)
  const deps = { clock: systemClock, rng: systemRng, log: nullLogger }

  async function folder(): Promise<string> {
    const path = await mkdtemp(join(tmpdir(), 'skep-root-'))
    scope.defer(() => rm(path, { recursive: true, force: true }))
    return path
  }

  /** Runs the agent of a node until the returned scope is disposed. */
  function agent(identity: NodeIdentity): Scope {
    const alive = new Scope()
    scope.use(alive)
    const connections = alive.use(new ConnectionPool(identity, systemClock))
    // The manager does not advertise the port that the system chose, so its list of managers is ignored.
    const managers = Object.assign(new ManagerList(systemRng, [{ nodeId: '', address, weight: 1 }]), {
      update: () => undefined,
    })
    const session = new Session({
      ...deps,
      identity,
      managers,
      connections,
      consumer: { onAssignments: async () => undefined },
      reporter: new Reporter(),
      describe: async () => {
        const { certPem, rootsPem } = identity.current()
        const { subject, publicKey } = await issuerOf(certPem, rootsPem)
        const tls = { trustRootPem: rootsPem, issuerSubject: subject, issuerPublicKey: publicKey }
        return {
          hostname: 'h',
          platform: { architecture: 'x86_64', os: 'linux' },
          resources: { nanoCpus: 1, memoryBytes: 1, generic: [] },
          engineVersion: '',
          engineLabels: {},
          plugins: [],
          tls,
        }
      },
      advertiseAddress: '',
    })
    alive.defer(identity.onChange(() => session.refresh()))
    const work = [
      session.run(alive.signal),
      identity.keepRenewed(() => clientOf(caService, connections.to(address)), alive.signal),
    ]
    alive.defer(() => Promise.all(work))
    return alive
  }

  const cluster = (): Promise<Cluster> => started.control.getCluster()
  const joinAsWorker = async (): Promise<IssuedIdentity> =>
    joinCluster({
      token: (await cluster()).rootCa.joinTokens.worker,
      managers: [address],
      availability: 'active',
      clock: systemClock,
      signal: scope.signal,
    })
  const adopt = async (issued: Parameters<typeof NodeIdentity.adopt>[1]) =>
    NodeIdentity.adopt({ ...deps, files: new IdentityFiles(await folder()) }, issued)
  async function change(edit: (ca: Cluster['spec']['ca']) => Partial<Cluster['spec']['ca']>): Promise<Cluster> {
    const { meta, spec } = await cluster()
    return started.control.updateCluster(meta.version, { ...spec, ca: { ...spec.ca, ...edit(spec.ca) } }, noRotation)
  }
  const settled = () =>
    eventually('the rotation is complete', async () => ((await cluster()).rootCa.rotation ? undefined : cluster()), {
      timeoutMs: 20_000,
    })

  let own: NodeIdentity
  beforeEach(async () => {
    scope = new Scope()
    const founded = await foundCluster({
      spec: defaultClusterSpec(),
      defaultAddressPool: ['10.0.0.0/8'],
      subnetSize: 24,
      dataPathPort: 4789,
      availability: 'active',
      address: '127.0.0.1',
      nowMs: systemClock.nowMs(),
      ids,
    })
    own = await adopt(founded.identity)
    const options = {
      dir: join(await folder(), 'raft'),
      identity: own,
      listenAddress: '127.0.0.1:0',
      advertiseAddress: '127.0.0.1:2377',
      ids,
      ...deps,
    }
    started = scope.use(await Manager.start({ ...options, start: { kind: 'found', founded } }))
    address = `127.0.0.1:${started.port}`
    await started.leaderKnown(scope.signal)
    agent(own)
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  it('waits for every node before it drops the old root and its join tokens', async () => {
    const worker = await adopt(await joinAsWorker())
    const firstRun = agent(worker)
    await eventually(
      'the worker is ready',
      async () => (await started.control.getNode(worker.nodeId)).status.state === 'ready',
    )
    await firstRun[Symbol.asyncDispose]()

    const before = (await cluster()).rootCa
    const { rootCa } = await change(({ forceRotate }) => ({ forceRotate: forceRotate + 1 }))
    assert.deepEqual(
      [rootCa.certPem, rootCa.joinTokens, rootCa.lastForcedRotation],
      [before.certPem, before.joinTokens, 1],
    )
    const to = must(rootCa.rotation, 'the rotation starts at once')
    await eventually(
      'the manager shows the new root',
      async () => (await issuerOf(own.current().certPem, to.certPem).catch(() => undefined)) !== undefined,
    )
    // A node that joins during the rotation trusts both roots.
    const late = await adopt(await joinAsWorker())
    assert.equal(splitPem(late.rootsPem).length, 2)
    agent(late)
    await eventually(
      'the node that joined during the rotation is ready',
      async () => (await started.control.getNode(late.nodeId)).status.state === 'ready',
    )
    assert.deepEqual((await cluster()).rootCa.rotation, to, 'the rotation waits for the node that is away')

    agent(worker)
    const after = (await settled()).rootCa
    assert.deepEqual([after.certPem, after.keyPem, after.digest], [to.certPem, to.keyPem, rootDigest(to.certPem)])
    for (const role of ['worker', 'manager'] as const)
      assert.equal(parseJoinToken(after.joinTokens[role]).rootDigest, after.digest)
    for (const identity of [own, worker, late]) {
      await eventually('the new root alone is trusted', () => identity.rootsPem === after.certPem)
      await issuerOf(identity.current().certPem, after.certPem)
    }
    const next = await adopt(await joinAsWorker())
    agent(next)
    await eventually(
      'a node with the new token is ready',
      async () => (await started.control.getNode(next.nodeId)).status.state === 'ready',
    )
    assert.deepEqual((await change(() => ({}))).rootCa, after, 'an unchanged spec starts no new rotation')
  })

  it('can lead to a given CA, whose key is never shown', async () => {
    const mine = await createRootCa(systemClock.nowMs())
    const { spec } = await change(() => ({
      signingCaCertPem: mine.certPem,
      signingCaKeyPem: mine.keyPem,
      forceRotate: 1,
    }))
    assert.deepEqual([spec.ca.signingCaCertPem, spec.ca.signingCaKeyPem], [mine.certPem, ''])
    assert.equal((await settled()).rootCa.certPem, mine.certPem)
    // Clients send back the spec that they received, without the key. That does not start a rotation.
    assert.equal((await change(() => ({ nodeCertExpiryNs: 7200e9 }))).rootCa.rotation, undefined)
    const forced = await change(({ forceRotate }) => ({ forceRotate: forceRotate + 1 }))
    assert.ok(forced.rootCa.rotation)
    assert.equal(forced.spec.ca.signingCaCertPem, '')
  })

  it('is cancelled by giving the current root, and replaced by giving another', async () => {
    const { rootCa } = await cluster()
    const away = await adopt(await joinAsWorker())
    const mine = await createRootCa(systemClock.nowMs())
    const first = await change(() => ({ forceRotate: 1 }))
    const second = await change(() => ({ signingCaCertPem: mine.certPem, signingCaKeyPem: mine.keyPem }))
    assert.notEqual(first.rootCa.rotation?.certPem, mine.certPem)
    assert.equal(second.rootCa.rotation?.certPem, mine.certPem)
    await eventually(
      'the manager shows the other root',
      async () => (await issuerOf(own.current().certPem, mine.certPem).catch(() => undefined)) !== undefined,
    )
    const cancelled = await change(() => ({ signingCaCertPem: rootCa.certPem, signingCaKeyPem: rootCa.keyPem }))
    assert.deepEqual(
      [cancelled.rootCa.rotation, cancelled.rootCa.certPem, cancelled.rootCa.joinTokens],
      [undefined, rootCa.certPem, rootCa.joinTokens],
    )
    // Certificates signed by the abandoned root still lead to the old one.
    await eventually('the old root alone is trusted', () => own.rootsPem === rootCa.certPem)
    agent(away)
    await eventually('both are ready', async () => {
      const nodes = await started.control.listNodes()
      return nodes.length === 2 && nodes.every((node) => node.status.state === 'ready')
    })
  })

  it('refuses a CA that cannot sign', async () => {
    const [one, two] = [await createRootCa(systemClock.nowMs()), await createRootCa(systemClock.nowMs())]
    const old = await expiredRoot()
    const { certPem } = own.current()
    for (const [ca, message] of [
      [{ signingCaCertPem: one.certPem, signingCaKeyPem: two.keyPem }, /do not belong together/],
      [{ signingCaCertPem: one.certPem }, /without its key/],
      [{ signingCaKeyPem: one.keyPem }, /without its certificate/],
      [{ signingCaCertPem: certPem, signingCaKeyPem: own.current().keyPem }, /is not a root/],
      [{ signingCaCertPem: one.certPem + two.certPem, signingCaKeyPem: one.keyPem }, /one certificate/],
      [{ signingCaCertPem: old.certPem, signingCaKeyPem: old.keyPem }, /not now/],
    ] as const) {
      await assert.rejects(
        change(() => ca),
        { kind: 'invalid', message },
        String(message),
      )
    }
  })
})

async function expiredRoot(): Promise<SigningCa> {
  const library = await x509()
  const keys = await generateKeyPair()
  const certificate = await library.X509CertificateGenerator.createSelfSigned({
    name: 'CN=old',
    keys,
    notBefore: new Date(0),
    notAfter: new Date(Date.now() - 3600_000),
    signingAlgorithm,
    extensions: [new library.BasicConstraintsExtension(true, undefined, true)],
  })
  return { certPem: pemOf(certificate), keyPem: await privateKeyPem(keys.privateKey) }
}
