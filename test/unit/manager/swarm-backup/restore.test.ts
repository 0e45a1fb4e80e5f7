import { strict as assert } from 'node:assert'
import { createServer } from 'node:https'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { idSource } from '#base/id.js'
import { nextRootCa } from '#manager/control/root-rotation.js'
import { peerOf } from '#manager/dispatcher/network-rows.js'
import { recordEvents } from '#manager/history/record.js'
import { finishSteps } from '#manager/store/steps.js'
import type { Transaction } from '#manager/store/transaction.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import type { WriteTx } from '#manager/store/store.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { readBackup, writeBackup } from '#manager/swarm-backup/backup-file.js'
import { restoreCluster } from '#manager/swarm-backup/restore.js'
import { takeBackup } from '#manager/swarm-backup/take-backup.js'
import { foundCluster, type FoundedCluster } from '#manager/trust/ca/found-cluster.js'
import type { Cluster } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { currentRelease } from '#model/release.js'
import { TaskState } from '#model/task-state.js'
import { createCsr } from '#pki/csr.js'
import { issueNodeCertificate, verifyNodeCertificate } from '#pki/node-certificate.js'
import { parseCertificate } from '#pki/root-ca.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { network, task, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'
import { member, request } from '../stacks/fixture.js'

describe('the state of a restored swarm', function () {
  this.timeout(60_000)
  const ids = idSource(systemRng)
  const passphrase = 'word'
  const description = must(testNode('new').description, 'it is described')
  let founded: FoundedCluster
  let store: MemoryStore

  const createStore = (): MemoryStore =>
    new MemoryStore({ propose: () => assert.fail('only the fork is used') }, wireChangeCodec, systemClock).fork()
  const changeCluster = (change: (cluster: Cluster) => Partial<Cluster>): Promise<void> =>
    store.update((tx: WriteTx) => {
      const cluster = must(tx.list('cluster')[0], 'there is a cluster')
      tx.update('cluster', { ...cluster, ...change(cluster) })
    })
  const take = (confirmRead: () => Promise<void> = () => Promise.resolve()): AsyncIterable<Uint8Array> =>
    takeBackup(
      { store, raft: { confirmRead }, identity: { current: () => founded.identity }, clock: systemClock },
      passphrase,
    )
  const writeCheaply = (identity?: FoundedCluster['identity']): AsyncIterable<Uint8Array> => {
    const header = { release: currentRelease, clusterId: founded.cluster.id, timeMs: 0, isConfirmed: true }
    return writeBackup(
      { ...header, index: store.view().index, ...(identity && { identity }) },
      store.snapshot(),
      passphrase,
      4,
    )
  }

  async function restore(file = writeCheaply()) {
    const restored = await restoreCluster({
      file,
      passphrase,
      ids,
      availability: 'pause',
      address: '192.0.2.2',
      clock: systemClock,
      describe: () => Promise.resolve(description),
      signal: new AbortController().signal,
    })
    const next = createStore()
    await next.restore(restored.snapshot.index, restored.snapshot.chunks)
    return { ...restored, view: next.view() }
  }

  beforeEach(async () => {
    founded = await foundCluster({
      spec: defaultClusterSpec(),
      defaultAddressPool: [],
      subnetSize: 24,
      dataPathPort: 4789,
      availability: 'active',
      address: '192.0.2.1',
      nowMs: Date.now(),
      ids,
    })
    store = createStore()
    await store.update((tx) => {
      tx.create('cluster', founded.cluster)
      tx.create('node', {
        ...founded.node,
        description: { ...description, dataPathAddress: '192.0.2.9', dataPathProbePort: 7946 },
      })
    })
  })

  it('has the history of its stacks', async () => {
    const { control } = controlFixture(undefined, { store })
    await store.update((tx) => {
      for (const node of tx.list('node')) tx.update('node', { ...node, description })
    })
    for (const image of ['web:1', 'web:2']) await control.apply(request({ services: [member('web', image)] }))
    const { view } = await restore()
    assert.equal(view.get('stack', 'shop')?.revisions.length, 2)
    assert.deepEqual(view.list('stackEntry'), store.view().list('stackEntry'))
  })

  it('has the events of the backup, followed by those of the restore', async () => {
    await store.update((tx) => {
      tx.create('network', network('back'))
      finishSteps(recordEvents(tx as Transaction))
    })
    const { view } = await restore()
    assert.deepEqual(
      view.list('event').map(({ event }) => [event.table, event.attributes['state.new'] ?? event.action].join(' ')),
      ['network create', 'node create', 'node down'],
    )
  })

  it('says which alert channels it goes on calling, without their URLs', async () => {
    const channel = { id: 'a', name: 'alive', url: 'https://ping.example/token', isHeartbeat: true }
    await store.update((tx) => tx.create('alertChannel', channel))
    const notes = (await restore()).notes.join('\n')
    assert.match(notes, /channels of the old one: alive\./)
    assert.doesNotMatch(notes, /ping\.example/)
  })

  it('has no address of an old node, and the new one as it was asked for', async () => {
    const { view, identity } = await restore()
    const old = must(view.get('node', founded.node.id), 'it stays')
    assert.deepEqual(peerOf(old), { nodeId: old.id, hostname: description.hostname, address: '' })
    assert.equal(view.get('node', identity.nodeId)?.spec.availability, 'pause')
  })

  it('gives up the tasks that ran, frees their slots, and keeps those that had ended', async () => {
    const never = taskSpec({ restart: { condition: 'none', delayNs: 0, maxAttempts: 0, windowNs: 0 } })
    await store.update((tx) => {
      const add = (id: string, state: TaskState, over: Parameters<typeof task>[1] = {}): void => {
        const base = task(id, { serviceId: id as ServiceId, slot: 1, desiredState: TaskState.running, ...over })
        tx.create('task', { ...base, nodeId: founded.node.id as NodeId, status: { ...base.status, state } })
      }
      add('web', TaskState.running)
      add('never', TaskState.running, { spec: never })
      add('done', TaskState.complete, { spec: never, desiredState: TaskState.shutdown })
      add('job', TaskState.running, { spec: never, desiredState: TaskState.complete })
      add('attachment', TaskState.running, { serviceId: '', slot: 0 })
    })
    const { view } = await restore()
    const states = view.list('task').map(({ id, status, desiredState }) => [id, status.state, desiredState])
    assert.deepEqual(states, [
      ['done', TaskState.complete, TaskState.shutdown],
      ['job', TaskState.orphaned, TaskState.complete],
      ['never', TaskState.orphaned, TaskState.remove],
      ['web', TaskState.orphaned, TaskState.shutdown],
    ])
  })

  it('goes on with a rotation of the root, with a certificate that nodes of both roots accept', async () => {
    const cluster = must(store.view().list('cluster')[0], 'there is a cluster')
    const rootCa = await nextRootCa(
      cluster,
      { ...cluster.spec, ca: { ...cluster.spec.ca, forceRotate: 1 } },
      Date.now(),
    )
    await changeCluster(() => ({ rootCa }))
    const { identity, notes } = await restore()
    for (const rootPem of [rootCa.certPem, must(rootCa.rotation, 'it rotates').certPem])
      assert.equal(verifyNodeCertificate(identity.certPem, identity.keyPem, rootPem, Date.now()).role, 'manager')
    assert.match(notes.join(), /rotation of the root CA/)
  })

  it('gets its certificate from an external CA, as the manager that wrote the backup', async () => {
    const { rootCa, id: clusterId } = founded.cluster
    const own = await createCsr()
    const lasting = { clusterId, validityMs: 3_600_000, nowMs: Date.now() }
    const cert = await issueNodeCertificate(rootCa, {
      ...lasting,
      csrPem: own.csrPem,
      nodeId: 'localhost',
      role: 'worker',
    })
    const tls = { cert, key: own.keyPem, ca: rootCa.certPem, requestCert: true }
    const server = createServer(tls, (request, response) => {
      void json(request).then(async (body) => {
        const { certificate_request: csrPem, subject } = body as {
          certificate_request: string
          subject: { CN: string }
        }
        const asked = { ...lasting, csrPem, nodeId: subject.CN }
        const certificate = await issueNodeCertificate(rootCa, { ...asked, role: 'manager' })
        response.end(JSON.stringify({ success: true, result: { certificate } }))
      })
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    try {
      const url = `https://localhost:${(server.address() as AddressInfo).port}/sign`
      await changeCluster(({ spec }) => ({
        rootCa: { ...rootCa, keyPem: '' },
        spec: { ...spec, ca: { ...spec.ca, externalCas: [{ protocol: 'cfssl', url, options: {}, caCertPem: '' }] } },
      }))
      const { identity } = await restore(take())
      assert.ok(parseCertificate(identity.certPem).verify(parseCertificate(rootCa.certPem).publicKey))
    } finally {
      await once(server.close(), 'close')
    }
    await assert.rejects(restore(writeCheaply(founded.identity)), /external CA did not sign.*has to reach it/)
  })

  it("says if its manager had no majority, and has no manager's key where the swarm has its root's", async () => {
    const { header, summary } = await readBackup(
      take(() => Promise.reject(new Error('no leader'))),
      passphrase,
    )
    assert.deepEqual([summary.Confirmed, header.identity], [false, undefined])
  })
})
