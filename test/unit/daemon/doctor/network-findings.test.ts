import { strict as assert } from 'node:assert'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { networkFindings } from '#daemon/doctor/network-findings.js'
import type { NodeId } from '#model/ids.js'
import { httpNetworkRow, serviceRow } from '#test/support/networks/network-rows.js'

function tablesOf(isEncrypted: boolean, nodeIds: string[]): ClusterTables {
  const tables = new ClusterTables()
  const peers = nodeIds.map((id) => ({ peer: { nodeId: id as NodeId, hostname: `host-${id}`, address: '192.0.2.1' } }))
  const rows = [{ network: httpNetworkRow(isEncrypted) }, { service: serviceRow('http', 'web', '') }, ...peers]
  tables.apply(
    'complete',
    rows.map((row) => ({ action: 'update', ...row })),
  )
  return tables
}
const lines = (tables: ClusterTables, withoutHandshake: string[] = []): string =>
  networkFindings(tables, withoutHandshake)
    .map(({ Level, Message }) => `${Level}: ${Message}`)
    .join('\n')

describe("the doctor's findings for the way from the proxy to tasks", () => {
  it('warn of unencrypted requests only if there is another host', () => {
    assert.equal(lines(new ClusterTables()), '')
    assert.equal(lines(tablesOf(false, ['a'])), '')
    assert.match(lines(tablesOf(false, ['a', 'b'])), /^warning: HTTP requests .* unencrypted/)
    assert.match(lines(tablesOf(true, ['a', 'b'])), /^ok: requests .* encrypted$/)
  })

  it('are not ok while the proxy reports that this host is not on its network', () => {
    const tables = tablesOf(true, ['a'])
    tables.troubles = () => [{ key: 'proxy', networkId: 'http', text: 'no WireGuard' }]
    assert.equal(lines(tables), '')
  })

  it('name what cannot be repaired, each with a code and a key', () => {
    const tables = tablesOf(true, ['a'])
    tables.troubles = () => [{ key: 'tunnels', networkId: undefined, text: 'no WireGuard' }]
    tables.refusedPorts = () => [{ port: '80/tcp', serviceName: 'web', reason: 'it is taken' }]
    assert.equal(
      lines(tables),
      'problem: Port 80/tcp cannot be published for service web. It is taken.\nproblem: No WireGuard.',
    )
    assert.deepEqual(
      networkFindings(tables, []).map(({ Code, Key }) => [Code, Key]),
      [
        ['port-taken', '80/tcp'],
        ['network-damaged', 'tunnels'],
      ],
    )
  })

  it('advise encryption where VXLAN is blocked, and say if the tunnel works', () => {
    const tables = tablesOf(true, ['a', 'b'])
    tables.probePaths = () => [{ kind: 'vxlan', nodeId: 'b', port: 4789, isOpen: async () => false }]
    const remedy = (): string => networkFindings(tables, [])[0]?.Remedy ?? ''
    assert.match(remedy(), /^Open port 4789\/udp between the hosts\. A host that .* encrypted/)
    tables.reachOnPath = (kind, nodeId) => (kind === 'wireguard' && nodeId === 'b' ? 'reached' : 'unknown')
    assert.match(remedy(), /Encrypted networks do reach host-b\./)
    assert.equal(tables.hasWorkingTunnels, true)
  })

  it('name nodes without a handshake, unless they do not answer at all', () => {
    const tables = tablesOf(true, ['a', 'b', 'c'])
    tables.setLostNodes(new Set(['c']))
    assert.match(lines(tables, ['b', 'c']), /^problem: There is no WireGuard handshake with host-b\./)
  })
})
