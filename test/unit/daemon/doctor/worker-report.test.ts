import { strict as assert } from 'node:assert'
import { workerReport } from '#daemon/doctor/worker-report.js'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'
import type { Node } from '#model/node.js'
import { testNode } from '#test/support/cluster/manager-loops.js'

describe("a worker's own report", () => {
  const review = (Findings: Finding[], node?: Node): Finding[] =>
    workerReport({ Findings } as HostReport, {
      node,
      dataPathPort: 4790,
      isInUse: (volume) => volume === 'shop_used',
      isOfStack: (volume) => volume.startsWith('shop_'),
    }).Findings

  it("only warns of the loss of a stack's volume that no task uses", () => {
    const losses = ['shop_used', 'shop_left', 'own'].map(
      (Name): Finding => ({
        Check: 'volume data',
        Code: 'volume-shrunk',
        Level: 'problem',
        Message: '',
        Subject: { Kind: 'volume', ID: Name, Name },
      }),
    )
    assert.deepEqual(
      review(losses).map(({ Level }) => Level),
      ['problem', 'warning', 'problem'],
    )
  })

  it('says that other nodes do not reach its data path', () => {
    const node = testNode('n1') as Node
    assert.deepEqual(review([], node), [])
    const dataPathFault = 'data path address 10.9.0.4 is not reachable from n2'
    const message = `${dataPathFault}: open its UDP ports`
    const [finding] = review([], { ...node, status: { ...node.status, message, dataPathFault } })
    assert.equal(finding?.Level, 'problem')
    assert.match(`${finding.Message} ${finding.Remedy}`, /not reachable from n2\. Open 4790\/udp/)
  })
})
