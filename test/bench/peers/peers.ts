import { messageOf } from '#base/errors.js'
import { Lab } from '../../lab/lab.js'
import { repetitions, type BenchContext } from '../bench.js'
import { emptyWriteCache } from '../measured-engine.js'
import { nameOf, type Figure } from '../report.js'
import { rounded } from '../statistics.js'
import { Box } from './box.js'
import { imagesArchive, imagesPath } from './images.js'
import { kubernetes } from './kubernetes.js'
import { nomad } from './nomad.js'
import { optionalSteps, Steps, type StepsPlan } from './steps.js'
import { dockerSwarm, skepSystem } from './swarms.js'
import type { System } from './system.js'

const usualReplicas = 30
const usualRestMs = 30_000

/** The orchestrators, by their names in `--peer`. */
export const orchestrators: Readonly<Record<string, System>> = { docker: dockerSwarm, nomad, kubernetes }

/**
 * skep and other orchestrators in turn on one host, each in a box. All run the same web server, are driven through
 * their HTTP APIs, and are judged by one probe. A system that fails keeps the figures that it has.
 */
export async function benchPeers(
  context: BenchContext,
  options: { daemon: string; peers: readonly string[]; without: readonly string[] },
): Promise<Figure[]> {
  const { daemon, peers, without } = options
  const unknown = without.find((name) => !optionalSteps.some((step) => step === name))
  if (unknown !== undefined) throw new Error(`peers has no step '${unknown}' (known: ${optionalSteps.join(', ')})`)
  const plan = {
    replicas: repetitions(context, usualReplicas, 2),
    restMs: repetitions(context, usualRestMs, 5_000),
    without,
  }
  const [skep, others] = [skepSystem(daemon), peers.flatMap((name) => orchestrators[name] ?? [])]
  // A missing program is reported before the first minutes are spent.
  for (const system of [skep, ...others]) await system.findPrograms()

  const own = await measureSystem(context, skep, plan)
  const paired: Figure[] = []
  for (const system of others) {
    const theirs = new Map((await measureSystem(context, system, plan)).map((one) => [nameOf(one), one.skep]))
    for (const figure of own) {
      const peer = theirs.get(nameOf(figure))
      paired.push({ ...figure, peerName: system.name, ...(peer !== undefined && { peer }) })
    }
  }
  return others.length > 0 ? paired : own
}

/** The values are in the field `skep`, whichever system it is. */
async function measureSystem(context: BenchContext, system: System, plan: StepsPlan): Promise<Figure[]> {
  const figures: Figure[] = []
  const lab = await Lab.create({ hosts: 1 })
  try {
    await using box = new Box(lab.host(1))
    await box.install(await system.findPrograms())
    box.write(imagesPath, await imagesArchive())
    await system.configure?.(box)
    await box.open()
    emptyWriteCache()
    const steps = new Steps(box, plan, (subject, figure, unit, value) => {
      figures.push({ bench: 'peers', subject, figure, unit, skep: rounded(value) })
      context.say(`peers: ${system.name}: ${subject}, ${figure}: ${rounded(value)} ${unit}`)
    })
    await steps.run(system).catch((thrown: unknown) => {
      context.say(box.logTails())
      throw thrown
    })
  } catch (thrown) {
    context.fail(`${system.name}: ${messageOf(thrown)}`)
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
  return figures
}
