/** The steps that deploy a commit of the shop, by the command and by a push. */
import { strict as assert } from 'node:assert'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Outcome } from '../../../lab/lab-host.js'
import { eventually } from '../../../support/eventually.js'
import type { Change } from './application.js'
import { assertExit, assertWentBack } from './judge.js'
import type { Life } from './life.js'
import type { Deployment, Deployments } from './ways.js'

type Effects = Pick<Deployment, 'started' | 'migrationRuns'>

export const shopSteps = {
  'shop-update': (life) => update(life),
  'shop-update-with-schema': (life) => update(life, { changesSchema: true }),
  'shop-update-with-pre-start': (life) => update(life, { changesSchema: true, usesPreStart: true }),
  'shop-new-service': (life) => update(life, { hasReports: true }),
  'shop-setting': changeSetting,
  'shop-readme': changeReadme,
  'shop-killed-command': killCommand,
  'shop-crash': (life) => deployFlaw(life, { flaw: 'crashes' }, /missing_module/),
  'shop-crash-with-schema': (life) => deployFlaw(life, { flaw: 'crashes', changesSchema: true }, /missing_module/),
  'shop-failed-migration': (life) => deployFlaw(life, { flaw: 'migration fails' }, /missing_table/),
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
export async function catchUp(life: Life): Promise<void> {
  if (!life.shop.servesNewest()) await update(life)
}

async function deployGoodCommit({ ways }: Life, subject: string, expected: Effects): Promise<void> {
  assertEffects(await ways.deploy(subject), expected)
}

export function assertEffects(deployments: Partial<Deployments>, expected: Effects): void {
  for (const [way, deployment] of Object.entries(deployments)) {
    assertExit(deployment, 0)
    const { started, migrationRuns } = deployment
    assert.deepEqual({ way, started, migrationRuns }, { way, ...expected })
  }
}

/** The command is killed while the migration has yet to end. The managers must finish the deployment without it. */
async function killCommand({ servers, shop, shops, ways }: Life): Promise<void> {
  const readNewest = async (): Promise<StackJson['Revisions'][number]> =>
    must((await servers.first.getJson<StackJson>(`/skep/v1/stacks/${shop.name}`)).Revisions.at(-1), 'it is deployed')
  const deployAndKill = async (): Promise<Outcome> => {
    const { Number: before } = await readNewest()
    const killer = new AbortController()
    const command = shop.deploy([], killer.signal)
    const isAccepted = async (): Promise<boolean> => (await readNewest()).Number > before
    await eventually('the managers have the deployment', isAccepted, { timeoutMs: 120_000, everyMs: 200 }).finally(() =>
      killer.abort(),
    )
    const hasVerdict = async (): Promise<boolean> => (await readNewest()).Outcome !== 'running'
    await eventually('the deployment has ended', hasVerdict, { timeoutMs: 120_000, everyMs: 1_000 })
    return command
  }
  const version = shop.writeNextVersion({ changesSchema: true })
  for (const one of shops) one.switchTo(version)
  const { byCommand, ...others } = await ways.deploy(`Release version ${version.number}`, deployAndKill)
  const { signal, started, migrationRuns } = byCommand
  const expected = { started: shop.listProcesses(), migrationRuns: 1 }
  assert.deepEqual({ signal, started, migrationRuns }, { signal: 'SIGKILL', ...expected })
  assertEffects(others, expected)
}

/** A rollback by hand holds the followed stack, which must not be called up to date. */
async function rollBack(life: Life): Promise<void> {
  const { servers, shops, ways } = life
  if (!life.shop.previous) await update(life)
  await Promise.all(shops.map(({ name }) => servers.laptop.skep('stack', 'rollback', '--detach=false', name)))
  for (const shop of shops) shop.switchTo(must(shop.previous, 'it was updated'))
  ways.isHeld = true
  assert.notEqual((await servers.laptop.trySkep('stack', 'sync', 'pushed')).code, 0)
}

/** Both stacks must go back by themselves, although the web server has a volume. Both commands must show the cause. */
async function deployFlaw({ shop, shops, ways }: Life, change: Change, cause: RegExp): Promise<void> {
  const { number } = shop.writeNextVersion(change)
  const { byCommand, byPush } = await ways.deploy(`Release version ${number}`)
  for (const one of shops) one.noteFailure()
  assertWentBack(byCommand, 'shop_web', cause)
  if (!byPush) return
  assertExit(byPush, 1)
  assert.match(byPush.stderr, cause)
}
