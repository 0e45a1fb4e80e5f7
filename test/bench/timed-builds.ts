import { existsSync, mkdirSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { environment } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { paired, type BenchContext } from './bench.js'
import { commandsMs } from './command-times.js'
import { cpuMs, emptyWriteCache, type LoopStall, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { stallFigures } from './stall-figures.js'
import { rounded, summarise } from './statistics.js'

/** One kind of build of a folder, such as that without the cache. */
export interface BuildState {
  name: string
  flags?: readonly string[]
  /** Changes the folder before the engines build it. */
  prepare?: (round: number) => void
}

export interface BuildSeries {
  bench: string
  subject: string
  folder: string
  /** Each round has these, in this order. */
  states: readonly BuildState[]
  rounds: number
}

/** The times of one build, in milliseconds. */
interface TimedBuild {
  engine: string
  state: BuildState
  tookMs: number
  /** See `commandsMs`. */
  commandsMs: number
  /** The CPU time of the daemon and the client, which depends less on other programs of the machine. */
  ranMs: number
  stall: LoopStall | undefined
}

/** The distribution's client, whose BuildKit is built in. Others need buildx. */
const dockerWithBuildKit = '/usr/bin/docker'
const buildx = (process.env['PATH'] ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'docker-buildx'))
  .find((path) => existsSync(path))

/** Builds a folder with `skep build`, and with Docker's BuildKit. The engines take turns. */
export async function measureBuilds({ engines, say }: BenchContext, series: BuildSeries): Promise<Figure[]> {
  const { bench, subject, folder, states, rounds } = series
  const builds: TimedBuild[] = []
  for (let round = 0; round < rounds; round++)
    for (const state of states) {
      state.prepare?.(round)
      for (const engine of engines) {
        const one = await timedBuild(engine, state, folder)
        const times = `${Math.round(one.tookMs)} ms, commands ${Math.round(one.commandsMs)} ms, CPU ${one.ranMs} ms`
        say(`${bench}: ${subject}, ${state.name}: ${engine.name}: ${times}`)
        builds.push(one)
      }
    }
  const figures = states.flatMap((state) => {
    const own = builds.filter((one) => one.state === state)
    const figure = (name: string, valueOf: (one: TimedBuild) => number): Figure => {
      const medians = engines.map(({ name: engine }): [string, number] => [
        engine,
        rounded(summarise(own.filter((one) => one.engine === engine).map(valueOf)).median),
      ])
      return { bench, subject: `${subject}, ${state.name}`, figure: name, unit: 'ms', ...paired(new Map(medians)) }
    }
    return [
      figure('median', (one) => one.tookMs),
      ...(own.some((one) => one.commandsMs > 0)
        ? [
            figure('the RUN commands alone', (one) => one.commandsMs),
            figure("the builder's own time", (one) => one.tookMs - one.commandsMs),
          ]
        : []),
      figure('CPU time of daemon and client', (one) => one.ranMs),
    ]
  })
  const stalls = builds.flatMap(({ stall }) => stall ?? [])
  return [...figures, ...stallFigures(bench, subject, stalls)]
}

async function timedBuild(engine: MeasuredEngine, state: BuildState, folder: string): Promise<TimedBuild> {
  const { name, host } = engine
  const client = [clientOf(engine), '-H', `unix://${host.socketPath}`]
  const args = ['build', '--progress', 'plain', ...(state.flags ?? []), '-t', 'bench-build', folder]
  emptyWriteCache()
  await engine.loopStall?.()
  const pids = engine.daemonPids()
  const beforeMs = cpuMs(pids)
  const startMs = performance.now()
  // The shell prints the times of its children last.
  const output = await host.runOk('sh', ['-c', '"$@" 2>&1 && times', 'sh', ...client, ...args], {
    env: name === 'docker' ? { DOCKER_BUILDKIT: '1' } : {},
    timeoutMs: 1_800_000,
  })
  const tookMs = performance.now() - startMs
  const times = [...(output.split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)]
  const clientMs = times.reduce((sum, [, min, seconds]) => sum + Number(min) * 60_000 + Number(seconds) * 1000, 0)
  const ranMs = Math.round(cpuMs(pids) - beforeMs + clientMs)
  return { engine: name, state, tookMs, commandsMs: commandsMs(output), ranMs, stall: await engine.loopStall?.() }
}

/** The program that builds with an engine. If buildx is on the PATH, the docker client there gets it as its plugin. */
function clientOf({ name, host }: MeasuredEngine): string {
  if (name !== 'docker') return join(programsFolder, 'skep')
  if (buildx === undefined) return dockerWithBuildKit
  const plugin = join(environment(host.folder)['DOCKER_CONFIG'] ?? '', 'cli-plugins/docker-buildx')
  mkdirSync(dirname(plugin), { recursive: true })
  if (!existsSync(plugin)) symlinkSync(buildx, plugin)
  return 'docker'
}
