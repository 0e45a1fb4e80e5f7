import { strict as assert } from 'node:assert'
import { formatZonedTime } from '#base/local-time.js'
import { listSnapshots } from '#manager/stack-copies/rules/snapshots.js'
import { deployAndWrite, deployTwice, shopOf } from './rollback-steps.js'
import { runCommand } from './run-command.js'
import type { World } from './world.js'

describe('skep stack rollback --data', () => {
  let world: World
  const run = (flags: string) => runCommand(world, `stack rollback shop --data ${flags}`.trim())
  const readDisks = (): string => [...new Set(world.disks.values())].join()

  beforeEach(async () => {
    world = await deployTwice()
  })
  afterEach(() => world[Symbol.asyncDispose]())

  it('states the exact moment, and changes nothing without a terminal', async () => {
    const moment = formatZonedTime(listSnapshots(world.view, 'shop')[0]?.description.timeMs ?? NaN)
    const { code, stderr } = await run('')
    assert.ok(stderr.includes(`Returns shop to ${moment} `), stderr)
    assert.match(stderr, /Writes to this data since then are dropped/)
    assert.match(stderr, /add --yes. Nothing was changed/)
    assert.deepEqual([code, world.view.count('stackRestore')], [1, 0])
  })

  it('applies the plan that it has shown, and only once', async () => {
    const planned = await run('--plan')
    assert.deepEqual([planned.code, readDisks()], [2, 'tuesday'])
    const [flags = ''] = /--if-plan \w+/.exec(planned.stdout) ?? []
    const { code, stdout } = await run(flags)
    assert.deepEqual([code, readDisks()], [0, 'monday'])
    assert.match(
      stdout,
      /To undo this, run "skep restore shop --at before-3".\n.*runs as revision 3.\nIt started; it has no site, and no data was checked./,
    )
    assert.doesNotMatch(stdout, /backup/)
    assert.match((await run(flags)).stderr, /a rollback with data already/)
    assert.match((await run(`${flags} --to 1`)).stderr, /no longer plan/)
  })

  it('leaves the rollback running with --detach and after --timeout, and follows it again without asking', async () => {
    let release = (): void => undefined
    const released = new Promise<void>((resolve) => (release = resolve))
    world.beforeJob = (kind) => (kind === 'swap' ? released : undefined)
    assert.equal((await run('--yes --detach')).code, 0)
    const { code, stdout, stderr } = await run('--timeout 500ms')
    assert.match(stdout + stderr, /already being restored.*Stopped waiting after 500ms. The restore goes on/s)
    assert.equal(code, 124)
    release()
    assert.deepEqual([await world.finish(), readDisks()], ['done', 'monday'])
  })

  it('exits with 1 and names the way back if the stack does not run afterwards', async () => {
    await deployAndWrite(world, shopOf(3), 'wednesday')
    for (const { data } of world.keptOn(world.nodeOf('shop_db')).sets.values()) data.set('shop_data', 'damaged')
    const { code, stdout, stderr } = await run('--yes')
    assert.match(stdout + stderr, /--at before-4".*The restored stack shop does not run: db was stopped/s)
    assert.equal(code, 1)
    assert.deepEqual([(await run('--yes --to 3')).code, readDisks()], [0, 'wednesday'])
  })
})
