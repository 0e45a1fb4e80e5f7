/** The steps that deploy a commit of the shop, by the command and by a push. */
import { strict as assert } from 'node:assert'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Change } from './application.js'
import { assertExit, checkDoctor, checkVersions } from './judge.js'
import { expectFault } from './known-faults.js'
import type { Life } from './life.js'
import type { Deployment } from './ways.js'

export const shopSteps = {
  'shop-update': (life) => update(life),
  'shop-update-with-schema': (life) => update(life, { changesSchema: true }),
  'shop-update-with-pre-start': (life) => update(life, { changesSchema: true, usesPreStart: true }),
  'shop-new-service': (life) => update(life, { hasReports: true }),
  'shop-setting': changeSetting,
  'shop-readme': changeReadme,
  'shop-crash': (life) => deployCrash(life),
  'shop-crash-with-schema': (life) => deployCrash(life, { changesSchema: true }),
  'shop-failed-migration': deployFailingMigration,
  'shop-rollback': rollBack,
} satisfies Record<string, (life: Life) => Promise<void>>

async function update(life: Life, change: Change = {}): Promise<void> {
  const version = life.shop.writeNextVersion(change)
  for (const shop of life.shops) shop.switchTo(version)
  await deployGoodCommit(life, `Release version ${version.number}`, {
    started: life.shop.listProcesses(),
    migrationRuns: 1,
  })
}

async function changeSetting(life: Life): Promise<void> {
  await catchUp(life)
  life.shop.batchSize++
  life.shop.writeFiles(life.shop.serving)
  for (const shop of life.shops) shop.previous = undefined
  await deployGoodCommit(life, 'Confirm more orders at once', { started: ['worker'], migrationRuns: 0 })
}

async function changeReadme(life: Life): Promise<void> {
  await catchUp(life)
  appendFileSync(join(life.shop.directory, 'README.md'), 'One more line.\n')
  for (const shop of life.shops) shop.previous = undefined
  await deployGoodCommit(life, 'Explain more', { started: [], migrationRuns: 0 })
}

/** After a rollback, the owner's next commit is a new version. */
async function catchUp(life: Life): Promise<void> {
  if (!life.shop.servesNewest()) await update(life)
}

async function deployGoodCommit(
  { ways }: Life,
  subject: string,
  expected: Pick<Deployment, 'started' | 'migrationRuns'>,
): Promise<void> {
  for (const [way, deployment] of Object.entries(await ways.deploy(subject))) {
    assertExit(deployment, 0)
    const { started, migrationRuns } = deployment
    assert.deepEqual({ way, started, migrationRuns }, { way, ...expected })
  }
}

/** A rollback by hand holds the followed stack, which must not be called up to date. */
async function rollBack(life: Life): Promise<void> {
  const { servers, shops, ways } = life
  if (!life.shop.previous) await update(life)
  await Promise.all(shops.map(({ name }) => servers.skep('stack', 'rollback', '--detach=false', name)))
  for (const shop of shops) shop.switchTo(must(shop.previous, 'it was updated'))
  ways.isHeld = true
  assert.notEqual((await servers.trySkep('stack', 'sync', 'pushed')).code, 0)
}

/** The web server has a volume, so the followed stack does not go back by itself either. */
async function deployCrash(life: Life, change: Change = {}): Promise<void> {
  const { servers, shops, ways } = life
  life.shop.writeNextVersion({ ...change, flaw: 'crashes' })
  for (const deployment of Object.values(await ways.deploy('Import a module'))) assertExit(deployment, 1)
  await checkDoctor(servers, shops)
  for (const shop of shops) {
    shop.previous = undefined
    expectFault('a version that crashes stays, and the site is down', await shop.isDown())
  }
  await Promise.all(shops.map(({ name }) => servers.skep('stack', 'rollback', '--detach=false', name)))
  ways.isHeld = true
  for (const shop of shops) await life.trafficOf(shop).takeFailures()
}

/** The old version has to go on serving. The followed stack goes back by itself. Then a corrected version is deployed. */
async function deployFailingMigration(life: Life): Promise<void> {
  const { servers, shop, shops, ways } = life
  shop.writeNextVersion({ flaw: 'migration fails' })
  for (const deployment of Object.values(await ways.deploy('Change a table'))) assertExit(deployment, 1)
  for (const one of shops) await checkVersions(one)
  await checkDoctor(servers, shops)
  await servers.skep('stack', 'rollback', '--detach=false', shop.name)
  await ways.checkCode()
  await update(life, { hasReports: true })
}
