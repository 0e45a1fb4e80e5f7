import { strict as assert } from 'node:assert'
import { exec } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { loadTypeScript } from '#test/support/typescript-loader.js'

/** Runs a module in a process of its own, because flags apply to the whole process. */
const runModule = (source: string) =>
  exec(process.execPath, [loadTypeScript, '--max-semi-space-size=32', '--input-type=module', '-e', source], {
    cwd: repositoryRoot,
  })

describe('the flags of V8 that the daemon sets while it runs', function () {
  this.timeout(60_000)

  it('keep the young generation from growing, also after a thread has run, until it is freed', async () => {
    const { stdout, stderr } = await runModule(`
      import { once } from 'node:events'
      import { getHeapSpaceStatistics } from 'node:v8'
      import { Worker } from 'node:worker_threads'
      import { freeYoungGeneration, holdYoungGeneration } from '#sys/young-generation.js'
      const kept = []
      function sizeAfterWork() {
        for (let i = 0; i < 1_000_000; i++) kept.push({ i })
        return getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size
      }
      holdYoungGeneration()
      await once(new Worker('', { eval: true, execArgv: [] }), 'exit')
      const held = sizeAfterWork()
      freeYoungGeneration()
      console.log(JSON.stringify({ held, freed: sizeAfterWork() }))`)
    assert.equal(stderr, '')
    const { held, freed } = JSON.parse(stdout) as { held: number; freed: number }
    assert.ok(freed > held, stdout)
  })

  it('are known to V8 when the pace of collections changes', async () => {
    // V8 reports an unknown flag on standard error, and goes on.
    const { code, stderr } = await runModule(`
      import { CollectionPace } from '#sys/collection-pace.js'
      import { systemClock } from '#sys/system-clock.js'
      const pace = new CollectionPace(systemClock)
      pace.keeps(new Uint8Array(1_000_000))
      pace[Symbol.dispose]()`)
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
  })
})
