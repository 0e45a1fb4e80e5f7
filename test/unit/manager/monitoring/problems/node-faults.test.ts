import { strict as assert } from 'node:assert'
import { defaultDataPath } from '#manager/monitoring/problems/data-path-fault.js'
import { explainSilence, type NodeAnswer } from '#manager/monitoring/problems/node-answers.js'
import { faultsBetweenHosts } from '#manager/monitoring/problems/node-faults.js'
import type { HostReport } from '#model/monitoring/doctor-report.js'
import type { Node } from '#model/node.js'
import { findingOf } from '#model/monitoring/problem-json.js'
import { lateAnswerError } from '#model/questions/question.js'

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
    faultsBetweenHosts(nodes, new Map(answers))
      .map((fault) => findingOf(fault))
      .map(({ Check, Level, Message }) => `${Level} ${Check}: ${Message}`)

  it('finds nothing wrong with equal hosts', () => {
    const all = found([node('a'), node('b')], answer('a', 0), answer('b', 900))
    assert.deepEqual(all, [])
  })

  it('names clocks that are apart by more than the time that the question took', () => {
    const nodes = [node('a'), node('b'), node('c')]
    const [clocks = ''] = found(nodes, answer('a', 0), answer('b', 5000), answer('c', -2000)).filter((one) =>
      one.includes('clocks'),
    )
    assert.match(clocks, /^problem clocks: The clock of b is 7\.0 s ahead of c\. /)
    assert.deepEqual(found(nodes, answer('a', 0), answer('b', 5000, 1500, 4500)), [])
  })

  it('names hosts that send larger packets than others take', () => {
    const all = found([node('a'), node('b')], answer('a', 0, 9000), answer('b', 0))
    assert.ok(all.some((one) => one.startsWith('problem mtu: The MTU is 9000 on a, but 1500 on b.')))
  })

  it("gives the command for different MTUs, unless the swarm's setting makes them equal", () => {
    const remedies = (mtu?: number): unknown[] => {
      const nodes = [node('a'), node('b')]
      const answers = new Map([answer('a', 0, 9000), answer('b', 0)])
      return faultsBetweenHosts(nodes, answers, { ...defaultDataPath, mtu }).map(({ remedy }) => remedy)
    }
    assert.deepEqual(remedies(), ['Run "skep swarm update --data-path-mtu 1500" on a manager.'])
    assert.deepEqual(remedies(1500), [])
  })

  it('advises encryption for a node that only tunnels reach, and only warns if its tasks need nothing else', () => {
    const judge = (HasWorkingTunnels: boolean, needsPlainPath: boolean): string => {
      const [, { report, ...times }] = answer('home', 0)
      const answers = new Map([['home', { ...times, report: { ...report, HasWorkingTunnels } }]])
      const dataPath = { ...defaultDataPath, needsPlainPath: () => needsPlainPath }
      const [fault] = faultsBetweenHosts([node('home', { message: 'it is not reachable' })], answers, dataPath)
      return `${fault?.level}: ${fault?.message} ${fault?.remedy}`
    }
    assert.match(judge(true, true), /^problem: Unencrypted .* networks do reach home\. .* by default/)
    assert.match(judge(true, false), /^warning: Unencrypted /)
    assert.match(judge(false, false), /^problem: Overlay networks do not work(?!.*do reach)/)
  })

  it("names no address for a node from a swarm's backup", () => {
    const all = found([node('a'), node('b', { state: 'down', address: '' })], answer('a', 0))
    assert.ok(all.includes('problem nodes: b is down.'))
  })

  it("advises only the removal of a backup's node whose name a ready node has", () => {
    const former = { ...node('a', { state: 'down', address: '' }), id: 'former' } as Node
    const [fault] = faultsBetweenHosts([node('a'), former], new Map([answer('a', 0)]))
    assert.match(fault?.remedy ?? '', /^If the new node a is the same host.* "skep node rm former"\.$/)
  })

  it('says when the loss of one more manager ends the quorum, except of a single one', () => {
    const isAtRisk = (count: number, lost: number): boolean =>
      found(Array.from({ length: count }, (_, at) => node(`m${at}`, {}, at < lost ? 'unreachable' : 'reachable'))).some(
        (one) => one.includes('loses its quorum if one more manager fails'),
      )
    assert.deepEqual([isAtRisk(3, 1), isAtRisk(4, 1), isAtRisk(5, 2)], [true, true, true])
    assert.deepEqual([isAtRisk(1, 0), isAtRisk(3, 0), isAtRisk(5, 1)], [false, false, false])
  })

  it('calls a node that times out by its name, not by its id', () => {
    const slow = { ...node('host1'), id: 'f3xb2n' } as Node
    const message = explainSilence(lateAnswerError(slow.id, 60_000))
    assert.deepEqual(found([slow], [slow.id, message]), ['warning nodes: host1 has not answered for 60 s.'])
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
    assert.deepEqual(all, [
      'problem nodes: b (192.0.2.1) is down.',
      'problem ports: Overlay networks do not work on c. Its data path is blocked.',
      'problem managers: The other managers cannot reach d at 192.0.2.1:2377.',
      'warning nodes: e cannot be checked. Too old.',
      'warning managers: The swarm has two managers, so it loses its quorum if either one fails.',
    ])
  })
})
