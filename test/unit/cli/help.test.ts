import { strict as assert } from 'node:assert'
import type { Noun, Verb } from '#cli/command.js'
import { commonFlags } from '#cli/common-flags.js'
import { sections } from '#cli/tree.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const commands = sections.flatMap((section) => section.commands).filter(({ hidden }) => !hidden)
const listedIn = (page: string): string[] =>
  [...page.matchAll(/^ {2}([a-z][a-z-]*) {2}/gm)].map(([, name = '']) => name)

function listVerbs(command: Verb | Noun, parent = ''): [path: string, verb: Verb][] {
  const path = `${parent} ${command.name}`.trim()
  if (command.kind === 'noun') return command.commands.flatMap((one) => listVerbs(one, path))
  return command.hidden ? [] : [[path, command]]
}

/** A help page with more flags than this has to show the common ones first, under a heading of their own. */
const plainFlagsMax = 6

describe('the help', () => {
  it('begins with at most 20 commands that exist, on lines that fit, and says how to see all', async () => {
    const { stdout } = await runLine('--help')
    const listed = listedIn(stdout)
    assert.equal(listed[0], 'deploy')
    assert.ok(listed.length <= 20, `it lists ${listed.length} commands`)
    assert.deepEqual(
      listed.filter((name) => !commands.some((one) => one.name === name)),
      [],
    )
    assert.doesNotMatch(stdout, /^.{80}/m)
    const [, words = ''] = /Run 'skep ([^']+)' for all commands/.exec(stdout) ?? []
    assert.deepEqual(listedIn((await runLine(words)).stdout).sort(), commands.map(({ name }) => name).sort())
  })

  it('shows the common flags first for each command that has many, and then all others', async () => {
    const used = new Set<string>()
    for (const [path, verb] of commands.flatMap((one) => listVerbs(one))) {
      const all = Object.keys(verb.flags).filter((name) => !verb.flags[name]?.hidden)
      const key = verb.spellings[0] ?? verb.name
      const common = commonFlags[key]?.split(' ')
      assert.ok(common ?? all.length <= plainFlagsMax, `name the common flags of ${key} in common-flags.ts`)
      if (!common) continue
      used.add(key)
      const { stdout } = await runLine(`${path} --help`)
      const shown = [...stdout.matchAll(/^ {2}(?:-\w,| {3}) --([\w-]+)/gm)].map(([, name]) => name)
      assert.deepEqual(shown, [...common, ...all.filter((name) => !common.includes(name)).sort()], path)
    }
    assert.deepEqual([...used].sort(), Object.keys(commonFlags).sort())
  })
})

describe('skep logs with a name that several things have', () => {
  const services = [{ ID: 's1', Spec: { Name: 'db' } }]

  async function findLogRequest(containerName: string): Promise<string | undefined> {
    await using daemon = await FakeDaemon.start({
      'GET /containers/db/json': { Id: 'db12', Name: containerName },
      'GET /services': services,
    })
    await runLine('logs db', { host: daemon.host })
    return daemon.calls.find(({ path }) => path.endsWith('logs'))?.path
  }

  it('takes the container of that name', async () => {
    assert.equal(await findLogRequest('/db'), '/containers/db12/logs')
  })

  it('takes the service, and not a container whose id begins with the name', async () => {
    assert.match((await findLogRequest('/other')) ?? '', /^\/skep\//)
  })
})
