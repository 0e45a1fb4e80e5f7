import { strict as assert } from 'node:assert'
import { formatLocalTime } from '#base/local-time.js'
import type { MomentListJson, StackMomentJson } from '#model/backups/stack-moment.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const newestMs = new Date(2025, 5, 20, 12).getTime()
const hourMs = 3_600_000

/** One for each hour, the newest first. */
function listHourly(count: number, changes: Record<number, Partial<StackMomentJson>> = {}): MomentListJson {
  const Moments = Array.from(
    { length: count },
    (_, at): StackMomentJson => ({
      ...{ ID: `a${String(at).padStart(11, '0')}`, Kind: 'snapshot', State: 'kept', Error: '', Reason: 'hourly' },
      ...{
        Time: new Date(newestMs - at * hourMs).toISOString(),
        Revision: 1,
        Places: ['h1'],
        Bytes: 0,
        Data: [],
        Lacks: [],
      },
      ...changes[at],
    }),
  )
  return { Moments, Unasked: [], IsRemoved: false }
}

async function run(list: MomentListJson, flags = ''): Promise<{ stdout: string; stderr: string; planned: unknown }> {
  await using daemon = await FakeDaemon.start({ 'GET /skep/v1/stacks/shop/moments': list })
  const result = await runLine(`restore shop ${flags}`, { host: daemon.host })
  return { ...result, planned: daemon.calls.find(({ method }) => method === 'POST')?.body }
}

const groupsOf = (text: string): string[][] => (text.match(/^\d{4}-.*/gm) ?? []).map((line) => line.split(/ {3,}/))

describe('the list of skep restore', () => {
  it('has a row for each of 20 moments', async () => {
    assert.equal((await run(listHourly(20))).stdout.match(/hourly/g)?.length, 20)
  })

  it('groups 2,000 moments by day and month, and counts each once', async () => {
    const incremental = { Kind: 'backup', Incremental: true, Reason: 'incremental backup' } as const
    const { stdout } = await run(
      listHourly(2000, {
        1: incremental,
        2: incremental,
        20: { Kind: 'backup', Lacks: ['media'] },
        21: { Kind: 'backup', Lacks: ['media'] },
      }),
    )
    assert.ok(stdout.split('\n').length <= 24, stdout)
    const groups = groupsOf(stdout)
    assert.deepEqual(groups.slice(0, 2), [
      ['2025-06-20 00:00:00', '2025-06-20 06:00:00', '7 snapshots'],
      ['2025-06-19 00:00:00', '2025-06-19 23:00:00', '22 snapshots, 1 backup, 1 of them lacks data'],
    ])
    const counts = groups.flatMap(([, , text]) => text?.match(/\d+(?= (snapshot|backup))/g) ?? [])
    // Five rows stand for six moments, and the last whole backup has one.
    assert.equal(
      counts.reduce((sum, count) => sum + Number(count), 7),
      2000,
    )
    assert.match(stdout, /incremental backup, and 1 before it/)
  })

  it('keeps a row for the last deployment, and for moments that no time chooses', async () => {
    const changes = {
      50: { ID: 'before-9' },
      60: { ID: 'before-8' },
      70: { ID: 'old-12345678', Kind: 'old-copy' as const },
    }
    assert.deepEqual((await run(listHourly(100, changes))).stdout.match(/^(before|old)-\d+/gm), [
      'before-9',
      'old-12345678',
    ])
  })

  it("lets a group's times choose its first and its last moment", async () => {
    const list = listHourly(100)
    for (const time of groupsOf((await run(list)).stdout)[1]?.slice(0, 2) ?? assert.fail('no groups')) {
      const meant = list.Moments.find(({ Time }) => formatLocalTime(Date.parse(Time)) === time)
      assert.partialDeepStrictEqual((await run(list, `--at "${time}" --plan`)).planned, { Moment: meant?.ID })
    }
  })

  it('has every moment in JSON', async () => {
    const list = listHourly(100)
    assert.deepEqual(JSON.parse((await run(list, '--format json')).stdout), list)
    assert.match((await run(list, '--format json --at 2h')).stderr, /leave out --at/)
    assert.match((await run(list, '--format yaml')).stderr, /use text or json/)
  })
})
