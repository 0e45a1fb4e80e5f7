import { strict as assert } from 'node:assert'
import { filterStatus } from '#api/access/filters/status.js'
import type { Scope } from '#api/access/scope.js'
import { statusText } from '#cli/commands/status/status-text.js'
import { mergeLosses, type HostLoss, type LossCause } from '#model/monitoring/host-loss.js'
import type { StackStatus, StatusReport } from '#model/monitoring/status-report.js'

const view = { columns: 80, stack: undefined, nowMs: 0 }
const runs = {
  Outcome: 'runs',
  Causes: [],
  Interrupted: [],
  LeftData: [],
  Reduced: [],
  Clusters: [],
} satisfies Partial<HostLoss>
const down = (...Causes: LossCause[]): Partial<HostLoss> => ({ Outcome: 'down', Causes })
const noCopy = (name: string): LossCause => ({ Kind: 'no-copy', Service: `shop_${name}`, Name: `shop_${name}-data` })

/** The hosts after the given ones have nothing of the stack. */
function stackWith(hosts: number, ...losses: Partial<HostLoss>[]): StackStatus {
  const all = Array.from({ length: hosts }, (_, at): HostLoss => ({ ...runs, Hosts: [`host${at + 1}`], ...losses[at] }))
  return { Name: 'shop', Kind: 'stack', Sites: [], Versions: [], Data: [], HostLosses: mergeLosses(all) }
}

const reportOf = (...Stacks: StackStatus[]): StatusReport => ({
  Hostname: 'host1',
  Role: 'manager',
  Stacks,
  Findings: [],
})
const linesOf = (stack: StackStatus, asked?: string): string[] =>
  statusText(reportOf(stack), { ...view, stack: asked })
    .split('\n')
    .slice(4, -3)

describe('what skep status says of the loss of a host', () => {
  it('gives hosts with the same result one line', () => {
    const back = (BackSeconds: number): Partial<HostLoss> => ({
      Outcome: 'back',
      Interrupted: ['shop_web'],
      BackSeconds,
    })
    assert.deepEqual(linesOf(stackWith(50, back(20), { ...back(50), LossSeconds: 10 }, back(30))), [
      '  If host2 is lost: back by itself in about a minute, without the last 10 s of',
      '    writes',
      '  If host1 or host3 is lost: back by itself in about 30 s',
      '  If any other host is lost: keeps running',
    ])
    assert.deepEqual(linesOf(stackWith(3)), ['  If any host is lost: keeps running'])
    assert.deepEqual(linesOf(stackWith(2, { Outcome: 'back', Clusters: ['shop_db'] })), [
      '  If host1 is lost: back by itself once db has a new primary',
      '  If host2 is lost: keeps running',
    ])
  })

  it('has the first cause and its remedy among all stacks, and each cause for one stack', () => {
    const stack = stackWith(3, down(noCopy('web'), noCopy('redis')))
    const lines = [
      '  If host1 is lost: down until you act, because of web and redis',
      '    web stays down: the volume web-data has no standby copy.',
      '    redis stays down: the volume redis-data has no standby copy.',
      '    -> Deploy the stack with "x-failover: true" at the top of its file.',
      '  If host2 or host3 is lost: keeps running',
    ]
    assert.deepEqual(linesOf(stack, 'shop'), lines)
    assert.deepEqual(linesOf(stack), lines.toSpliced(2, 1))
  })

  it('stays short if each host has another result, and never hides that the stack would be down', () => {
    const stack = stackWith(50, ...Array.from({ length: 20 }, (_, at) => down(noCopy(`db${at}`))))
    const lines = linesOf(stack)
    assert.equal(lines.length, 8)
    assert.equal(lines.at(-1), '  "skep status shop" shows 47 more hosts, of which 17 would leave it down.')
  })

  it('has a column in the table of many stacks', () => {
    const stacks = [stackWith(3), stackWith(3, down(noCopy('db'))), stackWith(3, { Outcome: 'back' })]
    const rows = statusText(reportOf(...stacks), view)
      .split('\n')
      .slice(2, 6)
    assert.deepEqual(
      rows.map((row) => row.split(/ {2,}/).at(-1)),
      ['HOST LOST', 'runs', 'down', 'recovers'],
    )
  })

  it('does not name the service of a stack that the user may not see', () => {
    const scope = {
      seesValues: true,
      sees: (_kind: string, name: string) => name.startsWith('shop_'),
      hideNames: (text: string) => text,
    }
    const stack = stackWith(2, down({ Kind: 'needs', Service: 'shop_web', Name: 'secret_db' }))
    assert.match(linesOf(stack).join(), /needs the service secret_db/)
    const filtered = filterStatus(scope as Scope, reportOf(stack))
    assert.doesNotMatch(JSON.stringify(filtered), /secret/)
    assert.match(statusText(filtered, view), /web stays down: it needs another stack, which would be down\./)
  })
})
