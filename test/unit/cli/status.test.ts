import { strict as assert } from 'node:assert'
import { statusText } from '#cli/commands/status/status-text.js'
import type { Site } from '#model/monitoring/site.js'
import type { StackStatus, StatusFinding, StatusReport } from '#model/monitoring/status-report.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const Since = '2020-01-04T22:41:00Z'
const view = { columns: 80, stack: undefined, nowMs: Date.parse('2021-01-01') }
const site = (Address: string, State: Site['State'] = 'answers', Detail = ''): Site => ({
  Kind: 'route',
  Address,
  Service: 'web',
  State,
  Detail,
})
const data = {
  Service: 'shop_db',
  Kind: 'volume',
  Data: 'shop_rows',
  NodeID: 'n',
  NodeName: 'h1',
  Details: ['standby copy on h2'],
}
const stack = (Name: string, more: Partial<StackStatus> = {}): StackStatus => ({
  Name,
  Kind: 'stack',
  Sites: [site(`https://${Name}.test`)],
  Versions: [
    { Revision: 7, Commit: '3f2a9c1'.padEnd(40, '0'), Subject: 'Fix the cart', Since, Services: [`${Name}_web`] },
  ],
  Data: [{ ...data, LossSeconds: 40 }],
  ...more,
})
const report = (Stacks: StackStatus[], more: Partial<StatusReport> = {}): StatusReport => ({
  Hostname: 'h1',
  Role: 'manager',
  Stacks,
  Findings: [],
  ...more,
})

describe('skep status', () => {
  it('has a line for each version, site and piece of data', () => {
    const shop = stack('shop', { Sites: [site('https://shop.test'), site('https://old.test', 'maintenance')] })
    shop.Versions.push({ Revision: 6, RollbackTo: 4, Since, Services: ['shop_db'] })
    shop.Data.push({ ...data, Kind: 'anonymous', Data: '/cache' })
    assert.deepEqual(statusText(report([shop]), view).split('\n'), [
      'All stacks, checked from h1.',
      '',
      'shop',
      '  runs  MIXED VERSIONS',
      '        revision 7 since 2020-01-04, in web: 3f2a9c1 Fix the cart',
      '        revision 6 (back to 4) since 2020-01-04, in db',
      '  site  https://shop.test   answers',
      '  site  https://old.test    shows its maintenance page',
      '  data  shop_rows on h1     copy is 40 s old: standby copy on h2',
      '  data  /cache in db on h1  no copy elsewhere',
      '',
      '1 site is in maintenance. 1 site answers. 1 piece of data has no copy elsewhere.',
      'No problems.',
      '',
    ])
  })

  it('lets no old warnings hide a new one, or lost writes', () => {
    const warning = (Code: StatusFinding['Code'] & string, Message: string, day: number): StatusFinding => ({
      ...{ Check: '', Level: 'warning', Code, Message, Since: `2020-01-0${day}T00:00:00Z` },
    })
    const loss = `The failover of ${'shop_rows, '.repeat(5)}has lost up to 51 s of writes.`
    const freezes = [2, 3, 4, 5].map((day) => warning('standby-freezes', `freezes ${day}`, day))
    const kept = [1, 2, 3, 4].map((day) => ({
      ...warning('volume-kept-aside', `kept ${day}`, day),
      Remedy: `open ${day}`,
    }))
    const Findings = [...freezes, ...kept, warning('backup-missing', 'no backup', 1), warning('volume-move', loss, 5)]
    assert.match(
      statusText(report([], { Findings }), view),
      /lost up to 51 s of writes\.\nWARNING {2}kept 4\n +-> open 4\n(WARNING {2}kept \d\n){3}WARNING {2}freezes 5\nWARNING {2}no backup\nWARNING {2}freezes 4\n.*shows 2 more/,
    )
  })

  it('shows the last backup and its test, data without a backup, and sealed copies', () => {
    const Test = { Passed: true, Time: new Date(2020, 11, 27, 5).toISOString(), Seconds: 94 }
    const LastTime = new Date(2021, 0, 1, 3).toISOString()
    const stacks = [
      stack('shop', { Backup: { State: 'ok', Missing: [], LastTime, Test } }),
      stack('blog', { Backup: { State: 'none', Missing: ['/srv/db'] } }),
      stack('staging', {
        Backup: { State: 'off', Missing: [], Copy: { Original: 'shop', IsFork: false, Egress: [] } },
      }),
    ]
    const print = (asked?: string): string =>
      statusText(report(stacks), { ...view, stack: asked, nowMs: new Date(2021, 0, 1, 12).getTime() })
    assert.deepEqual(print('shop').match(/^ {2}(last|note).*/gm), [
      '  last  backup today at 03:00',
      '  last  test: restored on Sunday, in 94 s',
      '  note  no backup of /srv/db: run "skep backup setup"',
      '  note  sealed copy of shop: no way out, and no backups',
    ])
    assert.match(print(), /BACKUP\nshop .* 9 hours\nblog .* none\nstaging .* sealed\n/)
  })

  it('gives each healthy one of several stacks a line, and details to one with a problem', () => {
    const failing = stack('shop', { Sites: [site('https://shop.test', 'fails', 'status 502')], Data: [] })
    const stacks = [stack('blog'), stack('queue', { HasProblem: true, Sites: [], Data: [] }), failing, stack('wiki')]
    assert.deepEqual(statusText(report(stacks), view).split('\n').slice(2, -3), [
      'NAME  SITES    VERSION     SINCE       COPY ELSEWHERE',
      'blog  answers  #7 3f2a9c1  2020-01-04  40 s old',
      'wiki  answers  #7 3f2a9c1  2020-01-04  40 s old',
      '"skep status STACK" shows each site and piece of data.',
      '',
      'shop',
      '  runs  revision 7 since 2020-01-04: 3f2a9c1 Fix the cart',
      '  site  https://shop.test  NO ANSWER: status 502',
      '',
      'queue',
      '  runs  revision 7 since 2020-01-04: 3f2a9c1 Fix the cart',
    ])
  })

  it('stays short if all of 40 stacks have a problem, and names each', () => {
    const stacks = Array.from({ length: 40 }, (_, at) => stack(`app${at}`, { HasProblem: true }))
    const text = statusText(report(stacks), view)
    assert.deepEqual(text.match(/^app\d+$/gm), ['app0', 'app1', 'app2'])
    assert.equal(text.match(/^app\d+ +answers /gm)?.length, 37)
    assert.match(text, /^Also with a problem: app3, app4,[^]* app39\.$/m)
  })

  it('leaves out details on a narrow screen, and cuts no name', () => {
    const names = [1, 2].map((at) => `preview-of-a-branch-with-a-very-long-name-${at}`)
    const print = (columns: number): string[] =>
      statusText(report(names.map((name) => stack(name))), { ...view, columns }).match(/^preview.*/gm) ?? []
    assert.deepEqual(
      print(100),
      names.map((name) => `${name}  answers  #7 3f2a9c1  2020-01-04  40 s old`),
    )
    assert.deepEqual(
      print(80),
      names.map((name) => `${name}  answers  #7 3f2a9c1  40 s old`),
    )
    assert.deepEqual(
      print(40),
      names.map((name) => `${name}  answers  #7       40 s old`),
    )
  })

  it("wraps a long warning, a commit's subject and a line of a log, and loses no word", () => {
    const words = `${'many words '.repeat(12)}END`
    const Findings: StatusFinding[] = [
      { Check: '', Level: 'problem', Message: 'down', Failure: { Kind: 'not-ready', TaskID: 't' } },
      { Check: '', Level: 'warning', Message: words },
    ]
    const shop = stack('shop', { Versions: [{ Revision: 1, Commit: 'a', Subject: words, Since, Services: [] }] })
    const text = statusText(report([shop], { Findings }), { ...view, logs: new Map([['t', [words]]]) })
    assert.equal(text.match(/END$/gm)?.length, 3)
    assert.doesNotMatch(text, /.{81}/)
  })

  it('counts a cause once, shows its effects below it, and lets none of them hide another cause', () => {
    const effect = (Message: string, Level: StatusFinding['Level'] = 'problem'): StatusFinding => {
      return { Check: '', Level, Message, Incident: 1, IsEffect: true }
    }
    const Findings: StatusFinding[] = [
      { ...effect('db is down.'), Remedy: 'Restore it.' },
      { Check: '', Level: 'problem', Message: 'h2 is down.', Remedy: 'Start it.', Incident: 1 },
      ...Array.from({ length: 7 }, (_, at) => ({ ...effect(`web${at} is down.`), Remedy: 'Start it.' })),
      { Check: '', Level: 'problem', Message: 'The disk is full.' },
      effect('The copy is late.', 'warning'),
    ]
    assert.deepEqual(statusText(report([], { Findings }), view).split('\n').slice(2), [
      'PROBLEM  h2 is down.',
      '         -> Start it.',
      '         Effect: db is down.',
      '         -> Restore it.',
      ...[0, 1, 2, 3, 4].map((at) => `         Effect: web${at} is down.`),
      'PROBLEM  The disk is full.',
      '         "skep doctor" shows 2 more.',
      '',
      '2 problems.',
      '',
    ])
  })

  it('shows the effects of each host whose problem is told once for several', () => {
    const Findings = [1, 2].flatMap((Incident): StatusFinding[] => [
      { Check: '', Level: 'problem', Message: 'The disk is full.', Hostname: `h${Incident}`, Incident },
      { Check: '', Level: 'problem', Message: `db${Incident} is down.`, Incident, IsEffect: true },
    ])
    assert.match(
      statusText(report([], { Findings }), view),
      /^PROBLEM .*h1.*h2: The disk is full\.\n +Effect: db1 is down\.\n +Effect: db2 is down\.$/m,
    )
  })

  it("shows control characters as text, and keeps a remedy's command on one line", () => {
    const command = '"skep service logs a_service_with_a_long_name"'
    const Findings = [
      {
        Check: 'any',
        Level: 'problem' as const,
        Message: 'a\u001b[2K',
        Remedy: `${'Some words. '.repeat(4)}See ${command}.`,
      },
    ]
    const shop = stack('shop', { Versions: [{ Revision: 1, Commit: 'a', Subject: '\u001b[2K', Since, Services: [] }] })
    const text = statusText(report([shop], { Findings }), view)
    assert.ok(!text.includes('\u001b') && text.includes(command), text)
  })

  it('exits with 1 for a problem, but not for a warning', async () => {
    for (const [Level, wanted] of [
      ['warning', 0],
      ['problem', 1],
    ] as const) {
      const answer = report([], { Findings: [{ Check: 'any', Level, Message: 'm' }] })
      await using daemon = await FakeDaemon.start({ 'GET /skep/v1/status': answer })
      const { code, stdout } = await runLine('status --format json', { host: daemon.host })
      assert.deepEqual([code, JSON.parse(stdout)], [wanted, answer])
    }
  })
})
