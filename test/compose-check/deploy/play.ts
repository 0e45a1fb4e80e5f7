/** Takes the projects of many seeds through their life on one set of hosts, with one reboot and one join for all. */
import { messageOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { seededRng } from '#base/rng.js'
import { Semaphore } from '#base/semaphore.js'
import { eventually } from '../../support/eventually.js'
import { findExcuse, type AllowedDifference } from './allowed-differences.js'
import {
  describeDifference,
  findDifferences,
  findUnobserved,
  versionOfStep,
  type Difference,
  type Observation,
  type Step,
} from './compare.js'
import { compareDailyCommands, playDailyCommands, playsDailyCommands } from './daily.js'
import { Hosts } from './hosts.js'
import { Observer } from './observer.js'
import { generateProject, type Project } from './project.js'
import { dockerSide, skepSide } from './sides.js'

export interface DeployResult {
  project: Project
  /** With the steps in which each showed. The seed has passed if there is none. */
  failures: Map<string, Step[]>
  excuses: Set<AllowedDifference>
  /** How Docker has failed, after which there was nothing to compare with. */
  endedBy?: string
  /** What the commands have printed, and all facts. */
  transcript: string[]
}

/** Enough to keep the CPUs busy while some wait for a deployment, and too few for a timeout. */
const gamesAtOnce = 7

export async function checkDeployments(seeds: readonly number[]): Promise<DeployResult[]> {
  await using hosts = await Hosts.start()
  const games = seeds.map((seed) => new Game(hosts, generateProject(seed)))
  const turns = new Semaphore(gamesAtOnce)
  // Health checks cost CPU time for as long as they run, so their projects begin last and end first.
  const byCost = games.toSorted((a, b) => Number(a.hasHealthCheck) - Number(b.hasHealthCheck))
  const playAll = (order: readonly Game[], ...steps: Step[]): Promise<unknown> =>
    Promise.all(
      order.map((game) =>
        turns.run(async () => {
          for (const step of steps) await game.play(step)
        }, new AbortController().signal),
      ),
    )
  await playAll(byCost, 'first deployment', 'second deployment', 'crash')
  await hosts.reboot()
  await playAll(games, 'reboot')
  await hosts.joinSecondHost()
  await playAll(byCost.toReversed(), 'third deployment', 'daily commands')
  return games.map(({ result }) => result)
}

/** A name, a port or a line in the journal may follow its task by a moment. */
const mayPass = /^(reaches|port|listens|runs|starts|stops)\b/

/** One seed on both sides. */
class Game {
  readonly result: DeployResult
  private readonly docker: Observer
  private readonly skep: Observer
  /** A command has failed or a side has not settled, so later steps would only repeat that. */
  private isOver = false

  constructor(
    hosts: Hosts,
    private readonly project: Project,
  ) {
    this.docker = new Observer(hosts, dockerSide(hosts), project)
    this.skep = new Observer(hosts, skepSide(hosts), project)
    this.result = { project, failures: new Map(), excuses: new Set(), transcript: [] }
  }

  get hasHealthCheck(): boolean {
    return this.project.services.some(({ shownBy }) => shownBy.includes('health'))
  }

  async play(step: Step): Promise<void> {
    if (this.isOver) return
    if (step === 'daily commands') return this.playLastStep()
    const version = versionOfStep[step]
    const both = [this.docker, this.skep]
    const fail = (text: string): void => void getOrCreate(this.result.failures, text, () => []).push(step)
    if (step === 'crash') for (const observer of both) observer.crash(this.victims())
    const outcomes = await Promise.allSettled(
      both.map(async (observer) => {
        if (version !== undefined) await this.deploy(observer, version)
        return observer.observe()
      }),
    )
    const [ofDocker, ofSkep] = outcomes
    if (ofDocker?.status !== 'fulfilled' || ofSkep?.status !== 'fulfilled') {
      if (ofDocker?.status === 'rejected') this.result.endedBy = `${step}: ${messageOf(ofDocker.reason)}`
      else if (ofSkep?.status === 'rejected') fail(messageOf(ofSkep.reason))
      return this.end()
    }
    const [docker, skep] = [ofDocker.value, ofSkep.value]
    if (version === 0) findUnobserved(this.project, docker).forEach(fail)
    for (const difference of await this.lastingDifferences(step, docker, skep)) {
      const excuse = findExcuse(difference)
      if (excuse) this.result.excuses.add(excuse)
      else fail(describeDifference(difference))
    }
    for (const [name, observation] of Object.entries({ Docker: docker, skep }))
      for (const [who, facts] of observation)
        this.result.transcript.push(`${step}: ${who} under ${name}: ${JSON.stringify(Object.fromEntries(facts))}`)
    for (const observer of both) observer.nextStep()
  }

  private async playLastStep(): Promise<void> {
    const { project, result } = this
    if (playsDailyCommands(project)) {
      const [docker, skep] = await Promise.allSettled(
        [this.docker, this.skep].map(({ side }) => playDailyCommands(side, project)),
      )
      if (docker?.status === 'rejected') result.endedBy = `daily commands: ${messageOf(docker.reason)}`
      else if (skep?.status === 'rejected') result.failures.set(messageOf(skep.reason), ['daily commands'])
      else if (docker && skep) {
        for (const text of compareDailyCommands(docker.value, skep.value)) result.failures.set(text, ['daily commands'])
        for (const [line, { text }] of docker.value) result.transcript.push(`compose ${line} under Docker: ${text}`)
      }
    }
    if (this.hasHealthCheck) await this.end()
  }

  private async end(): Promise<void> {
    this.isOver = true
    await Promise.all([this.docker, this.skep].map(({ side }) => side.abandon(this.project)))
  }

  private async deploy({ side }: Observer, version: number): Promise<void> {
    const { code, signal, stdout, stderr } = await side.deploy(this.project, version)
    const text = `${side.name} ended with ${code ?? signal}:\n${stdout}${stderr}`
    if (code !== 0) throw new Error(text)
    this.result.transcript.push(text)
  }

  /** A difference that may pass counts only if later reports have it too. */
  private async lastingDifferences(step: Step, first: Observation, skep: Observation): Promise<Difference[]> {
    let differences = findDifferences(step, this.project, first, skep)
    const isFinal = (): boolean => differences.every((one) => !mayPass.test(one.fact) || findExcuse(one))
    const agree = async (): Promise<boolean> => {
      if (isFinal()) return true
      const [docker, again] = await Promise.all([this.docker.observe(), this.skep.observe()])
      differences = findDifferences(step, this.project, docker, again)
      return isFinal()
    }
    await eventually('both sides agree', agree, { timeoutMs: 2_000, everyMs: 2_000 }).catch(() => undefined)
    return differences
  }

  /** At least one service, and the same ones on both sides. */
  private victims(): string[] {
    const rng = seededRng(this.project.seed)
    const names = this.project.services.flatMap(({ name, isOneShot }) => (isOneShot ? [] : name))
    const spared = rng.below(names.length + 1)
    return names.filter((_, index) => names.length === 1 || index !== spared)
  }
}
