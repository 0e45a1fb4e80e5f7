import { spawn, spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { environment } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { paired, repetitions, type Bench } from './bench.js'
import type { MeasuredEngine } from './measured-engine.js'
import { summarise } from './statistics.js'

const services = 20
const usualRounds = 10
const warmUpRounds = 1

const steps = ['up -d', 'up -d again', 'up -d after one change', 'down'] as const
type Step = (typeof steps)[number]

/**
 * `up -d` and `down` of a project by `skep compose` and, beside it, by another program with the same commands. Both use
 * skepd, and take turns.
 */
export const benchCompose =
  (other: string | undefined): Bench =>
  async (context) => {
    const [engine] = context.engines
    if (!engine) return []
    await engine.start()
    const folder = join(engine.host.folder, 'project')
    mkdirSync(folder, { recursive: true })
    const programs = new Map([['skep', [process.execPath, join(programsFolder, 'skep'), 'compose']]])
    const peer = other ?? (spawnSync('docker-compose', ['version']).status === 0 ? 'docker-compose' : undefined)
    if (peer !== undefined) programs.set('peer', [peer])
    const took = new Map(
      steps.map((step) => [step, new Map([...programs.keys()].map((name) => [name, [] as number[]]))]),
    )
    const rounds = repetitions(context, usualRounds, 2)
    context.say(`compose: ${rounds} times ${services} services with ${[...programs.keys()].join(' and ')}`)
    for (let round = -warmUpRounds; round < rounds; round++) {
      for (const [name, program] of programs) {
        const note = async (step: Step, greeting: string, ...words: string[]): Promise<void> => {
          writeFileSync(join(folder, 'compose.yaml'), projectFile(greeting))
          const ms = await timed(engine, [...program, '--project-directory', folder, ...words], folder)
          if (round >= 0) took.get(step)?.get(name)?.push(ms)
        }
        await note('up -d', 'a', 'up', '-d')
        await note('up -d again', 'a', 'up', '-d')
        await note('up -d after one change', 'b', 'up', '-d')
        await note('down', 'b', 'down')
      }
    }
    await engine.stop()
    return [...took].map(([step, perProgram]) => ({
      bench: 'compose',
      subject: `${step}, ${services} services`,
      figure: 'median',
      unit: 'ms' as const,
      ...paired(new Map([...perProgram].map(([name, values]) => [name, summarise(values).median]))),
    }))
  }

/** Four rows of services, each of which depends on one in the row before. They end at the first signal. */
function projectFile(greeting: string): string {
  const all = Array.from({ length: services }, (_, n) => [
    `service-${n}`,
    {
      image: 'busybox',
      command: ['sleep', '3600'],
      stop_signal: 'SIGKILL',
      environment: { GREETING: n === services - 1 ? greeting : 'hello' },
      ...(n >= 5 && { depends_on: [`service-${n - 5}`] }),
    },
  ])
  // JSON is YAML.
  return JSON.stringify({ name: 'bench', services: Object.fromEntries(all) as unknown })
}

function timed(engine: MeasuredEngine, [program = '', ...args]: readonly string[], cwd: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const startMs = performance.now()
    const child = spawn(program, args, {
      cwd,
      env: { ...environment(engine.host.folder), DOCKER_HOST: `unix://${engine.host.socketPath}` },
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    let said = ''
    child.stderr.setEncoding('utf8').on('data', (text: string) => (said += text))
    child.once('error', reject)
    child.once('close', (code) => {
      if (code === 0) resolve(performance.now() - startMs)
      else reject(new Error(`${program} ${args.join(' ')}: exit code ${String(code)}\n${said}`))
    })
  })
}
