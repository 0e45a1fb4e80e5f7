import { strict as assert } from 'node:assert'
import type { HostReport } from '#model/doctor-report.js'
import type { Node } from '#model/node.js'
import { betweenHosts, type NodeAnswer } from '#daemon/doctor/between-hosts.js'
import {
  certificateFinding,
  controllerFinding,
  delegatedFinding,
  diskFinding,
  firewallFindings,
  missingPart,
  mtuFinding,
  startFindings,
} from '#daemon/doctor/host-findings.js'

describe('the findings of skep doctor', () => {
  it('name the first containers that cannot start, and count the others', () => {
    const failures = Array.from({ length: 12 }, (_, n) => ({
      name: `db${n}`,
      reason: `cannot start container db${n}: refused`,
    }))
    const messages = startFindings('container', failures).map(({ Message }) => Message)
    assert.deepEqual([messages[0], ...messages.slice(10)], ['db0 is down: refused', '2 more are down'])
  })

  it('name a missing part with its remedy', () => {
    assert.deepEqual(missingPart('conmon: it is not installed; install the package conmon'), {
      Check: 'conmon',
      Level: 'problem',
      Message: 'it is not installed',
      Remedy: 'install the package conmon',
    })
    assert.equal(missingPart('skepd must run as root: it makes mounts').Message, 'it makes mounts')
    assert.equal(missingPart('something else').Message, 'something else')
  })

  it('tell of limits that the host does not give to its users', () => {
    assert.equal(delegatedFinding({ cpu: true, memory: true, pids: true }).Level, 'ok')
    const { Message } = delegatedFinding({ cpu: false, memory: true, pids: false })
    assert.equal(Message, 'this host does not let its users limit cpu and pids of containers')
  })

  it('tell of limits that the kernel does not have', () => {
    const groups = (memory: number): string =>
      `#name\thierarchy\tnumber\tenabled\ncpu\t1\t7\t1\nmemory\t0\t1\t${memory}\npids\t2\t1\t1\n`
    assert.equal(controllerFinding(groups(1)).Level, 'ok')
    const { Level, Remedy } = controllerFinding(groups(0))
    assert.deepEqual([Level, Remedy], ['warning', 'start it with cgroup_enable=memory'])
  })

  it('warn before the disk or its table of files is full', () => {
    const disk = (bavail: number, ffree: number) =>
      diskFinding('/data', { type: 0, bsize: 1e6, blocks: 1e5, bfree: bavail, bavail, files: 1000, ffree })
    assert.equal(disk(5e4, 900).Level, 'ok')
    assert.deepEqual([disk(5e3, 900).Level, disk(5e3, 900).Message], ['warning', '/data has 5.0 GB free (5%)'])
    assert.equal(disk(100, 900).Level, 'problem')
    assert.deepEqual(
      [disk(5e4, 10).Level, disk(5e4, 10).Message],
      ['problem', '/data has room for only 10 more files (1%): too little for new tasks of a swarm'],
    )
    // btrfs has no limit of files.
    const unlimited = { type: 0, bsize: 1, blocks: 10, bfree: 9, bavail: 9, files: 0, ffree: 0 }
    assert.equal(diskFinding('/data', unlimited).Level, 'ok')
  })

  it('compare the packets of containers with those of the host', () => {
    assert.equal(mtuFinding({ name: 'eth0', mtu: 1500 }, 1500).Level, 'ok')
    assert.equal(mtuFinding(undefined, 1500).Level, 'ok')
    assert.match(mtuFinding({ name: 'eth0', mtu: 1400 }, 1500).Remedy ?? '', /^set "mtu": 1400 in daemon\.json/)
  })

  it('tell of a certificate that cannot be read', () => {
    const found = certificateFinding("the API's certificate", '', 0, { renewed: false, remedy: 'put a new one there' })
    assert.deepEqual([found.Level, found.Remedy], ['problem', 'put a new one there'])
  })

  it('name chains that drop packets of containers', () => {
    assert.equal(firewallFindings(['iptables-nft'], [], '0x1')[0]?.Message, 'iptables-nft let containers pass')
    assert.deepEqual(
      firewallFindings([], ['inet own forward'], '0x1').map(({ Level, Remedy }) => [Level, Remedy]),
      [['problem', 'nft insert rule inet own forward meta mark and 0x1 != 0 accept']],
    )
  })
})

describe('the comparison of hosts', () => {
  const node = (name: string, more: Partial<Node['status']> = {}, manager?: 'reachable' | 'unreachable'): Node =>
    ({
      id: name,
      spec: { name },
      status: { state: 'ready', message: '', address: '192.0.2.1', ...more },
      ...(manager && { managerStatus: { reachability: manager, address: '192.0.2.1:2377' } }),
    }) as Node
  const answer = (name: string, aheadMs: number, mtu = 1500, errorMs = 5): [string, NodeAnswer] => {
    const report: HostReport = { Hostname: name, NodeID: name, DataPathMtu: mtu, Findings: [] }
    return [name, { report, aheadMs, errorMs }]
  }
  const found = (nodes: Node[], ...answers: [string, NodeAnswer | string][]): string[] =>
    betweenHosts(nodes, new Map(answers)).map(({ Check, Level, Message }) => `${Level} ${Check}: ${Message}`)

  it('finds nothing wrong with equal hosts', () => {
    const all = found([node('a'), node('b')], answer('a', 0), answer('b', 900))
    assert.ok(
      all.every((one) => one.startsWith('ok ')),
      all.join('\n'),
    )
  })

  it('names clocks that are apart by more than the time that the question took', () => {
    const nodes = [node('a'), node('b'), node('c')]
    const [clocks = ''] = found(nodes, answer('a', 0), answer('b', 5000), answer('c', -2000)).filter((one) =>
      one.includes('clocks'),
    )
    assert.match(clocks, /^problem clocks: the clock of b is 7\.0 s ahead of that of c: /)
    assert.ok(found(nodes, answer('a', 0), answer('b', 5000, 1500, 4500)).includes('ok clocks: show the same time'))
  })

  it('names hosts that send larger packets than others take', () => {
    const all = found([node('a'), node('b')], answer('a', 0, 9000), answer('b', 0))
    assert.ok(all.some((one) => one.startsWith('problem mtu: a sends packets of up to 9000 bytes, and b takes 1500')))
  })

  it("names no address for a node from a swarm's backup", () => {
    const all = found([node('a'), node('b', { state: 'down', address: '' })], answer('a', 0))
    assert.ok(all.includes('problem nodes: b is down'))
  })

  it('names nodes that are down, silent or cut off', () => {
    const nodes = [
      node('a', {}, 'reachable'),
      node('b', { state: 'down' }),
      node('c', { message: 'its data path is blocked' }),
      node('d', {}, 'unreachable'),
      node('e'),
    ]
    const all = found(nodes, answer('a', 0), answer('c', 0), answer('d', 0), ['e', 'too old'])
    assert.deepEqual(
      all.filter((one) => !one.startsWith('ok')),
      [
        'problem nodes: b (192.0.2.1) is down',
        'problem ports: c: its data path is blocked',
        'problem managers: the other managers do not reach d at 192.0.2.1:2377',
        'warning nodes: e did not answer: too old',
        'warning managers: there are two managers: if one fails, nothing can be changed',
      ],
    )
  })
})
