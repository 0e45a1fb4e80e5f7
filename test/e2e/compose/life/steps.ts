import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Task } from '#model/engine-api/swarm.js'
import { allWell } from '../../../lab/faults.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { hostnames, tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import { ageSteps } from './age-steps.js'
import type { Application } from './application.js'
import { assertExit, assertWentBack, checkVersions } from './judge.js'
import { undoLate } from './late-undo.js'
import type { Life } from './life.js'
import { networkSteps } from './network-steps.js'
import { awaitReturnAfter } from './outage.js'
import { assertEffects, catchUp, shopSteps } from './shop-steps.js'
import { loseEverything } from './total-loss.js'
import type { FailedRequest } from './traffic.js'
import { undoSteps } from './undo-steps.js'

/** Each step works after any other, checks its own exit codes, and leaves all sites serving. */
export const applicationSteps = {
  ...shopSteps,
  'blog-update': updateBlog,
  'blog-crash': deployCrashingBlog,
  'blog-rollback': rollBackBlog,
  'blog-bound-file': changeBoundFile,
  'no-change': deployUnchanged,
  'second-host': (life) => life.servers.addSecondHost(),
  drain: awaitReturnAfter(drain),
  'power-cut': awaitReturnAfter(cutPower),
} satisfies Record<string, (life: Life) => Promise<void>>

export const steps = {
  ...applicationSteps,
  ...networkSteps,
  ...ageSteps,
  ...undoSteps,
  'late-undo': undoLate,
  'total-loss': loseEverything,
}

export type StepName = keyof typeof steps

/** The step before all others. */
export async function deployFirst(life: Life): Promise<void> {
  const { servers, blog } = life
  const outcomes = await Promise.all([
    life.ways.start(),
    life.isShort ? [] : blog.deploy(),
    life.office.deploy().then(() => []),
  ])
  for (const outcome of outcomes.flat()) assertExit(outcome, 0)
  assert.ok(!existsSync(join(blog.directory, 'db')), 'the database is on the laptop')
  await servers.trustRoot()
  for (const application of life.applications) application.openBrowser()
  // The exit code 0 means that the sites serve, so the first request counts.
  for (const application of life.applications) await application.setUp()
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
  await servers.laptop.skep('stack', 'rollback', '--detach=false', blog.name)
  blog.switchTo(must(blog.previous, 'it was updated'))
}

async function deployCrashingBlog({ blog }: Life): Promise<void> {
  blog.writeNextVersion({ flaw: 'crashes' })
  assertWentBack(await blog.deploy(), 'blog_wordpress', /missing\.conf/)
  blog.noteFailure()
}

/** Nothing but uploads.ini changes. A rollback must bring the old file back, although the laptop no longer has it. */
async function changeBoundFile(life: Life): Promise<void> {
  const { blog } = life
  const version = { ...blog.serving, uploadMegabytes: 1 + (blog.serving.uploadMegabytes ?? 100) }
  blog.writeFiles(version)
  const database = await findNewestTask(life, 'blog_db')
  assertExit(await blog.deploy(), 0)
  blog.switchTo(version)
  await checkVersions(blog)
  await rollBackBlog(life)
  assert.equal((await findNewestTask(life, 'blog_db')).ID, database.ID)
}

/** Deploys what runs already, in every way. */
async function deployUnchanged(life: Life): Promise<void> {
  const { servers, blog, ways } = life
  await catchUp(life)
  blog.writeFiles(blog.serving)
  const listRunning = async (): Promise<Set<unknown>> => {
    const all = await servers.first.getJson<Task[]>('/tasks')
    return new Set(all.filter(({ Status }) => Status?.State === 'running').map(({ ID }) => ID))
  }
  const before = await listRunning()
  const [deployments, ofBlog] = await Promise.all([ways.deployAgain(), life.isShort ? [] : blog.deploy()])
  assertEffects(deployments, { started: [], migrationRuns: 0 })
  for (const outcome of [deployments.byCommand, ofBlog].flat()) {
    assertExit(outcome, 0)
    assert.match(outcome.stdout, /^Nothing has changed\.$/m)
  }
  assert.deepEqual(await listRunning(), before)
  // Deploying the files of the version that runs ends the problem of a failed deployment.
  blog.hasFailedDeployment = false
}

/** Drains the host of the shop's database for maintenance, and makes it active again. */
async function drain(life: Life): Promise<void> {
  const { servers } = life
  await servers.addSecondHost()
  const host = await findHost(life, 'shop_db')
  const startMs = servers.first.wallClock.nowMs()
  await servers.laptop.skep('node', 'update', '--availability', 'drain', host.name)
  const isEmpty = async (): Promise<boolean> => (await host.getJson<unknown[]>('/containers/json')).length === 0
  await eventually(`nothing runs on ${host.name}`, isEmpty, { timeoutMs: 90_000, everyMs: 1_000 })
  for (const application of life.applications) await accountForMoves(life, application, startMs)
  await servers.laptop.skep('node', 'update', '--availability', 'active', host.name)
}

/** A wrong status, but none of those with which the proxy gives up. WordPress also says 403 or 404 after a failed query. */
const applicationError = /^[A-Z]+ \S+: (?!50[234])\d{3}\b/

/**
 * Requests wait for a web server that moves, and new connections for a database. But a database ends its sessions when it
 * stops, and a program may give up connecting. So the application itself may answer with an error while one of its databases moves.
 */
async function accountForMoves(life: Life, application: Application, sinceMs: number): Promise<void> {
  const { name, databases } = application
  const findPause = async (key: string): Promise<{ fromMs: number; untilMs: number } | false> => {
    const { CreatedAt: created = '', Status: status } = await findNewestTask(life, `${name}_${key}`)
    return status?.State === 'running' && { fromMs: Date.parse(created), untilMs: Date.parse(status.Timestamp ?? '') }
  }
  const runs = databases.map((key) => eventually(`${name}_${key} runs`, () => findPause(key), { timeoutMs: 90_000 }))
  const pauses = (await Promise.all(runs)).filter(({ fromMs }) => fromMs >= sinceMs)
  const failures = await life.trafficOf(application).takeFailures()
  const isExplained = ({ began, ended, message }: FailedRequest): boolean =>
    applicationError.test(message) && pauses.some(({ fromMs, untilMs }) => +began <= untilMs && +ended >= fromMs)
  const others = failures.filter((failure) => !isExplained(failure))
  assert.deepEqual(others, [], `${name} has failed ${JSON.stringify({ others, pauses }, undefined, 1)}`)
  if (failures.length > 0)
    console.log(`      requests of ${name} that failed while a database moved: ${failures.length}`)
}

async function cutPower(life: Life): Promise<void> {
  await life.servers.switchOff()
  await allWell(life.servers.first, 90_000)
  const failures = await Promise.all(life.applications.map((one) => life.trafficOf(one).takeFailures()))
  assert.notDeepEqual(failures.flat(), [], 'no visitor has noticed the power cut')
}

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
