/**
 * Writes docs/reference/performance.md and the table in the README. See `scripts/bench.sh`.
 *     npm run bench -- --page [BENCH]...    measures, and keeps the figures in .cache/bench-page.json
 *     npm run bench -- --render FILE        writes both again from such a file
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { messageOf } from '#base/errors.js'
import { Lab } from '../../lab/lab.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { interruptSignals } from '../interrupt.js'
import { machineFacts } from '../report.js'
import type { PageRun } from './page-run.js'
import { plan } from './plan.js'
import { preparePrograms } from './programs.js'
import { listGaps, renderPage, updateReadme } from './render.js'
import { runBench } from './run-bench.js'

const runPath = join(repositoryRoot, '.cache/bench-page.json')
const pagePath = join(repositoryRoot, 'docs/reference/performance.md')
const readmePath = join(repositoryRoot, 'README.md')

async function main(): Promise<number> {
  const options = { page: { type: 'boolean' }, render: { type: 'string' } } as const
  const { values, positionals } = parseArgs({ allowPositionals: true, options })
  const run =
    values.render === undefined
      ? await measure(positionals)
      : (JSON.parse(readFileSync(values.render, 'utf8')) as PageRun)
  writeFileSync(pagePath, renderPage(run))
  writeFileSync(readmePath, updateReadme(readFileSync(readmePath, 'utf8'), run))
  const gaps = listGaps(run)
  console.log([`wrote ${pagePath} and the table in ${readmePath}`, ...gaps].join('\n'))
  return gaps.length > 0 ? 1 : 0
}

/** Runs these benches of the plan, or else all. */
async function measure(names: readonly string[]): Promise<PageRun> {
  const known = plan.map(({ name }) => name)
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`the page has no bench '${unknown}' (known: ${known.join(', ')})`)
  const run: PageRun = { machine: machineFacts(), ...(await preparePrograms()), results: {} }
  const interrupt = new AbortController()
  for (const signal of interruptSignals) process.on(signal, () => interrupt.abort())
  for (const bench of plan.filter(({ name }) => names.length === 0 || names.includes(name))) {
    console.error(`== ${bench.name}: about ${bench.seconds} s`)
    run.results[bench.name] = await runBench(bench, interrupt.signal)
    writeFileSync(runPath, `${JSON.stringify(run, undefined, 2)}\n`)
    // A bench that has crashed leaves its daemons running.
    await Lab.sweep().catch((thrown: unknown) => console.error(`cannot remove a lab: ${messageOf(thrown)}`))
    if (interrupt.signal.aborted) throw new Error(`interrupted. The figures so far are in ${runPath}`)
  }
  return run
}

main().then(
  (code) => process.exit(code),
  (thrown: unknown) => {
    console.error(`bench: ${messageOf(thrown)}`)
    process.exit(1)
  },
)
