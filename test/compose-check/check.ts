import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { programsFolder } from '../lab/lab-paths.js'
import { Lab } from '../lab/lab.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { findDifferences } from './compare.js'
import { knownDifferences, losesData } from './known-differences.js'
import { Player } from './player.js'
import { generateScenario, imageWithVolume, scriptOf } from './scenario.js'

/** docker compose, as `scripts/setup.sh` installs it. */
export const dockerCompose = join(import.meta.dirname, '../../.cache/compose-5/bin/docker-compose')

export interface SeedResult {
  /** The number of steps that were played. */
  steps: number
  /** The known difference after which the daemons no longer had the same state, so that the seed ended early. */
  endedBy?: string
  /** The script and the lines that differ, if the seed ended early. It has failed unless `endedBy` is set. */
  report?: string
}

/** Starts a lab with two daemons for each seed that is played at a time. */
export async function startCheckLab(jobs: number): Promise<Lab> {
  const lab = await Lab.create({ hosts: 2 * jobs })
  try {
    const archive = join(lab.folder, 'images.tar')
    const recipes = [
      { name: 'busybox:latest', command: ['sh'] },
      { name: `${imageWithVolume}:latest`, command: ['sh'], volumes: ['/data'] },
    ]
    writeFileSync(archive, await busyboxArchive(recipes))
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
    await Promise.all(lab.hosts.map((host) => host.skep('load', '-q', '-i', archive)))
    return lab
  } catch (thrown) {
    await lab.close().catch(() => undefined)
    throw thrown
  }
}

/** Plays a seed with both programs, on the two daemons of `job`, and compares them after each step. */
export async function checkSeed(
  lab: Lab,
  seed: number,
  { job = 0, skep: program = join(programsFolder, 'skep') } = {},
): Promise<SeedResult> {
  const dockerPlayer = new Player(lab.host(2 * job + 1), [dockerCompose])
  const skepPlayer = new Player(lab.host(2 * job + 2), [process.execPath, program, 'compose'])
  const steps = generateScenario(seed)
  let before: readonly string[] = []
  try {
    for (const [index, step] of steps.entries()) {
      const [docker, skep] = await Promise.all([dockerPlayer.play(step, index), skepPlayer.play(step, index)])
      const outcomes = { step, before, docker, skep }
      const lines = findDifferences(outcomes)
      before = docker.state
      if (lines.length === 0) continue
      const known = losesData(outcomes) ? undefined : knownDifferences.find((one) => one.explains(outcomes, lines))
      if (known && docker.state.join('\n') === skep.state.join('\n')) continue
      const report = [
        `seed ${seed} differs in step ${index}. Replay it with: npm run compose-check -- --seed ${seed}`,
        scriptOf(steps.slice(0, index + 1)),
        ...lines,
        `docker compose printed:\n${docker.output}skep compose printed:\n${skep.output}`,
      ]
      return { steps: index + 1, report: report.join('\n'), ...(known && { endedBy: known.name }) }
    }
    return { steps: steps.length }
  } finally {
    await Promise.all([dockerPlayer.reset(), skepPlayer.reset()])
  }
}
