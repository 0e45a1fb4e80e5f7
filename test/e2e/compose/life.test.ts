import { strict as assert } from 'node:assert'
import { rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { must } from '#base/assert.js'
import { seededRng, shuffled } from '#base/rng.js'
import { printLogs } from '../../lab/swarm.js'
import { skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { skipWithoutGitea } from '../../support/sources/lab-gitea.js'
import { checkRows, checkUploads, checkVersions } from './life/judge.js'
import { Life } from './life/life.js'
import { Servers } from './life/servers.js'
import { deployFirst, steps, type StepName } from './life/steps.js'

/** In its order, versions are deployed before and after the drain and the power cut. */
const fixedSeed = '6177'

/** `wanted` is the names of steps with commas between them, or a seed, which gives an order of all steps. */
function chooseSteps(wanted = fixedSeed): StepName[] {
  const names = Object.keys(steps) as StepName[]
  if (/^\d+$/.test(wanted)) return shuffled(seededRng(Number(wanted)), names)
  const chosen = wanted.split(',') as StepName[]
  assert.ok(
    chosen.every((name) => names.includes(name)),
    `LIFE takes a seed, or some of ${names.join()}`,
  )
  return chosen
}

/**
 * examples/shop and examples/wordpress live through a row of steps, each under a visitor and a writer. After each step,
 * every process must report the right version, every acknowledged row and upload must be there, no request may have
 * failed unless the step accounts for it, and doctor must agree. Each commit of the shop is deployed in two ways, which
 * must agree too (life/ways.ts). life/known-faults.ts lists what skep still gets wrong.
 */
describe('the life of a Django shop and a WordPress blog', function () {
  this.timeout(900_000)
  // Each step builds on those before it.
  this.bail(true)
  const chosen = chooseSteps(process.env['LIFE'])
  let servers: Servers
  let life: Life

  before(async function () {
    skipWithoutApplicationImages(this)
    skipWithoutGitea(this)
    servers = await Servers.create()
    life = new Life(servers)
    await servers.start()
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(servers.lab, 15)
    for (const { name } of life.applications) await servers.trySkep('stack', 'ps', '--no-trunc', name)
    console.log(`${servers.transcript.join('\n')}\nTo repeat it: LIFE=${chosen.join()}`)
  })
  after(async () => {
    await life?.stop()
    await servers?.lab.close()
  })

  it('begins with the Compose files as they are', async () => {
    await deployFirst(life)
    await life.judge()
  })

  for (const [at, name] of chosen.entries())
    it(`runs the right versions with all data after step ${at + 1}, ${name}`, async () => {
      await steps[name](life)
      await life.judge()
    })

  describe('with a planted fault', () => {
    it('finds an acknowledged upload that has vanished', async () => {
      const traffic = life.trafficOf(life.shop)
      const { path } = must(traffic.uploads[0], 'there is an upload')
      for (const { dataRoot } of servers.hosts)
        rmSync(join(dataRoot, 'volumes/shop_uploads/_data', basename(path)), { force: true })
      await assert.rejects(checkUploads(life.shop, traffic), { actual: [path] })
    })

    it('finds an acknowledged row that has vanished', async () => {
      const traffic = life.trafficOf(life.shop)
      const row = must(traffic.rows[0], 'there is a row')
      const sql = `DELETE FROM shop_order WHERE item = '${row}'`
      await servers.skep('service', 'exec', 'shop_db', 'psql', '-U', 'shop', '-c', sql)
      await assert.rejects(checkRows(life.shop, traffic), { actual: [row] })
    })

    it('finds a worker that keeps the old code', async () => {
      const { shop } = life
      const old = shop.expectedReport()
      shop.serving = { ...shop.serving, number: shop.serving.number + 1 }
      shop.writeFiles(shop.serving)
      await servers.skep('build', '--quiet', '--tag', 'shop-app:web-only', shop.directory)
      await servers.skep('service', 'update', '--quiet', '--image', 'shop-app:web-only', 'shop_web')
      await assert.rejects(checkVersions(shop), { actual: { ...old, web: shop.serving.number } })
    })
  })
})
