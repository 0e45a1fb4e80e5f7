import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../lab/lab.js'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { matchesPage, readCommands, type PageCommand } from '../support/console-page.js'
import { eventually } from '../support/eventually.js'
import { startWithPublicImages } from '../support/public-images.js'
import { printLogs } from '../e2e/support.js'

/**
 * A reader types slower than a swarm settles. So commands that change nothing are repeated, and so is the removal of a
 * volume or secret that is still in use.
 */
const repeatable = /^(curl -s http|skep http ca|skep (\w+ (ls|ps|inspect)|(volume|secret) rm) )/

describe('the manual, followed on three fresh hosts', function () {
  this.timeout(300_000)
  let lab: Lab
  /** The token and address of the last join command that was printed. A reader pastes these. */
  let joinArguments = ''

  before(async () => {
    lab = await Lab.create({ hosts: 3 })
    await startWithPublicImages(lab)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
    for (const host of lab.hosts) await host.trySkep('swarm', 'leave', '--force')
  })
  after(async () => {
    await lab?.close()
  })

  /** Runs the command in a shell, and compares its output. The page's `host2` is the lab's `h2`. */
  async function check({ host: n, command, output }: PageCommand, example: string): Promise<true> {
    const host = lab.host(n)
    const typed = command.replaceAll(/\bhost(\d)\b/g, 'h$1').replace(/SWMTKN-\S+ \S+/, joinArguments)
    const { code, stdout } = await host.run(
      'sh',
      [
        '-c',
        `exec 2>&1; cd '${repositoryRoot}/examples/${example}'
        skep() { '${process.execPath}' '${programsFolder}/skep' "$@"; }
        ${typed}`,
      ],
      { env: { SKEP_HOST: `unix://${host.socketPath}` }, timeoutMs: 120_000 },
    )
    joinArguments = /SWMTKN-\S+ \S+/.exec(stdout)?.[0] ?? joinArguments
    const printed = stdout.replaceAll(/\bh(\d)\b/g, 'host$1')
    assert.ok(
      code === 0 && matchesPage(printed, output),
      `host${n}# ${command}\nended with ${code} and printed:\n${printed}\nThe page shows:\n${output}`,
    )
    return true
  }

  /** The commands run in the directory of the example. */
  async function follow(page: string, example: string): Promise<void> {
    const commands = readCommands(readFileSync(join(repositoryRoot, page), 'utf8'))
    assert.ok(commands.length > 0, `${page} has commands`)
    for (const command of commands) {
      if (!repeatable.test(`${command.command} `)) await check(command, example)
      else
        await eventually('the output is as shown', () => check(command, example), { timeoutMs: 30_000, everyMs: 250 })
    }
  }

  it('prints what the tutorial shows', () => follow('docs/tutorial.md', 'guestbook'))

  it("runs the README's first service and its example for HTTPS", () => follow('README.md', 'https'))
})
