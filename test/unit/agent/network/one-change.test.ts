import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { IngressCallers } from '#agent/network/ingress/ingress-callers.js'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { readBootRecord, writeBootRecord } from '#engine/kernel/boot-record.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { clusterNetwork, endpointRow, serviceRow } from '#test/support/networks/network-rows.js'

/** Counts the reads of the objects that it wraps. */
class Reads {
  count = 0

  of<T extends object>(object: T): T {
    const get = (target: T, key: PropertyKey): unknown => {
      this.count++
      return Reflect.get(target, key)
    }
    return new Proxy(object, { get })
  }
}

describe("a node's work for the change of one task", () => {
  const update = (row: Omit<TableRow, 'action'>): TableRow => ({ action: 'update', ...row })

  it('includes no balancing rules unless the task serves or has served', () => {
    const tables = new ClusterTables()
    tables.apply('complete', [update({ network: clusterNetwork('back') })])
    const steps = [
      ['update', false],
      ['update', true],
      ['update', false],
      ['remove', false],
    ] as const
    const touched = steps.map(([action, serving]) => {
      const endpoint = endpointRow('back', 't1', '10.0.1.5', { serving })
      return tables.apply('incremental', [{ action, endpoint }]).services.size
    })
    assert.deepEqual(touched, [0, 1, 1, 0])
  })

  it('saves the names of all networks, and reads only the rows of its own', () => {
    const [tables, reads] = [new ClusterTables(), new Reads()]
    const names = new ClusterNames(tables)
    tables.apply('complete', [
      ...['back', 'other'].map((id) => update({ network: clusterNetwork(id) })),
      update({ network: clusterNetwork('mesh', { ingress: true }) }),
      update({ service: reads.of(serviceRow('other', 'web', '')) }),
      update({ endpoint: reads.of(endpointRow('other', 't1', '10.0.2.5')) }),
      update({ endpoint: reads.of(endpointRow('mesh', 't1', '10.0.3.5')) }),
    ])
    const folder = mkdtempSync(join(tmpdir(), 'skep-names-'))
    const path = join(folder, 'names.json')
    try {
      writeBootRecord(path, names.toRecord(['back', 'other', 'mesh']))
      reads.count = 0
      tables.apply('incremental', [
        update({ endpoint: endpointRow('back', 't2', '10.0.1.6') }),
        update({ endpoint: endpointRow('mesh', 't2', '10.0.3.6') }),
      ])
      writeBootRecord(path, names.toRecord(['back', 'other', 'mesh']))
      assert.equal(reads.count, 0)
      const saved = names.fromRecord(readBootRecord(path))
      assert.deepEqual(saved.scopeOf('back')?.lookup('web.1.t2')?.addresses, ['10.0.1.6'])
      assert.deepEqual(saved.scopeOf('other')?.lookup('web')?.addresses, ['10.0.2.5'])
      assert.equal(saved.scopeOf('mesh')?.networkName, 'mesh')
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  describe('in the table of published ports', () => {
    const create = (): IngressCallers => new IngressCallers((driver) => ({ driver, ingress: false }))
    const endpointsOf = (onBridge: number, onOverlay: number): Endpoint[] =>
      [
        { networkId: 'bridge', ipv4Address: `172.18.0.${onBridge}`, ipv6Address: '' },
        { networkId: 'overlay', ipv4Address: `10.0.1.${onOverlay}`, ipv6Address: '' },
      ] as Endpoint[]
    const changesOf = (callers: IngressCallers): string[] =>
      callers
        .changes('table', false)
        .flatMap(({ action, elements }) =>
          elements.map(({ key, value }) => `${action} ${key.at(-1)} ${(value as Uint8Array).at(-1)}`),
        )

    it("reads no other container's elements", () => {
      const [callers, reads] = [create(), new Reads()]
      for (let at = 1; at <= 100; at++) callers.set(`c${at}`, endpointsOf(at, at))
      const loaded = callers.changes('table', true).flatMap(({ elements }) => elements)
      for (const element of loaded.slice(2)) element.value = reads.of(element.value as Uint8Array)
      callers.set('new', endpointsOf(200, 201))
      callers.set('c1', endpointsOf(1, 1))
      callers.delete('c2')
      assert.deepEqual(changesOf(callers), ['delete 2 2', 'add 200 201'])
      assert.equal(reads.count, 0)
      assert.equal(callers.changes('table', true)[0]?.elements.length, 100)
    })

    it('keeps the element of a successor that has the same address', () => {
      const callers = create()
      callers.set('old', endpointsOf(2, 5))
      assert.deepEqual(changesOf(callers), ['add 2 5'])
      callers.set('new', endpointsOf(2, 6))
      assert.deepEqual(changesOf(callers), ['delete 2 5', 'add 2 6'])
      callers.delete('old')
      assert.deepEqual(changesOf(callers), [])
      callers.delete('new')
      assert.deepEqual(changesOf(callers), ['delete 2 6'])
    })
  })
})
