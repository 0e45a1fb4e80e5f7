import { strict as assert } from 'node:assert'
import { rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { must } from '#base/assert.js'
import { checkRows, checkUploads, checkVersions } from './life/judge.js'
import { defineRow } from './life/row.js'
import { checkRouteState, checkStatus } from './life/status-judge.js'

/** In its order, versions are deployed before and after the drain and the power cut, and the firewall is on before its reload. */
const fixedSeed = '195469'

/**
 * examples/shop and examples/wordpress live through a row of steps, each under a visitor and a writer. Their owner runs
 * `skep deploy` on a laptop whose files no host can see. After each step, every process must report the right version, every
 * acknowledged row and upload must be there, no request may have failed unless the step accounts for it, status and doctor
 * must agree, and an outsider must reach exactly what the files and the firewall admit. Each commit of the shop is deployed in
 * two ways, which must agree too.
 */
describe('the life of a Django shop and a WordPress blog', function () {
  const lived = defineRow(this, 'ordinary', { seed: fixedSeed })

  describe('with a planted fault', () => {
    it('finds an acknowledged upload that has vanished', async () => {
      const { life, servers } = lived
      const traffic = life.trafficOf(life.shop)
      const { path } = must(traffic.uploads[0], 'there is an upload')
      for (const { dataRoot } of servers.hosts)
        rmSync(join(dataRoot, 'volumes/shop_uploads/_data', basename(path)), { force: true })
      await assert.rejects(checkUploads(life.shop, traffic), { actual: [path] })
    })

    it('finds an acknowledged row that has vanished', async () => {
      const { life, servers } = lived
      const traffic = life.trafficOf(life.shop)
      const row = must(traffic.rows[0], 'there is a row')
      const sql = `DELETE FROM shop_order WHERE item = '${row}'`
      await servers.laptop.skep('service', 'exec', 'shop_db', 'psql', '-U', 'shop', '-c', sql)
      await assert.rejects(checkRows(life.shop, traffic), { actual: [row] })
    })

    it('finds a worker that keeps the old code', async () => {
      const { life, servers } = lived
      const { shop } = life
      const old = shop.expectedReport()
      shop.serving = { ...shop.serving, number: shop.serving.number + 1 }
      shop.writeFiles(shop.serving)
      await servers.laptop.skep('build', '--quiet', '--tag', 'shop-app:web-only', shop.directory)
      await servers.laptop.skep('service', 'update', '--quiet', '--image', 'shop-app:web-only', 'shop_web')
      await assert.rejects(checkVersions(shop), { actual: { ...old, web: shop.serving.number } })
    })

    it('finds a site that answers with errors, as skep status does', async () => {
      const { life, servers } = lived
      const sql = 'ALTER TABLE shop_order RENAME TO misplaced'
      await servers.laptop.skep('service', 'exec', 'pushed_db', 'psql', '-U', 'shop', '-c', sql)
      await life.pushed.browser.expect(500, '/')
      await checkRouteState(servers, life.pushed, 'fails')
      await assert.rejects(checkStatus(servers, [life.pushed]), /disagrees with the visitors of pushed/)
    })
  })
})
