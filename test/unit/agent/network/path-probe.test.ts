import { strict as assert } from 'node:assert'
import { PathProbe } from '#agent/network/path-probe.js'
import type { Path } from '#agent/network/tables/cluster-tables.js'
import { nullLogger } from '#base/log.js'

/** Plays a round for each character: `+` is an answer, `-` none, and a blank no path. Returns `x` where it is blocked. */
async function play(kind: Path['kind'], rounds: string): Promise<string> {
  let paths: Path[] = []
  const probe = new PathProbe({ listPaths: () => paths, log: nullLogger })
  let results = ''
  for (const round of rounds) {
    paths = round === ' ' ? [] : [{ kind, nodeId: 'b', port: 1, isOpen: async () => round === '+' }]
    await Promise.all([probe.probe(), probe.probe()])
    results += probe.blocked.length > 0 ? 'x' : '.'
  }
  return results
}

describe('the probe of the paths to other nodes', () => {
  it('reports a path from its second miss in a row until it answers or is gone', async () => {
    assert.equal(await play('vxlan', '--+-+--- -'), '.x....xx..')
  })

  it('takes a node for reached from its first answer to its second miss', async () => {
    const answers = [false, true, false, false]
    const path: Path = { kind: 'wireguard', nodeId: 'b', port: 1, isOpen: async () => answers.shift() === true }
    const probe = new PathProbe({ listPaths: () => [path], log: nullLogger })
    for (const reach of ['unknown', 'reached', 'reached', 'unreached']) {
      await probe.probe()
      assert.deepEqual([probe.reachOf('wireguard', 'b'), probe.reachOf('vxlan', 'b')], [reach, 'unknown'])
    }
  })

  it('reports a proxy only if it has answered before', async () => {
    assert.equal(await play('proxy', '---+--+'), '.....x.')
  })
})
