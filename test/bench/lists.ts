import { execFileSync } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { recordTag } from '#agent/data/backups/catalog/inventory.js'
import { decodeSummary, deriveRecordKey, encodeSummary } from '#agent/data/backups/catalog/record-format.js'
import { seal, type MasterKey } from '#agent/data/backups/keys/key-file.js'
import { must } from '#base/assert.js'
import { parseRecoveryFile } from '#model/backups/recovery-file.js'
import { deployShop } from '../e2e/dashboard/live/shop.js'
import type { LabHost } from '../lab/lab-host.js'
import { startSwarm } from '../lab/swarm.js'
import { openDashboard } from '../support/dashboard/dashboard.js'
import { createCheapRepository } from '../support/data/backup-tools.js'
import { repetitions, type Bench, type BenchContext } from './bench.js'
import { timed } from './move.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const stackCounts = [4, 40]
const deployedAtOnce = 4
const momentCount = 2_000
const momentsApartMs = 300_000
const password = 'correct horse'

/** The commands and pages that list stacks and moments, on one real host. */
export const benchLists: Bench = async (context) => {
  const lab = await startSwarm({ hosts: 1, managers: 1 })
  try {
    const host = lab.host(1)
    await using session = await openDashboard(`unix://${host.socketPath}`)
    const { page } = session
    const figures: Figure[] = []
    let deployed = 0
    for (const count of stackCounts) {
      for (; deployed < count; deployed += deployedAtOnce)
        await Promise.all(Array.from({ length: deployedAtOnce }, (_, at) => deployShop(host, `shop${deployed + at}`)))
      const file = join(host.folder, 'shop0/compose.yml')
      figures.push(
        ...(await measure(context, `${count} stacks`, {
          status: () => host.trySkep('status'),
          'status of one': () => host.trySkep('status', 'shop0'),
          'deploy --plan': () => host.skep('deploy', '--plan', '-f', file, 'shop0'),
          'deploy without a change': () => host.skep('deploy', '--yes', '-f', file, 'shop0'),
          "the overview's sites": () => open(page, '/', 'answers'),
          "a stack's page": () => open(page, '/stacks/shop0', 'shop0.localhost'),
          'the page of the nodes': () => open(page, '/nodes', host.name),
          'the timeline': () => open(page, '/timeline', 'shop'),
        })),
        figureOf(`a dead site in the overview, ${count} stacks`, 'longest', await timeDeadSite(context, host, page)),
      )
    }
    await addMoments(host, 'shop0')
    const ofMoments = await measure(context, `${momentCount} moments`, {
      restore: () => host.skep('restore', 'shop0'),
      "a stack's moments": () => open(page, '/stacks/shop0', '288 moments'),
    })
    return [...figures, ...ofMoments]
  } finally {
    await lab.close()
  }
}

async function measure(
  context: BenchContext,
  size: string,
  works: Record<string, () => Promise<unknown>>,
): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const [name, work] of Object.entries(works)) {
    context.say(`lists: ${name}, ${size}`)
    const times: number[] = []
    for (let round = 0; round < repetitions(context, 5, 3); round++) times.push(await timed(work))
    const { median, max } = summarise(times)
    figures.push(figureOf(`${name}, ${size}`, 'median', median), figureOf(`${name}, ${size}`, 'longest', max))
  }
  return figures
}

/** Waits until the page shows the text. It checks at each frame, because Playwright's own waits check only twice a second. */
async function open(page: Page, path: string, text: string): Promise<void> {
  await page.goto(path)
  await page.evaluate(`(async () => {
    while (!document.querySelector('main')?.textContent.includes(${JSON.stringify(text)})) {
      if (performance.now() > 30000) throw new Error('the page has not shown its text within 30 s')
      await new Promise(requestAnimationFrame)
    }
  })()`)
}

/** The site begins to answer 500, and no task changes. */
async function timeDeadSite(context: BenchContext, host: LabHost, page: Page): Promise<number> {
  const findSite = (tone: string) => page.locator(`.status-lines [data-tone=${tone}]`, { hasText: 'shop0.localhost' })
  await page.goto('/')
  const times: number[] = []
  for (let round = 0; round < repetitions(context, 3); round++) {
    await findSite('good').waitFor()
    await host.skep('service', 'exec', 'shop0_web', 'touch', '/tmp/fails')
    times.push(await timed(() => findSite('bad').waitFor()))
    await host.skep('service', 'exec', 'shop0_web', 'rm', '/tmp/fails')
  }
  return Math.max(...times)
}

/** Repeats the snapshots of one real backup with earlier times, as if a week of increments had been made. */
async function addMoments(host: LabHost, stack: string): Promise<void> {
  const pathOf = (name: string): string => join(host.folder, name)
  await createCheapRepository(pathOf('repository'), { password })
  writeFileSync(pathOf('credentials'), `RESTIC_PASSWORD=${password}\n`)
  const files = ['--credentials-file', pathOf('credentials'), '--recovery-file', pathOf('recovery')]
  await host.skep('backup', 'setup', pathOf('repository'), ...files)
  await host.skep('backup', 'now', stack)

  const env = { PATH: process.env['PATH'], RESTIC_REPOSITORY: pathOf('repository'), RESTIC_PASSWORD: password }
  const ask = <T>(...args: string[]): T =>
    JSON.parse(execFileSync('restic', ['--no-cache', '--no-lock', '-q', ...args], { env, encoding: 'utf8' })) as T
  const { encrypt, mac } = ask<MasterKey>('cat', 'masterkey')
  const secret = Buffer.concat([encrypt, mac.k, mac.r].map((part) => Buffer.from(part, 'base64')))
  const write = (snapshot: object): void => {
    const content = seal(JSON.stringify(snapshot), secret, randomBytes(16))
    writeFileSync(pathOf(`repository/snapshots/${createHash('sha256').update(content).digest('hex')}`), content)
  }
  const key = deriveRecordKey(parseRecoveryFile(readFileSync(pathOf('recovery'), 'utf8')))
  const snapshots = ask<{ tags: string[] }[]>('snapshots', '--json')
  const summaries = snapshots.map(({ tags }) =>
    decodeSummary(key, new Map(tags.map((tag) => tag.split('=', 2) as [string, string]))),
  )
  const at = summaries.findIndex((summary) => summary?.stack === stack)
  const record = must(summaries[at], 'the stack has a backup')
  const data = snapshots.find(({ tags }) => tags.includes(`stack=${stack}`))
  for (let age = 1; age < momentCount; age++) {
    const id = randomBytes(32).toString('hex')
    const summary = encodeSummary(key, { ...record, id, timeMs: record.timeMs - age * momentsApartMs })
    write({ ...snapshots[at], tags: [`${recordTag}=${id}`, ...summary] })
    write({ ...data, tags: data?.tags.map((tag) => (tag.startsWith('run=') ? `run=${id}` : tag)) })
  }
  // restic keeps each snapshot that it writes in its cache.
  execFileSync('restic', ['--cache-dir', join(host.dataRoot, 'backup-cache'), '--no-lock', 'snapshots'], {
    env,
    stdio: 'ignore',
  })
}

function figureOf(subject: string, figure: string, ms: number): Figure {
  return { bench: 'lists', subject, figure, unit: 'ms', skep: rounded(ms) }
}
