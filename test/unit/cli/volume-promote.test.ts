import { strict as assert } from 'node:assert'
import type { PromotionPlanJson, VolumeMoveDetails } from '#model/data/volume-move-json.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const asOf = '2026-01-02T03:00:00.000Z'
const plan: PromotionPlanJson = {
  Volumes: ['pgdata'],
  Services: ['db'],
  SourceID: 'n2',
  SourceName: 'h2',
  TargetID: 'n3',
  TargetName: 'h3',
  AsOf: asOf,
  LostSeconds: 95,
  LostSecondsIfOff: 41,
}
const move: VolumeMoveDetails = {
  ...plan,
  ID: 'm1',
  Cause: 'promote',
  Phase: 'done',
  Error: '',
  TotalBytes: 0,
  CopiedBytes: 0,
  CreatedAt: asOf,
  CleanedUp: false,
  Takeover: { AsOf: asOf, LostSeconds: 98, KeptAside: [] },
  Tasks: [{ ID: 't1', Name: 'db.1', State: 'running', Error: '', Timestamp: asOf }],
}
const statement = `h2 is down. The standby copy of pgdata on h3 is as of ${asOf}.
Up to 95 s of writes will be lost (41 s if h2 has been off since it was found down).
`

async function run(line: string, stdin = '', changes: object = {}) {
  await using daemon = await FakeDaemon.start({
    'POST /skep/v1/volumes/pgdata/promote': { ...plan, ...move, ...changes },
    'GET /skep/v1/volume-moves': [move],
    'GET /skep/v1/volumes/pgdata/copies': { Copies: [], Unasked: [] },
    'GET /skep/v1/volume-moves/m1': { ...move, ...changes },
  })
  const result = await runLine(line, { host: daemon.host, stdin })
  const promotions = daemon.calls.filter(({ method, query }) => method === 'POST' && !('dryRun' in query))
  return { ...result, promotions: promotions.map(({ query }) => query) }
}

describe('volume promote', () => {
  it('states the loss, asks, and promotes the copy of the node that it has named', async () => {
    const { code, stdout, promotions } = await run('volume promote pgdata', 'y\n')
    assert.ok(stdout.startsWith(`${statement}Fail over to the copy on h3? [y/N] `))
    assert.ok(stdout.includes(`Promoted pgdata on h3, as of ${asOf}, with up to 98 s of writes lost.\nWhen h2 returns`))
    assert.deepEqual([code, promotions], [0, [{ from: 'n2' }]])
  })

  it("prints the leader's verdict, and exits by it although the task runs", async () => {
    const judged = (verdict: object) =>
      run('volume promote -f pgdata', '', {
        Verdicts: [{ Kind: 'stack', Name: 'shop', AwaitedVolumes: [], Message: '', ...verdict }],
      })
    const good = await judged({ Outcome: 'completed', Proof: { Text: 'started', Sites: 0, Answering: 0 } })
    assert.deepEqual(
      [good.code, /writes lost\.\nAfter the failover, shop has started\.\n/.test(good.stdout)],
      [0, true],
    )
    const Failure = { Kind: 'site-fails', Service: 'web' }
    const bad = await judged({ Outcome: 'failed', Message: 'web answers with 500.', Failure })
    assert.equal(bad.code, 1)
    assert.match(bad.stderr, /^Promoted pgdata[^]*shop does not work: web answers with 500\. See .*logs shop_web/)
    const waiting = await judged({ Outcome: 'running', AwaitedVolumes: ['uploads'] })
    assert.deepEqual([waiting.code, waiting.stdout.includes('"skep volume promote uploads"')], [0, true])
  })

  it('warns of a copy from before a rollback', async () => {
    const { stdout } = await run('volume promote --plan pgdata', '', { IsBeforeRestore: true })
    assert.match(stdout, /It has the data that a restore or rollback has replaced/)
  })

  it('takes neither another answer nor the end of the input for a yes', async () => {
    for (const stdin of ['n\n', '\n', '']) {
      const { code, stderr, promotions } = await run('volume promote pgdata', stdin)
      assert.match(stderr, /was not promoted.*--force/)
      assert.deepEqual([code, promotions], [1, []])
    }
  })

  it('states the loss with --force too, and does nothing else with --plan', async () => {
    const forced = await run('volume promote -f -d pgdata')
    assert.deepEqual([forced.stdout, forced.promotions.length], [statement, 1])
    const planned = await run('volume promote --plan -f pgdata')
    assert.deepEqual([planned.code, planned.stdout, planned.promotions], [0, statement, []])
  })
})
