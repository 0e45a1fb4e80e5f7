import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import { findCommands, followAdvice } from '../support/advice.js'
import { adviceNotRun } from '../support/source/advice-not-run.js'
import { parseCommand } from '../support/source/command-grammar.js'
import {
  findBareCommands,
  findFollowedAdvice,
  findPrintedCommands,
  listPrintedCommands,
  searchFiles,
  type PrintedCommand,
} from '../support/source/printed-commands.js'
import { findUnfollowed, findUnprinted } from '../support/source/unfollowed-advice.js'

const show = ({ file, line, words }: PrintedCommand): string => `${file}:${line}: skep ${words.join(' ')}`

function findRefusal({ words }: PrintedCommand): string | undefined {
  try {
    parseCommand(words)
    return undefined
  } catch (thrown) {
    return messageOf(thrown)
  }
}

describe('the commands that problems, plans and refusals print', () => {
  const excused = Object.keys(adviceNotRun)
  let printed: PrintedCommand[]
  let valid: PrintedCommand[]
  let followed: string[]

  before(function () {
    this.timeout(300_000)
    printed = listPrintedCommands()
    valid = printed.filter((command) => findRefusal(command) === undefined)
    // The calls at the end of this file follow no real advice.
    followed = searchFiles(['test'], (file, text) =>
      file === 'test/unit/advice.test.ts' ? [] : findFollowedAdvice(file, text),
    )
  })

  it('exist, with their flags and their number of arguments', () => {
    assert.ok(printed.length > 400, `only ${printed.length} commands were found`)
    const wrong = printed.filter((command) => !valid.includes(command))
    assert.deepEqual(
      wrong.map((command) => `${show(command)}: ${findRefusal(command)}`),
      [],
    )
  })

  it('begin with the word skep', () => {
    assert.deepEqual(findBareCommands('planted.ts', `f('run "swarm join" there')`), ['planted.ts: "swarm join'])
    assert.deepEqual(searchFiles(['agent', 'manager', 'src'], findBareCommands), [])
  }).timeout(300_000)

  it('are run by a test with followAdvice, if they change something', () => {
    assert.deepEqual(findUnfollowed(valid, [...followed, ...excused]).map(show), [])
  })

  it('include each command that a test says it follows, in the file that the test names', () => {
    assert.deepEqual(findUnprinted(valid, [...followed, ...excused]), [])
  })

  it('are excused from a test only while they have none', () => {
    const unfollowed = findUnfollowed(valid, followed)
    assert.deepEqual(findUnprinted(unfollowed, excused), [])
  })
})

describe('the search for advice', () => {
  const problems = 'manager/monitoring/problems/planted.ts'
  const find = (code: string, file = 'src/planted.ts'): PrintedCommand[] => findPrintedCommands(file, code)
  const lines = (code: string): string[] => find(code).map(({ words }) => words.join(' '))

  it('reads templates, their branches, sums and pipes', () => {
    assert.deepEqual(lines('`Run "skep node ${up ? "promote" : "demote"} ${name}".`'), [
      'node promote …',
      'node demote …',
    ])
    assert.deepEqual(lines(`'Run "skep swarm ' + 'resume", or: skep stack ls'`), ['swarm resume', 'stack ls'])
    assert.deepEqual(lines(`'Run "skep --node a save b | skep load"'`), ['--node a save b', 'load'])
  })

  it('leaves comments, help texts and sentences alone', () => {
    const code = `// Run "skep a".
      verb({ summary: 'As "skep b"', flags: { c: flag.bool('As "skep c"') } }); f('skep has none', 'no skep node has it')`
    assert.deepEqual(lines(code), [])
  })

  for (const [command, refusal] of [
    ['servce ls', /no command "servce"/],
    ['service retry web', /no command "service retry"/],
    ['service update --forced web', /unknown flag/],
    ['service update --replicas many web', /invalid argument "many"/],
    ['node update --availability drain', /gets 0/],
    ['swarm resume a b', /gets 2/],
  ] as const)
    it(`refuses "skep ${command}"`, () =>
      assert.match(find(`'Run "skep ${command}"'`).map(findRefusal).join(), refusal))

  it('wants a test for each set of flags, and for each text of a problem', () => {
    const code = `f('"skep service update --force S"')\nf('"skep service update --force S"', '"skep service ps S"')`
    const count = (file: string, ...tests: string[]): number => findUnfollowed(find(code, file), tests).length
    const [own, other] = ['planted.ts: service update --force', 'other.ts: service update --force']
    assert.deepEqual([count('src/planted.ts', 'planted.ts: service update'), count('src/planted.ts', other)], [2, 0])
    assert.deepEqual([count(problems, other), count(problems, own), count(problems, own, own)], [2, 1, 0])
  })

  it('counts no call in a comment or in a skipped test', () => {
    const code = `// followAdvice(h, t, 'a: b')
      it.skip('c', () => followAdvice(h, t, 'c: d')); it('e', () => followAdvice(h, t, 'e: f'))`
    assert.deepEqual(findFollowedAdvice('planted.ts', code), ['e: f'])
  })
})

describe('followAdvice', () => {
  const text = 'Run "skep node rm NODE", or "skep node rm --force NODE".'
  const runs: string[][] = []
  const exitWith = (code: number) => (words: string[]) => {
    runs.push(words)
    return Promise.resolve({ code, stdout: '', stderr: 'refused' })
  }

  it('runs the printed command that has the named flags', async () => {
    await followAdvice(exitWith(0), text, 'a.ts: node rm --force', { fill: { NODE: 'h2' } })
    assert.deepEqual(runs.at(-1), ['node', 'rm', '--force', 'h2'])
    assert.deepEqual(findCommands("Then run:\n  skep secret rm 'a b'\n"), [['secret', 'rm', 'a b']])
  })

  it('fails if the command is not printed, or is refused', async () => {
    await assert.rejects(followAdvice(exitWith(0), text, 'a.ts: node demote'), /is not advised/)
    await assert.rejects(followAdvice(exitWith(1), text, 'a.ts: node rm'), /has failed:\nrefused/)
  })
})
