import { setTimeout as wait } from 'node:timers/promises'
import { getOrCreate } from '#base/get-or-create.js'
import { Lab } from '../lab/lab.js'
import { eventually } from '../support/eventually.js'
import { LabClient } from '../support/http/lab-client.js'
import { mirrorFlags } from '../support/images/public-images.js'
import { repetitions, type BenchContext } from './bench.js'
import { DeployedShop, fillMirror } from './deployed-shop.js'
import { TimedDockerEngine } from './docker-engine.js'
import { mountExecRoot } from './exec-root.js'
import type { MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { SkepEngine } from './skep-engine.js'
import { summarise } from './statistics.js'

const usualRounds = 5
/** Both engines clean up for a moment after a deployment, which must not slow the next one. */
const settleMs = 2_000
const [byPort, byRoute, unchanged] = ['a changed line', 'a changed line, by the route', 'no change']

/** A system's values of each figure, one for each round. */
type Samples = Map<string, { subject: string; figure: string; unit: Figure['unit']; values: number[] }>

/**
 * examples/shop by `skep deploy`, beside `docker compose up -d --build` on Docker's engine. They take turns. Compose has
 * no routes, so the figures of skep's route stand beside those of Compose's published port.
 */
export async function benchDeploy(context: BenchContext, deps: { daemon: string; peer: boolean }): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: deps.peer ? 2 : 1, daemon: [deps.daemon] })
  const skep = new SkepEngine(lab.host(1), undefined, mirrorFlags(lab))
  const docker = deps.peer ? new TimedDockerEngine(lab.host(2), mirrorFlags(lab)) : undefined
  try {
    await fillMirror(lab)
    const own = await ShopSeries.start(context, lab, skep)
    const peer = docker && (await ShopSeries.start(context, lab, docker))
    const rounds = repetitions(context, usualRounds)
    // Round 0 warms the caches.
    for (let round = 0; round <= rounds; round++) {
      context.say(`deploy: round ${round} of ${rounds}`)
      for (const series of peer ? [own, peer] : [own]) await series.playRound(round > 0)
    }
    return [...own.samples.values()].map(({ subject, figure, unit, values }) => {
      const other = peer?.samples.get(keyOf(subject === byRoute ? byPort : subject, figure))
      const beside = other && { peer: summarise(other.values).median }
      return { bench: 'deploy', subject, figure, unit, skep: summarise(values).median, ...beside }
    })
  } finally {
    await docker?.stop().catch((thrown: unknown) => context.say(`docker does not stop: ${String(thrown)}`))
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

const keyOf = (subject: string, figure: string): string => `${subject}, ${figure}`

/** The rounds of one system. */
class ShopSeries {
  readonly samples: Samples = new Map()

  private constructor(
    private readonly context: BenchContext,
    private readonly name: string,
    private readonly shop: DeployedShop,
    private readonly browsers: ReadonlyMap<string, LabClient>,
  ) {}

  static async start(context: BenchContext, { outside }: Lab, engine: MeasuredEngine): Promise<ShopSeries> {
    const { host, name } = engine
    context.say(`deploy: the first version on ${name}`)
    mountExecRoot(host)
    await engine.start()
    const shop = await DeployedShop.create(engine)
    const address = host.publicAddress
    const browsers = new Map([[byPort, new LabClient(outside, 'http://localhost:8000', { address })]])
    if (name === 'skep') {
      const ca = await eventually('the swarm has its authority', () => host.skep('http', 'ca'))
      browsers.set(byRoute, new LabClient(outside, 'https://shop.localhost', { address, ca }))
    }
    return new ShopSeries(context, name, shop, browsers)
  }

  async playRound(counts: boolean): Promise<void> {
    const note = (subject: string, figures: [figure: string, unit: Figure['unit'], value: number][]): void => {
      const texts = figures.map(([figure, , value]) => `${figure} ${Math.round(value)}`)
      this.context.say(`deploy: ${this.name}, ${subject}: ${texts.join(', ')}`)
      for (const [figure, unit, value] of counts ? figures : [])
        getOrCreate(this.samples, keyOf(subject, figure), () => ({ subject, figure, unit, values: [] })).values.push(
          value,
        )
    }
    for (const [subject, browser] of this.browsers) {
      await wait(settleMs)
      const { servedMs, endedMs, failures, slowestRequestMs } = await this.shop.deployNewVersion(browser)
      note(subject, [
        ['until a visitor gets it', 'ms', servedMs],
        ['failed requests', 'times', failures.length],
        ['slowest answer', 'ms', slowestRequestMs],
        ['until the command ends', 'ms', endedMs],
      ])
      // A median would hide a rare failure.
      if (this.name === 'skep' && failures.length > 0)
        this.context.fail(`${subject}: ${failures.length} requests have failed, the first with ${failures[0]}`)
    }
    await wait(settleMs)
    const { endedMs, startedContainers } = await this.shop.deploySameVersion()
    note(unchanged, [
      ['until the command ends', 'ms', endedMs],
      ['containers started', 'times', startedContainers],
    ])
  }
}
