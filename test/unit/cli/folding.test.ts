import { strict as assert } from 'node:assert'
import { Writable } from 'node:stream'
import type { OutputStream } from '#cli/context.js'
import { FoldingLines } from '#cli/progress/folding-lines.js'
import { BuildLines } from '#cli/stack/build-lines.js'
import { joinNewServices } from '#cli/stack/short-plan.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import { planLines } from '#model/stacks/plan-text.js'
import { readScreen } from '#test/support/terminal-screen.js'

describe('what folds away on a terminal', () => {
  const size = { columns: 30, rows: 8 }
  let written: string
  let terminal: OutputStream
  const screen = (): string[] => readScreen(written, size)
  beforeEach(() => {
    written = ''
    const stream = new Writable({ write: (chunk: Buffer, _encoding, done) => ((written += String(chunk)), done()) })
    terminal = Object.assign(stream, { isTTY: true, ...size })
  })

  it('is the progress, its hints and its logs, but no warning and no earlier line', () => {
    terminal.write('the plan\n')
    const lines = new FoldingLines(terminal)
    lines.show({ id: 'web', text: 'waits for a reason that is longer than a row' })
    lines.show({ text: 'To go back, run a command that needs two rows', transient: 'hint' })
    lines.above(terminal).write('WARNING: one\n')
    for (let n = 0; n < 100; n++) lines.show({ text: `log ${n}`, transient: 'log' })
    lines.show({ text: 'A task is waiting' })
    const kept = ['the plan', 'WARNING: one', 'A task is waiting']
    const hint = ['To go back, run a command tha', 't needs two rows']
    const log = ['log 96', 'log 97', 'log 98', 'log 99']
    assert.deepEqual(screen(), [...kept, 'web: waits for a reason that', ...hint, ...log])
    lines.fold()
    lines.show({ id: 'web', text: 'late news' })
    assert.deepEqual(screen(), kept)
  })

  it('shows what is not done if the services do not fit, and leaves none of them behind', () => {
    const lines = new FoldingLines(terminal)
    for (let n = 0; n < 50; n++) lines.show({ id: `s${n}`, text: 'starts' })
    for (let n = 0; n < 49; n++) lines.show({ id: `s${n}`, text: 'done', isDone: true })
    assert.deepEqual(screen(), ['s49: starts'])
    lines.fold()
    assert.deepEqual(screen(), [])
  })

  it('stays if the command stops waiting', () => {
    const lines = new FoldingLines(terminal)
    lines.show({ id: 'web', text: 'starts' })
    lines.end()
    lines.show({ text: 'It goes on.' })
    assert.deepEqual(screen(), ['web: starts', 'It goes on.'])
  })

  it('is the output of builds that run side by side, but not their warnings', () => {
    const builds = new BuildLines({ stdout: terminal, stderr: terminal }, false)
    const [web, api] = [builds.open('web'), builds.open('api')]
    web.stream.write('#1 RUN make\n')
    web.stream.warnings?.write('1 warning found\n')
    web.complete()
    api.complete()
    builds.printWarnings()
    assert.deepEqual(screen(), ['build web: done', 'build api: done', '1 warning found'])
  })

  it('is the line of each new service, but not its warnings or why it cannot start', () => {
    type Change = ChangePlanJson['Changes'][number]
    const create = (name: string, more: Partial<Change> = {}): Change => ({
      ...{ Kind: 'service', Name: `shop_${name}`, Action: 'create', Differences: [] },
      ...{ Replaced: 0, Started: 1, Stopped: 0, Parallelism: 1, StartFirst: false, HasVolumes: false },
      ...{ Problem: '', WaitsFor: '', Warnings: [], ...more },
    })
    const linesOf = (...changes: Change[]): string[] =>
      planLines({ Id: '', Errors: [], Concerns: [], Changes: joinNewServices(changes) }, 'shop_')
    const [web, db] = [create('web', { Started: 2 }), create('db', { Warnings: ['its volume starts empty'] })]
    assert.deepEqual(linesOf(web, create('big', { Problem: 'no node' }), create('worker'), db), [
      'web, worker, db: new (starts 4 tasks)',
      'big: new (starts 1 task). New tasks cannot start yet: no node',
      'warning: its volume starts empty',
    ])
    assert.equal(linesOf(web, db).length, 3)
  })
})
