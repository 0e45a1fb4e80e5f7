import { strict as assert } from 'node:assert'
import { allFeatures, type Feature } from './features.js'
import { everydaySeedCount, lifeTimeoutMs, live, shortLife, shortSeeds } from './life.js'

/** A line of the events for each step that a feature takes. */
const steps: Record<Feature, RegExp[]> = {
  routes: [/ skep\.http=/],
  autoscaling: [/: scale-up: /, /: scale-down: /],
  sleep: [/: sleep: /, /: wake: /],
  canaries: [/: canary-promoted: /, /: canary-failed: /],
  balance: [/: Moved /],
  dependencies: [/waits until \w+ has started/, /_pre-start\S* ends with 0/],
  schedules: [/: run-complete: /],
  moves: [/from n\d to n\d: done $/],
  promotions: [/from n\d to n\d: done \(.*promote\)/],
  oneOffs: [/_run-\S* runs/],
  stacks: [/deployment \d+ is made/, /rollback \d+ is made/],
  mistakes: [/rollback_completed/],
  alerts: [/alert \S+ is firing/, /alert \S+ is resolved/],
}

describe('a simulated swarm, in more and longer runs', () => {
  for (const seed of shortSeeds.slice(everydaySeedCount))
    it(`seed ${seed}: keeps every promise in trouble, and comes to rest after it`, async () => {
      await live(seed, shortLife)
    }).timeout(lifeTimeoutMs)

  it('keeps every promise with three managers', async () => {
    await live(1002, { turns: 10, managers: 3 })
  }).timeout(lifeTimeoutMs)

  it('keeps every promise while all features meet, and each takes its steps', async () => {
    const unseen = new Set(Object.values(steps).flat())
    const print = (line: string): void => unseen.forEach((step) => step.test(line) && unseen.delete(step))
    for (let seed = 3; seed <= 40 && unseen.size > 0; seed++) {
      const features = allFeatures.filter((feature) => steps[feature].some((step) => unseen.has(step)))
      await live(seed, { turns: 20, managers: 1, features, print })
    }
    assert.deepEqual([...unseen], [])
  }).timeout(5 * lifeTimeoutMs)
})
