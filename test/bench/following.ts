import { symlinkSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { startSwarm } from '../lab/swarm.js'
import { LabForge, quickService } from '../support/sources/lab-forge.js'
import { readCommitIndex } from './at-rest.js'
import { repetitions, type BenchContext } from './bench.js'
import { cpuMs } from './measured-engine.js'
import type { Figure } from './report.js'
import { SkepEngine } from './skep-engine.js'
import { rounded } from './statistics.js'

/**
 * Measures the cost of following while nothing is pushed. Each stack follows its own repository, and then stops
 * following.
 */
export async function benchFollowing(context: BenchContext, daemon: string): Promise<Figure[]> {
  const stacks = Array.from({ length: repetitions(context, 50) }, (_, at) => `s${at}`)
  const minutes = repetitions(context, 3)
  const subject = `${stacks.length} stacks with a repository each`
  const lab = await startSwarm({ hosts: 1, managers: 1, heartbeat: '1s', daemon: [process.execPath, daemon] })
  try {
    context.say(`following: ${subject}`)
    const host = lab.host(1)
    using forge = await LabForge.start(host)
    await host.skep('stack', 'grant', '*', '--image=busybox')
    await forge.push('app', { 'compose.yaml': { services: { web: quickService({ command: ['sleep', '86400'] }) } } })
    for (const stack of stacks) {
      symlinkSync('app', forge.at(stack))
      const { code, stderr } = await forge.follow(host, stack, stack, '--branch=main')
      if (code !== 0) throw new Error(stderr)
    }
    const pids = new SkepEngine(host).daemonPids()
    const measure = async (): Promise<{ percent: number; writes: number; questions: number }> => {
      // The first request for metrics loads their code, and V8 goes on collecting for a while after work.
      await readCommitIndex({ host })
      await wait(repetitions(context, 60, 20) * 1_000)
      const before = { index: await readCommitIndex({ host }), cpuMs: cpuMs(pids), questions: forge.questions }
      await wait(minutes * 60_000)
      return {
        percent: (100 * (cpuMs(pids) - before.cpuMs)) / (minutes * 60_000),
        questions: (forge.questions - before.questions) / minutes / stacks.length,
        writes: (await readCommitIndex({ host })) - before.index,
      }
    }
    const { percent, writes, questions } = await measure()
    await host.skep('stack', 'unfollow', ...stacks)
    const without = await measure()
    await host.docker('swarm', 'leave', '--force')
    const common = { bench: 'following', subject }
    return [
      { ...common, figure: 'writes to the store', unit: 'times', skep: writes },
      { ...common, figure: 'questions a minute to each repository', unit: 'times', skep: rounded(questions) },
      { ...common, figure: 'CPU of skepd', unit: '%', skep: rounded(percent) },
      { ...common, figure: 'CPU of skepd without following', unit: '%', skep: rounded(without.percent) },
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}
