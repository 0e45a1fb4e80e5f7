import { strict as assert } from 'node:assert'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { must } from '#base/assert.js'
import type { Service, Task } from '#model/engine-api/swarm.js'
import type { LabHost, Outcome } from '../../../lab/lab-host.js'
import { hostnames, tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import type { Application } from './application.js'
import { checkDoctor, checkVersions } from './judge.js'
import { expectFault } from './known-faults.js'
import type { Life } from './life.js'

/** Each step works after any other, checks its own exit codes, and leaves both sites serving. */
export const steps = {
  'shop-update': (life) => update(life, life.shop),
  'shop-update-with-schema': (life) => update(life, life.shop, { changesSchema: true }),
  'shop-crash': (life) => deployCrash(life, life.shop),
  'shop-crash-with-schema': (life) => deployCrash(life, life.shop, { changesSchema: true }),
  'shop-failed-migration': deployFailingMigration,
  'shop-rollback': (life) => rollBack(life, life.shop),
  'blog-update': (life) => update(life, life.blog),
  'blog-crash': (life) => deployCrash(life, life.blog),
  'blog-rollback': (life) => rollBack(life, life.blog),
  'blog-bound-file': changeBoundFile,
  'second-host': (life) => life.servers.addSecondHost(),
  drain,
  'power-cut': cutPower,
} satisfies Record<string, (life: Life) => Promise<void>>

export type StepName = keyof typeof steps

/** The step before all others. */
export async function deployFirst(life: Life): Promise<void> {
  const { servers, shop, blog } = life
  const deployBlog = async (): Promise<Outcome> => {
    const { code } = await blog.deploy()
    const hasFailed = code === 1 && (await wasRejected(life, 'blog_db'))
    expectFault('a missing data directory fails the first deployment', hasFailed)
    mkdirSync(join(blog.directory, 'db'))
    return blog.deploy()
  }
  for (const outcome of await Promise.all([shop.deploy(), deployBlog()])) assertExit(outcome, 0)
  await servers.trustRoot()
  for (const application of life.applications) application.openBrowser()
  // Without a health check, nothing tells skep when MariaDB has made its first database.
  const isReady = (): Promise<unknown> => Promise.all([shop.visit(), blog.browser.expect(200, '/wp-admin/install.php')])
  await eventually('both sites answer', isReady, { timeoutMs: 60_000, everyMs: 1_000 })
  for (const application of life.applications) await application.setUp()
  life.startTraffic()
}

async function update(life: Life, application: Application, change: { changesSchema?: boolean } = {}): Promise<void> {
  const version = application.writeNextVersion(change)
  assertExit(await deploy(life, application), 0)
  ;[application.previous, application.serving] = [application.serving, version]
}

async function rollBack(life: Life, application: Application): Promise<void> {
  if (!application.previous) await update(life, application)
  await life.servers.skep('stack', 'rollback', '--detach=false', application.name)
  ;[application.previous, application.serving] = [application.serving, must(application.previous, 'it was updated')]
}

async function deployCrash(
  life: Life,
  application: Application,
  change: { changesSchema?: boolean } = {},
): Promise<void> {
  application.writeNextVersion({ ...change, flaw: 'crashes' })
  assertExit(await deploy(life, application), 1)
  application.previous = undefined
  await checkDoctor(life.servers, [application])
  expectFault('a version that crashes stays, and the site is down', await isDown(application))
  await life.servers.skep('stack', 'rollback', '--detach=false', application.name)
  await life.trafficOf(application).takeFailures()
}

/** The old version has to go on serving. The owner rolls back, and then deploys a corrected version. */
async function deployFailingMigration(life: Life): Promise<void> {
  const { servers, shop } = life
  shop.writeNextVersion({ flaw: 'migration fails' })
  assertExit(await shop.deploy(), 1)
  await checkVersions(shop)
  await checkDoctor(servers, [shop])
  const isCertain = await wasMigrationQuick(life)
  const outcome = await servers.trySkep('stack', 'rollback', '--detach=false', shop.name)
  const hasFailed = outcome.code === 1 && (await isPaused(life, 'shop_migrate'))
  if (!expectFault('a rollback after a failed migration exits with 1, though it works', hasFailed, { isCertain }))
    assertExit(outcome, 0)
  await checkVersions(shop)
  await update(life, shop)
}

async function changeBoundFile(life: Life): Promise<void> {
  const { servers, blog } = life
  blog.writeFiles(blog.serving)
  const before = await blog.fetchReport()
  blog.raiseUploadLimit()
  assertExit(await blog.deploy(), 0)
  blog.previous = undefined
  expectFault('a changed bound file does not reach the service', isDeepStrictEqual(await blog.fetchReport(), before))
  await servers.skep('service', 'restart', 'blog_wordpress')
}

/** Drains the host of the shop's database for maintenance, and makes it active again. A volume's move pauses its site. */
async function drain(life: Life): Promise<void> {
  const { servers, shop, blog } = life
  await servers.addSecondHost()
  const host = await findHost(life, 'shop_db')
  const { code } = await servers.trySkep('node', 'update', '--availability', 'drain', host.name)
  const isEmpty = async (): Promise<boolean> => (await host.getJson<unknown[]>('/containers/json')).length === 0
  await eventually(`nothing runs on ${host.name}`, isEmpty, { timeoutMs: 90_000, everyMs: 1_000 })
  await life.trafficOf(shop).takeFailures()
  await checkVersions(shop)
  if (host !== servers.first) {
    assert.equal(code, 0)
    await servers.skep('node', 'update', '--availability', 'active', host.name)
    return
  }
  const hasFailed = code === 1 && (await wasRejected(life, 'blog_wordpress')) && (await isDown(blog))
  expectFault('a drain stops a site for a host that lacks its bound paths', hasFailed)
  await checkDoctor(servers, [blog])
  await servers.skep('node', 'update', '--availability', 'active', host.name)
  await servers.skep('volume', 'move', '--quiet', 'blog_html', host.name)
  await life.trafficOf(blog).takeFailures()
}

async function cutPower(life: Life): Promise<void> {
  await life.servers.cutPower()
  const failures = await Promise.all(life.applications.map((one) => life.trafficOf(one).takeFailures()))
  assert.notDeepEqual(failures.flat(), [], 'no visitor has noticed the power cut')
}

/** Deploys a version whose migration, if it has one, succeeds. */
async function deploy(life: Life, application: Application): Promise<Outcome> {
  const outcome = await application.deploy()
  if (application !== life.shop) return outcome
  const { Status } = await findNewestTask(life, 'shop_migrate')
  assert.equal(Status?.State, 'complete', `the migration has not succeeded:\n${outcome.stdout}${outcome.stderr}`)
  const isCertain = await wasMigrationQuick(life)
  const hasFailed = outcome.code === 1 && (await isPaused(life, 'shop_migrate'))
  if (!expectFault('a migration that succeeds quickly fails the deployment', hasFailed, { isCertain })) return outcome
  return application.deploy()
}

/** skep watches a new task for 5 s, which a migration may outlast on a busy machine. One of half that time has not. */
async function wasMigrationQuick(life: Life): Promise<boolean> {
  const { Status } = await findNewestTask(life, 'shop_migrate')
  const { State } = await life.servers.first.getJson<{ State: { StartedAt: string; FinishedAt: string } }>(
    `/containers/${Status?.ContainerStatus?.ContainerID}/json`,
  )
  return Date.parse(State.FinishedAt) - Date.parse(State.StartedAt) < 2_500
}

function assertExit({ code, stdout, stderr }: Outcome, expected: number): void {
  assert.equal(code, expected, `the exit code is ${code}, not ${expected}:\n${stdout}${stderr}`)
}

const isDown = async ({ browser }: Application): Promise<boolean> => (await browser.send('/')).status === 503

const isPaused = async ({ servers }: Life, service: string): Promise<boolean> =>
  (await servers.first.getJson<Service>(`/services/${service}`)).UpdateStatus?.State === 'paused'

const wasRejected = async (life: Life, service: string): Promise<boolean> =>
  (await tasks(life.servers.first, service)).some(({ Status }) => Status.State === 'rejected')

async function findNewestTask({ servers }: Life, service: string): Promise<Task> {
  const list = (await tasks(servers.first, service)) as Task[]
  const [newest] = list.toSorted((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''))
  return must(newest, `${service} has a task`)
}

async function findHost(life: Life, service: string): Promise<LabHost> {
  const { NodeID = '' } = await findNewestTask(life, service)
  const name = (await hostnames(life.servers.first)).get(NodeID)
  return must(
    life.servers.hosts.find((host) => host.name === name),
    `${service} has a host`,
  )
}
