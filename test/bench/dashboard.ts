import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { CDPSession, Page } from 'playwright-core'
import { programsFolder } from '../lab/lab-paths.js'
import { measurePageBytes } from '../support/dashboard/dashboard-size.js'
import { openDashboard } from '../support/dashboard/dashboard.js'
import { eventually } from '../support/eventually.js'
import { startManagerDaemon } from '../support/api/manager-daemon.js'
import type { TestManager } from '../support/cluster/manager-loops.js'
import { repetitions, type Bench, type BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const nodes = 100
const services = 50
const replicas = 100
const tasks = services * replicas
const updateEveryMs = 1_000

/** For the page: resolves with the time of the first frame after the overview has counted this many running tasks. */
const waitUntilDrawn = `(count) => new Promise((resolve) => {
  const check = () => {
    if (!document.querySelector('.page-header')?.textContent.includes(count.toLocaleString('en') + ' of')) return
    observer.disconnect()
    requestAnimationFrame(() => setTimeout(() => resolve(performance.timeOrigin + performance.now())))
  }
  const observer = new MutationObserver(check)
  observer.observe(document, { subtree: true, childList: true, characterData: true })
  check()
})`

interface Setup {
  context: BenchContext
  manager: TestManager
  page: Page
  devTools: CDPSession
  readCommandHeap(): Promise<number>
}

/** The built command and Chromium, with a manager whose agents are simulated. */
export const benchDashboard: Bench = async (context) => {
  await using daemon = await startManagerDaemon(nodes)
  const { manager } = daemon
  const update = {
    parallelism: 0,
    delayNs: 0,
    failureAction: 'continue',
    maxFailureRatio: 0,
    order: 'stop-first',
  } as const
  for (let index = 0; index < services; index++) {
    const labels = { 'com.docker.stack.namespace': `stack${index % 10}` }
    await manager.create(serviceName(index), { labels, update, mode: { kind: 'replicated', replicas } })
  }
  await manager.pass(3_000, 500)
  const directory = mkdtempSync(join(tmpdir(), 'skep-bench-dashboard-'))
  try {
    const file = join(directory, 'heap')
    const probe = JSON.stringify(join(import.meta.dirname, 'heap-probe.cjs'))
    const env = { NODE_OPTIONS: `--require ${probe}`, HEAP_PROBE: file }
    await using session = await openDashboard(daemon.host, { env })
    const { page, dashboard, errors } = session
    const devTools = await page.context().newCDPSession(page)
    await devTools.send('Performance.enable', { timeDomain: 'threadTicks' })
    const readCommandHeap = (): Promise<number> => {
      rmSync(file, { force: true })
      process.kill(dashboard.pid, 'SIGUSR2')
      return eventually('the size of the heap', () => Number(readFileSync(file, 'utf8')) || undefined)
    }
    const setup = { context, manager, page, devTools, readCommandHeap }
    const bytes = measurePageBytes(join(programsFolder, 'dashboard'))
    const figures = [
      figureOf('pages before the terminal', 'gzipped', 'kB', bytes.beforeTerminal / 1e3),
      figureOf('the terminal', 'gzipped', 'kB', bytes.terminal / 1e3),
      ...(await measureFirstDrawing(setup)),
      ...(await measureChange(setup)),
      ...(await measureHeaps(setup)),
    ]
    if (errors.length > 0) throw new Error(`the page has failed: ${errors.join('\n')}`)
    return figures
  } finally {
    rmSync(directory, { recursive: true })
  }
}

async function measureFirstDrawing({ context, page, devTools }: Setup): Promise<Figure[]> {
  const subject = `overview of ${nodes} nodes and ${tasks} tasks, drawn`
  context.say(`dashboard: ${subject}`)
  await page.addInitScript(`globalThis.drawn = (${waitUntilDrawn})(${tasks})`)
  const [times, cpuTimes]: [number[], number[]] = [[], []]
  for (let round = 0; round < repetitions(context, 10, 3); round++) {
    await page.reload({ waitUntil: 'commit' })
    times.push(await page.evaluate<number>('drawn.then((atMs) => atMs - performance.timeOrigin)'))
    // Each document starts this count anew.
    cpuTimes.push((await readMetric(devTools, 'TaskDuration')) * 1e3)
  }
  return timeFigures(subject, times, cpuTimes)
}

async function measureChange({ context, manager, page, devTools }: Setup): Promise<Figure[]> {
  const subject = 'a change of 20 tasks, drawn'
  context.say(`dashboard: ${subject}`)
  const [times, cpuTimes]: [number[], number[]] = [[], []]
  for (let round = 1; round <= 2 * repetitions(context, 15, 3); round++) {
    const added = (round % 2) * 20
    await page.evaluate(`void (globalThis.drawn = (${waitUntilDrawn})(${tasks + added}))`)
    // Changes must not keep step with the daemon's rounds.
    await wait((round * 77) % 200)
    const [cpuBefore, startMs] = [await readMetric(devTools, 'TaskDuration'), Date.now()]
    const mode = { kind: 'replicated', replicas: replicas + added } as const
    await manager.updateSpec(serviceName(0), (spec) => ({ ...spec, mode }))
    await manager.pass(1_000, 500)
    times.push((await page.evaluate<number>('drawn')) - startMs)
    cpuTimes.push(((await readMetric(devTools, 'TaskDuration')) - cpuBefore) * 1e3)
  }
  return timeFigures(subject, times, cpuTimes)
}

/** Replaces all tasks of a service again and again. Its history is full before the first reading. */
async function measureHeaps({ context, manager, page, devTools, readCommandHeap }: Setup): Promise<Figure[]> {
  const updates = repetitions(context, 600, 20)
  const replaceTasks = async (count: number): Promise<{ page: number; command: number }> => {
    for (let round = 0; round < count; round++) {
      const paused = wait(updateEveryMs)
      await manager.updateSpec(serviceName(0), (spec) => ({
        ...spec,
        task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 },
      }))
      await manager.pass(2_000, 500)
      await paused
    }
    await page.evaluate(`(${waitUntilDrawn})(${tasks})`)
    await devTools.send('HeapProfiler.collectGarbage')
    const { usedSize, embedderHeapUsedSize } = await devTools.send('Runtime.getHeapUsage')
    return { page: usedSize + embedderHeapUsedSize, command: await readCommandHeap() }
  }
  context.say(`dashboard: ${updates} s of updates`)
  const half = Math.round(updates / 2)
  const readings = {
    'at first': await replaceTasks(10),
    [`after ${half} updates`]: await replaceTasks(half),
    [`after ${updates} updates`]: await replaceTasks(updates - half),
  }
  return (['page', 'command'] as const).flatMap((part) =>
    Object.entries(readings).map(([when, bytes]) => figureOf(`heap of the ${part}`, when, 'MB', bytes[part] / 1e6)),
  )
}

async function readMetric(devTools: CDPSession, wanted: string): Promise<number> {
  const { metrics } = await devTools.send('Performance.getMetrics')
  return metrics.find(({ name }) => name === wanted)?.value ?? Number.NaN
}

function serviceName(index: number): string {
  return `stack${index % 10}_service${index}`
}

function timeFigures(subject: string, times: readonly number[], cpuTimes: readonly number[]): Figure[] {
  const { median, max } = summarise(times)
  return [
    figureOf(subject, 'median', 'ms', median),
    figureOf(subject, 'longest', 'ms', max),
    figureOf(subject, "CPU of the page's thread", 'ms', summarise(cpuTimes).median),
  ]
}

function figureOf(subject: string, figure: string, unit: Figure['unit'], value: number): Figure {
  return { bench: 'dashboard', subject, figure, unit, skep: rounded(value) }
}
