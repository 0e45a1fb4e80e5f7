import { spawn, type ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { eventually } from '../support/eventually.js'
import { registryProgram } from '../support/registries/registry-process.js'
import { paired, repetitions, type Bench, type BenchContext } from './bench.js'
import { layeredImage, uploadImage, type LayeredImage } from './layered-image.js'
import {
  beginPeak,
  cpuMs,
  emptyWriteCache,
  peakMemory,
  timedDocker,
  type LoopStall,
  type MeasuredEngine,
} from './measured-engine.js'
import type { Figure } from './report.js'
import { stallFigures } from './stall-figures.js'
import { rounded, summarise } from './statistics.js'

const usualRounds = 3
const port = 5000
const image = `127.0.0.1:${port}/bench/layers:1`

interface Measured {
  tookMs: number[]
  /** The daemon's CPU time. */
  ranMs: number[]
  peakMb: number[]
  /** Only for an engine with an event loop, one value for each pull. */
  stalls: LoopStall[]
}

/**
 * `docker pull` of an image with many layers from a registry on loopback, with the engines taking turns. The images stay
 * in the folder `kept` for the next run, if there is one, because making them takes a while.
 */
export const benchPull =
  (kept?: string): Bench =>
  (context) =>
    measurePulls(context, { layers: 20, bytes: 300e6 }, kept)

/** The same with large layers, as images of languages and databases have them. */
export const benchLargePull =
  (kept?: string): Bench =>
  (context) =>
    measurePulls(context, { layers: 10, bytes: 1e9 * Math.min(1, context.scale * 2) }, kept)

/** The measured image: its number of layers, and the size of its files. */
interface ImageSize {
  layers: number
  bytes: number
}

async function measurePulls(context: BenchContext, size: ImageSize, kept: string | undefined): Promise<Figure[]> {
  const folder =
    kept === undefined
      ? mkdtempSync(join(tmpdir(), 'skep-bench-registry-'))
      : join(resolve(kept), `${size.layers}-layers-${size.bytes}-bytes`)
  try {
    const complete = join(folder, 'complete')
    if (!existsSync(complete)) {
      rmSync(folder, { recursive: true, force: true })
      mkdirSync(folder, { recursive: true })
      await fillRegistry(folder, { 'bench/layers:1': await makeImage(context, size) })
      writeFileSync(complete, '')
    }
    const measured = new Map<string, Measured>()
    const rounds = repetitions(context, usualRounds)
    for (let round = 0; round <= rounds; round++) {
      for (const engine of context.engines) {
        context.say(`pull: ${engine.name}, ${round === 0 ? 'to warm up' : `round ${round} of ${rounds}`}`)
        const one = await measure(engine, folder)
        const all = measured.get(engine.name)
        if (round === 0 || !all) measured.set(engine.name, { tookMs: [], ranMs: [], peakMb: [], stalls: [] })
        else
          measured.set(engine.name, {
            tookMs: [...all.tookMs, ...one.tookMs],
            ranMs: [...all.ranMs, ...one.ranMs],
            peakMb: [...all.peakMb, ...one.peakMb],
            stalls: [...all.stalls, ...one.stalls],
          })
      }
    }
    const subject = `pull of ${size.bytes / 1e6} MB in ${size.layers} layers`
    const figure = (name: string, unit: Figure['unit'], of: (one: Measured) => number): Figure => {
      const values = [...measured].map(([engine, one]): [string, number] => [engine, rounded(of(one))])
      return { bench: 'pull', subject, figure: name, unit, ...paired(new Map(values)) }
    }
    return [
      figure('median', 'ms', ({ tookMs }) => summarise(tookMs).median),
      figure("the daemon's CPU time", 'ms', ({ ranMs }) => summarise(ranMs).median),
      figure('peak memory', 'MB', ({ peakMb }) => Math.max(...peakMb)),
      ...stallFigures('pull', subject, measured.get('skep')?.stalls ?? []),
    ]
  } finally {
    if (kept === undefined) rmSync(folder, { recursive: true, force: true })
  }
}

async function measure(engine: MeasuredEngine, folder: string): Promise<Measured> {
  await engine.start()
  const registry = engine.host.spawn(registryProgram ?? '', ['serve', configFile(folder, port)], {
    stdio: 'ignore',
    cwd: engine.host.folder,
  })
  try {
    const answers = (): Promise<boolean> =>
      engine.host.http(`http://127.0.0.1:${port}/v2/`).then(
        ({ status }) => status === 200,
        () => false,
      )
    await eventually('the registry answers', answers)
    emptyWriteCache()
    await engine.loopStall?.()
    beginPeak(engine.daemonPids())
    const beforeMs = cpuMs(engine.daemonPids())
    const { tookMs } = await timedDocker(engine, ['pull', image])
    const ranMs = cpuMs(engine.daemonPids()) - beforeMs
    const peakMb = peakMemory(engine.daemonPids())
    const stall = await engine.loopStall?.()
    await timedDocker(engine, ['rmi', image])
    return { tookMs: [tookMs], ranMs: [ranMs], peakMb: [peakMb], stalls: stall ? [stall] : [] }
  } finally {
    await ended(registry)
    await engine.stop()
  }
}

async function makeImage({ say }: BenchContext, { layers, bytes }: ImageSize): Promise<LayeredImage> {
  say(`pull: an image of ${layers} layers is made`)
  const made = await layeredImage(layers, bytes)
  say(
    `pull: ${made.files} files, ${Math.round(made.layers.reduce((sum, { data }) => sum + data.length, 0) / 1e6)} MB packed`,
  )
  return made
}

/** Stores images by name in the directory `data` of `folder`, as a registry does. */
export async function fillRegistry(folder: string, images: Record<string, LayeredImage>): Promise<void> {
  if (registryProgram === undefined) throw new Error('docker-registry is missing: run scripts/setup.sh --bench')
  // Outside of the lab, only this process sends requests to it.
  const child = spawn(registryProgram, ['serve', configFile(folder, port + 1)], { stdio: 'ignore' })
  try {
    const origin = `http://127.0.0.1:${port + 1}`
    await eventually('the registry answers', () =>
      fetch(`${origin}/v2/`).then(
        ({ ok }) => ok,
        () => false,
      ),
    )
    for (const [name, made] of Object.entries(images)) await uploadImage(origin, name, made)
  } finally {
    await ended(child)
  }
}

/** Writes the configuration of a registry and returns its path. All registries of a benchmark serve the same folder. */
function configFile(folder: string, port: number): string {
  const config = {
    version: '0.1',
    log: { level: 'error', accesslog: { disabled: true } },
    storage: { filesystem: { rootdirectory: join(folder, 'data') } },
    http: { addr: `127.0.0.1:${port}`, secret: 'of a bench' },
  }
  const path = join(folder, `${port}.yml`)
  // JSON is YAML.
  writeFileSync(path, JSON.stringify(config))
  return path
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const exit = new Promise((resolve) => child.once('exit', resolve))
  if (child.kill('SIGKILL')) await exit
}
