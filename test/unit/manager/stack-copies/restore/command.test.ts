import { strict as assert } from 'node:assert'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { LineOptions } from '../../../cli/support/run-line.js'
import { runCommand } from './run-command.js'
import { specOf, World } from './world.js'

describe('the command that restores a stack', () => {
  let world: World

  const run = (line: string, options?: LineOptions) => runCommand(world, line, options)

  const sending = (signal: NodeJS.Signals): LineOptions => ({
    takeSignals(handler) {
      queueMicrotask(() => handler(signal))
      return { [Symbol.dispose]: () => undefined }
    },
  })

  beforeEach(async () => {
    world = await World.create(1)
    await world.deploy([specOf('shop_db', 'db', ['shop_data'])])
    world.write('monday')
    await world.backUp()
  })
  afterEach(() => world[Symbol.asyncDispose]())

  it('exits with 1 if the stack does not run, names the kept data, and takes an earlier backup with --at', async () => {
    const { backupId } = await world.plan()
    await world.manager.pass(5_000, 5_000)
    world.write('damaged')
    await world.backUp()
    const { code, stdout, stderr } = await run('backup restore shop --yes')
    assert.equal(code, 1)
    assert.match(
      stdout,
      /until you remove it: shop_data.old on n1.\nTo undo this, run "skep restore shop --at before-2"/,
    )
    assert.match(stderr, /The restored stack shop does not run: db was stopped/)
    assert.equal((await run(`backup restore shop --yes --at ${backupId.slice(0, 12)}`)).code, 0)
  })

  it('says that a copy is sealed if its program exits, and not if the original does', async () => {
    world.manager.agent.failure = errorFields({ kind: 'exited', exitCode: 1 })
    world.write('damaged')
    await world.backUp()
    const { stderr } = await run('backup restore shop --as old')
    assert.match(
      stderr,
      /old does not run: db exited with code 1\.\nStack old is sealed, so it cannot reach the internet/,
    )
    assert.match((await run('backup restore shop --yes')).stderr, /shop does not run: db exited with code 1\.\nSee /)
  })

  it('leaves the restore running when it is killed, follows it again without asking, and cancels it on Ctrl-C', async () => {
    world.beforeJob = (kind) => (kind === 'stage' ? new Promise(() => undefined) : undefined)
    assert.match((await run('backup restore shop --yes', sending('SIGHUP'))).stderr, /The restore goes on/)
    const { code, stdout, stderr } = await run('backup restore shop', sending('SIGINT'))
    assert.match(stdout + stderr, /is already being restored to .*was cancelled. Nothing was changed/s)
    assert.deepEqual([code, world.record().phase], [1, 'cancelled'])
  })
})
