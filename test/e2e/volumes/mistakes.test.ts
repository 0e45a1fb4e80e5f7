import { strict as assert } from 'node:assert'
import { seededRng } from '#base/rng.js'
import { Shop } from './mistakes/shop.js'
import { steps, type StepName } from './mistakes/steps.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'

/** Each kind of step once. */
const fixedSteps: StepName[] = [
  'rename-service',
  'redeploy',
  'roll-back',
  'empty',
  'prune',
  'drain',
  'remove-stack',
  'vanish-and-confirm',
  'promote',
  'restore-backup',
  'older-disk-and-restore',
  'older-manager',
  'force-cluster',
]
const stepsPerSeed = 12

/** `wanted` is a seed, or the names of steps with commas between them. */
function chooseSteps(wanted = fixedSteps.join()): StepName[] {
  const names = Object.keys(steps) as StepName[]
  if (/^\d+$/.test(wanted)) {
    const rng = seededRng(Number(wanted))
    return Array.from({ length: stepsPerSeed }, () => names[rng.below(names.length)] as StepName)
  }
  const chosen = wanted.split(',') as StepName[]
  assert.ok(
    chosen.every((name) => names.includes(name)),
    `MISTAKES takes a seed, or some of ${names.join()}`,
  )
  return chosen
}

/**
 * A writer acknowledges rows during all steps. After each step, every row must be in a copy that `volume copies` lists,
 * unless the user deleted it or skep stated its loss. It must be in the live volume unless the user chose older data.
 */
describe("a database under its users' mistakes", function () {
  this.timeout(600_000)
  // Each step builds on those before it.
  this.bail(true)
  const chosen = chooseSteps(process.env['MISTAKES'])
  let lab: Lab
  let shop: Shop

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1, heartbeat: '1s' })
    shop = new Shop(lab)
    await shop.open()
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(lab, 15)
    console.log(`${shop.transcript.join('\n')}\nTo repeat it: MISTAKES=${chosen.join()}`)
  })
  after(async () => {
    shop?.[Symbol.dispose]()
    await lab?.close()
  })

  for (const [at, name] of chosen.entries())
    it(`loses no row in silence at step ${at + 1}, ${name}`, async () => {
      await steps[name](shop)
      await shop.checkRows()
      assert.ok(!(await shop.hasGoneBack()), 'a volume is said to have gone back in time')
    })
})
