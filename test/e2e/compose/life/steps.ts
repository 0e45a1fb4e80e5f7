import { strict as assert } from 'node:assert'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { must } from '#base/assert.js'
import type { Task } from '#model/engine-api/swarm.js'
import { allWell } from '../../../lab/faults.js'
import type { LabHost, Outcome } from '../../../lab/lab-host.js'
import { scanTcp } from '../../../lab/port-scan.js'
import { hostnames, tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import { ageSteps } from './age-steps.js'
import { assertExit, checkDoctor, checkVersions } from './judge.js'
import { expectFault } from './known-faults.js'
import type { Life } from './life.js'
import { networkSteps } from './network-steps.js'
import { shopSteps } from './shop-steps.js'

/** Each step works after any other, checks its own exit codes, and leaves all sites serving. */
export const applicationSteps = {
  ...shopSteps,
  'blog-update': updateBlog,
  'blog-crash': deployCrashingBlog,
  'blog-rollback': rollBackBlog,
  'blog-bound-file': changeBoundFile,
  'second-host': (life) => life.servers.addSecondHost(),
  drain,
  'power-cut': cutPower,
} satisfies Record<string, (life: Life) => Promise<void>>

export const steps = { ...applicationSteps, ...networkSteps, ...ageSteps }

export type StepName = keyof typeof steps

/** The step before all others. */
export async function deployFirst(life: Life): Promise<void> {
  const { servers, blog } = life
  const deployBlog = async (): Promise<Outcome> => {
    const { code } = await blog.deploy()
    const hasFailed = code === 1 && (await wasRejected(life, 'blog_db'))
    expectFault('a missing data directory fails the first deployment', hasFailed)
    mkdirSync(join(blog.directory, 'db'))
    return blog.deploy()
  }
  const outcomes = await Promise.all([life.ways.start(), life.isShort ? [] : deployBlog()])
  for (const outcome of outcomes.flat()) assertExit(outcome, 0)
  await servers.trustRoot()
  for (const application of life.applications) application.openBrowser()
  // Without a health check, nothing tells skep when MariaDB has made its first database.
  const isReady = (): Promise<unknown> =>
    Promise.all(
      life.applications.map((one) => (one === blog ? blog.browser.expect(200, '/wp-admin/install.php') : one.visit())),
    )
  await eventually('all sites answer', isReady, { timeoutMs: 60_000, everyMs: 1_000 })
  for (const application of life.applications) await application.setUp()
  const { netns, ipv6: source } = servers.lab.outside
  const { open } = await scanTcp({ netns, source, target: servers.first.ipv6 }, [443, 8000])
  expectFault('a published port refuses IPv6 clients if its program listens only on IPv4', open.join() === '443')
  life.startTraffic()
}

async function updateBlog({ blog }: Life): Promise<void> {
  const version = blog.writeNextVersion()
  assertExit(await blog.deploy(), 0)
  blog.switchTo(version)
}

async function rollBackBlog(life: Life): Promise<void> {
  const { servers, blog } = life
  if (!blog.previous) await updateBlog(life)
  await servers.skep('stack', 'rollback', '--detach=false', blog.name)
  blog.switchTo(must(blog.previous, 'it was updated'))
}

async function deployCrashingBlog(life: Life): Promise<void> {
  const { servers, blog } = life
  blog.writeNextVersion({ flaw: 'crashes' })
  assertExit(await blog.deploy(), 1)
  blog.previous = undefined
  await checkDoctor(servers, [blog])
  expectFault('a version that crashes stays, and the site is down', await blog.isDown())
  await servers.skep('stack', 'rollback', '--detach=false', blog.name)
  await life.trafficOf(blog).takeFailures()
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
  const { servers, blog } = life
  await servers.addSecondHost()
  const host = await findHost(life, 'shop_db')
  const { code } = await servers.trySkep('node', 'update', '--availability', 'drain', host.name)
  const isEmpty = async (): Promise<boolean> => (await host.getJson<unknown[]>('/containers/json')).length === 0
  await eventually(`nothing runs on ${host.name}`, isEmpty, { timeoutMs: 90_000, everyMs: 1_000 })
  for (const shop of life.shops) {
    await life.trafficOf(shop).takeFailures()
    await checkVersions(shop)
  }
  if (host !== servers.first || life.isShort) {
    assert.equal(code, 0)
    await servers.skep('node', 'update', '--availability', 'active', host.name)
    return
  }
  const hasFailed = code === 1 && (await wasRejected(life, 'blog_wordpress')) && (await blog.isDown())
  expectFault('a drain stops a site for a host that lacks its bound paths', hasFailed)
  await checkDoctor(servers, [blog])
  await servers.skep('node', 'update', '--availability', 'active', host.name)
  await servers.skep('volume', 'move', '--quiet', 'blog_html', host.name)
  await life.trafficOf(blog).takeFailures()
}

async function cutPower(life: Life): Promise<void> {
  await life.servers.switchOff()
  await allWell(life.servers.first, 90_000)
  const failures = await Promise.all(life.applications.map((one) => life.trafficOf(one).takeFailures()))
  assert.notDeepEqual(failures.flat(), [], 'no visitor has noticed the power cut')
}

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
