import { strict as assert } from 'node:assert'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { earlierCommand, type EarlierRelease } from './earlier-release.js'

/** The only release whose nodes may run beside this tree's. */
export const previousRelease = '0.6.0'

/** Runs the `skep` command of an earlier release against the host's daemon. */
export async function tryEarlier(release: EarlierRelease, host: LabHost, ...words: string[]): Promise<Outcome> {
  const [node = '', ...command] = await earlierCommand(release)
  return host.run(node, [...command, '-H', `unix://${host.socketPath}`, ...words], { timeoutMs: 500_000 })
}

/** As `tryEarlier`, but throws if the command fails. Returns all that it has printed. */
export async function runEarlier(release: EarlierRelease, host: LabHost, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await tryEarlier(release, host, ...words)
  assert.equal(code, 0, `"skep ${words.join(' ')}" of ${release} has failed:\n${stdout}${stderr}`)
  return stdout + stderr
}
