import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { checkSeed, dockerCompose, startCheckLab } from '../../compose-check/check.js'
import type { Lab } from '../../lab/lab.js'
import { fromCondaForge, skipWithout } from '../../support/skip.js'

/** `npm run compose-check` plays many seeds. */
const seeds = [5, 11, 13]

describe('skep compose beside docker compose', function () {
  this.timeout(180_000)
  let lab: Lab | undefined

  before(async function () {
    if (!existsSync(dockerCompose)) skipWithout(this, 'docker compose 5', fromCondaForge)
    lab = await startCheckLab(1)
  })
  after(() => lab?.close())

  for (const seed of seeds)
    it(`leaves the same containers, volumes and networks after each command of seed ${seed}`, async () => {
      const { report } = await checkSeed(lab as Lab, seed)
      if (report !== undefined) assert.fail(report)
    })
})
