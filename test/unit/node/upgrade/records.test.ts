import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { networkStore } from '#daemon/host-parts.js'
import { EndpointTable } from '#engine/network/endpoint-table.js'
import type { KeptRecord } from '#engine/volume/kept/kept-record.js'
import type { TaskStatus } from '#model/task.js'
import { SwarmStateFile } from '#node/state-file.js'
import {
  upgradeKeptSet,
  upgradeScanSummary,
  upgradeStandbyCopy,
  upgradeTaskStatus,
} from '#node/upgrade/small-records.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('the records of a node from an earlier release', () => {
  it('keep the counts of a scan by 0.1.0, which is no longer current', () => {
    const summary = upgradeScanSummary({ source: 'db', counts: { high: 2 } })
    assert.deepEqual(summary, { source: 'unknown', counts: { high: 2 }, unchecked: [] })
    assert.equal(upgradeScanSummary(summary), summary)
  })

  it('count a snapshot of 0.5.0 as that of a deployment', () => {
    const set: KeptRecord = { id: 'a', stack: 'shop', kind: 'snapshot', timeMs: 1, expiresAtMs: 2, sources: [] }
    assert.deepEqual(upgradeKeptSet(set), { ...set, cause: 'deployment' })
    for (const other of [
      { ...set, cause: 'hourly' },
      { ...set, kind: 'replaced' as const },
    ])
      assert.equal(upgradeKeptSet(other), other)
  })

  it('lose a failure that 0.4.0 has left beside another error', () => {
    const status = {
      err: 'unhealthy container: no schema',
      failure: { kind: 'unhealthy', output: 'no schema' },
    } as TaskStatus
    assert.equal(upgradeTaskStatus(status), status)
    assert.deepEqual(upgradeTaskStatus({ ...status, err: 'task: non-zero exit (1)' }), {
      err: 'task: non-zero exit (1)',
    })
  })

  it('give a standby copy a version that is not empty, and keep one that it has', () => {
    const volume = { name: 'data', labels: {}, createdMs: 1, isEmpty: false, bytes: 9, inodes: 2 }
    const versioned = { ...volume, version: 'ab', isFullyCompared: true }
    const generation = { name: 'a' as const, momentMs: 5, roundId: 'r' }
    const copy = upgradeStandbyCopy({
      kept: ['old'],
      good: { ...generation, volumes: [versioned] },
      leaving: { ...generation, volumes: [volume] },
    })
    assert.deepEqual(copy, {
      kept: ['old'],
      good: { ...generation, volumes: [{ ...versioned, stamp: '' }] },
      leaving: { ...generation, volumes: [{ ...volume, version: '0', isFullyCompared: false, stamp: '' }] },
    })
    assert.equal(upgradeStandbyCopy(copy), copy)
  })
})

describe('the stored ports of a container', () => {
  const sandbox = { containerId: 'c', mode: { kind: 'own' } }
  const restriction = { allowedSubnets: ['192.0.2.0/24'] }
  const open = { containerPort: 80, protocol: 'tcp', hostIp: '0.0.0.0', hostPort: '8080' }
  const closed = { ...open, containerPort: 5432, hostPort: '5432', restriction }
  const publish = (binding: typeof open): object => ({
    ...binding,
    hostPort: Number(binding.hostPort),
    endpointId: 'e',
  })

  async function read(stored: object): Promise<unknown> {
    const bucket = new MemoryKeyValue().bucket('networks')
    await bucket.put('sandbox/c', { ...sandbox, ...stored })
    return new EndpointTable(networkStore(bucket)).sandbox('c')
  }

  it('include the private ones that 0.6.0 keeps apart, with their restrictions', async () => {
    const whole = { published: [open, closed].map(publish), bindings: [open, closed] }
    assert.deepEqual(await read({ published: [publish(open)], bindings: [open], whole }), { ...sandbox, ...whole })
    assert.deepEqual(await read(whole), { ...sandbox, ...whole })
  })

  it('get the bindings that they were published from', async () => {
    assert.deepEqual(await read({ published: [] }), { ...sandbox, published: [], bindings: [] })
    const published = [publish(open)]
    assert.deepEqual(await read({ published }), { ...sandbox, published, bindings: [open] })
  })
})

describe("the swarm's state file of 0.1.0", () => {
  let folder: string
  before(() => void (folder = mkdtempSync(join(tmpdir(), 'skep-state-'))))
  after(() => rmSync(folder, { recursive: true }))

  it('belongs to the first daemon that reads it', async () => {
    const stored = {
      listenAddress: '0.0.0.0:2377',
      advertiseAddress: '10.0.0.5:2377',
      dataPathAddress: '10.0.0.5',
      managers: [],
    }
    writeFileSync(join(folder, 'state.json'), JSON.stringify(stored))
    const load = (engineId: string): Promise<unknown> =>
      new SwarmStateFile(folder, (state) => ({ ...state, followed: [], engineId })).load()
    const converted = { ...stored, followed: [], engineId: 'first' }
    assert.deepEqual([await load('first'), await load('second')], [converted, converted])
    assert.deepEqual(JSON.parse(readFileSync(join(folder, 'state.json'), 'utf8')), converted)
  })
})
