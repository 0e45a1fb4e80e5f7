import { strict as assert } from 'node:assert'
import { SelfCheck } from '#daemon/doctor/self-check.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { publicText } from '#model/monitoring/public-text.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe("a node's check of itself", () => {
  it('has a new digest for a new fault or a check that hangs, but not for a new measurement', async () => {
    const clock = new ManualClock()
    const disk = (Level: Finding['Level'], free: string): Finding[] => [
      { Check: 'disk', Level, Message: `${free} GB free` },
    ]
    const results = [disk('ok', '50'), disk('warning', '9.1'), disk('warning', '8.7'), disk('problem', '0.1')]
    const digests: number[] = []
    let checks = 0
    using _check = new SelfCheck({
      examine: async () => {
        const Findings = results[checks++] ?? (await new Promise<never>(() => undefined))
        return { Hostname: 'h1', NodeID: 'n1', DataPathMtu: 0, Findings }
      },
      isInSwarm: () => true,
      onDigest: (digest) => void digests.push(digest),
      clock,
    })
    await clock.advance(70_000)
    assert.deepEqual(
      digests.map((digest) => digests.indexOf(digest)),
      [0, 1, 1, 3, 4, 4],
    )
    assert.deepEqual([digests[0], checks], [0, 5])
  })
})

describe('the stored text of a problem', () => {
  it('has neither the password of a URL nor the template of a variable', () => {
    assert.equal(publicText('rest:https://me:p@ss@host:8000/a refuses'), 'rest:https://host:8000/a refuses')
    const commands = {
      'post_start hook "login hunter2" exited with 1: wrong hunter2': 'post_start hook failed',
      'exec: "redis": not found': 'exec: "redis": not found',
      'exec: "PASSWORD=hunter2": not found': 'exec: "PASSWORD=…": not found',
      'exec: "redis -p \\"hunter2\\"": not found': 'exec: "redis …": not found',
      'exec: "redis\\nhunter2': 'exec: "redis\\n…"',
      'exec: "/redis -p hunter2": stat /redis -p hunter2: no such file': 'exec: "/redis …": no such file',
      'exec: "/redis -p hunter2": stat /redis -p hunt': 'exec: "/redis …"',
    }
    for (const [text, shown] of Object.entries(commands)) assert.equal(publicText(text), shown)
    assert.equal(publicText('failed: invalid template "KEY={{x"'), 'failed: invalid template')
  })
})
