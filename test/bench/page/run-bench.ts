import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { repositoryRoot } from '../../lab/lab-paths.js'
import type { Report } from '../report.js'
import type { BenchResult } from './page-run.js'
import type { PlannedBench } from './plan.js'

const reportPath = join(repositoryRoot, '.cache/bench-part.json')
const errorCharactersMax = 100_000

/** Runs a bench in a process of its own, which may crash or hang without harm to the others. */
export async function runBench({ name, args, seconds }: PlannedBench, interrupt: AbortSignal): Promise<BenchResult> {
  const limitSeconds = 2 * seconds + 300
  const startMs = performance.now()
  rmSync(reportPath, { force: true })
  const child = spawn('node', [...process.execArgv, 'test/bench/main.ts', name, ...args, '--json', reportPath], {
    cwd: repositoryRoot,
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: limitSeconds * 1_000,
  })
  // The bench removes its labs before it ends.
  const stop = (): void => void child.kill()
  interrupt.addEventListener('abort', stop)
  let said = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text)
    said = (said + text).slice(-errorCharactersMax)
  })
  // A program that a crashed bench has left may hold the pipe open, and `close` would never come.
  await Promise.race([once(child, 'close'), once(child, 'exit').then(() => sleep(1_000))])
  interrupt.removeEventListener('abort', stop)
  const took = { seconds: Math.round((performance.now() - startMs) / 1_000) }
  if (existsSync(reportPath)) {
    const { figures, failures } = JSON.parse(readFileSync(reportPath, 'utf8')) as Report
    rmSync(reportPath)
    return { figures, failures, ...took }
  }
  const failure = child.killed
    ? `it was stopped after ${took.seconds} s`
    : (/^bench: (.*)/m.exec(said)?.[1] ?? `it ended with ${child.signalCode ?? `code ${child.exitCode}`}`)
  return { figures: [], failures: [failure], ...took }
}
