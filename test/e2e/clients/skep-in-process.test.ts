import { strict as assert } from 'node:assert'
import { readdirSync } from 'node:fs'
import type { Lab } from '../../lab/lab.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

describe("the command line in the tests' own process", function () {
  this.timeout(120_000)
  let lab: Lab
  const withDaemon = (...args: string[]): string[] => ['-H', `unix://${lab.host(1).socketPath}`, ...args]

  before(async () => {
    lab = await startLab(1)
  })
  after(() => lab?.close())

  it('prints and ends like a process of its own, also beside other commands', async () => {
    const host = lab.host(1)
    const commands = [
      ['image', 'inspect', 'busybox'],
      ['inspect', 'missing'],
      ['ps', '--no-such-flag'],
      ['run', '--rm', '-i', 'busybox', 'sh', '-c', 'cat; echo failed >&2; exit 3'],
    ].map((args) => withDaemon(...args))
    const options = { input: 'grüße\n' }
    assert.deepEqual(
      await Promise.all(commands.map((args) => host.runSkep(args, options))),
      await Promise.all(commands.map((args) => host.run(process.execPath, [skepProgram, ...args], options))),
    )
  })

  it('closes the connections of a command that does not end in time', async () => {
    const countDescriptors = (): number => readdirSync('/proc/self/fd').length
    const before = countDescriptors()
    const follow = withDaemon('events', '--since', '1h')
    const outcomes = await Promise.all(
      Array.from({ length: 20 }, () => lab.host(1).runSkep(follow, { timeoutMs: 500 })),
    )
    for (const { code, signal } of outcomes) assert.deepEqual({ code, signal }, { code: null, signal: 'SIGKILL' })
    await eventually('the connections are closed', () => countDescriptors() <= before)
  })
})
