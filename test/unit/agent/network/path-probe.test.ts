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

  it('reports a proxy only if it has answered before', async () => {
    assert.equal(await play('proxy', '---+--+'), '.....x.')
  })
})
