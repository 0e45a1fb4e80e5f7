import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { foreignMatches, oldTextParsers, sharedPhrases, wordlessMatches } from '../support/source/allowed-matches.js'
import { findTextMatches, type TextMatch } from '../support/source/text-matches.js'

const root = join(import.meta.dirname, '../..')
const show = ({ file, line, code }: TextMatch): string => `${file}:${line}: ${code}`
const placesOf = (...lists: (typeof foreignMatches)[]): [string, number][] =>
  lists.flatMap((list) => Object.values(list)).flatMap((places) => Object.entries(places))

describe('the matches on the text of messages', () => {
  let matches: TextMatch[]

  before(function () {
    this.timeout(300_000)
    const files = ['src', 'agent', 'manager']
      .flatMap((top) =>
        readdirSync(join(root, top), { recursive: true, encoding: 'utf8' }).map((path) => `${top}/${path}`),
      )
      .filter((file) => /\.tsx?$/.test(file) && !file.includes('/gen/') && !oldTextParsers.includes(file))
    matches = findTextMatches(new Map(files.map((file) => [file, readFileSync(join(root, file), 'utf8')])))
  })

  it('are only those in allowed-matches.ts: decide by a kind, a code or a field instead', () => {
    const allowed = new Map<string, number>()
    for (const [file, count] of placesOf(foreignMatches, wordlessMatches))
      allowed.set(file, (allowed.get(file) ?? 0) + count)
    const wrong = [...new Set([...allowed.keys(), ...matches.map(({ file }) => file)])].flatMap((file) => {
      const [found, count] = [matches.filter((match) => match.file === file), allowed.get(file) ?? 0]
      return found.length === count ? [] : [`${file} has ${found.length}, and may have ${count}`, ...found.map(show)]
    })
    assert.deepEqual(wrong, [])
  })

  it("look for none of skep's phrases in the text of other programs", () => {
    const files = new Set(placesOf(foreignMatches).map(([file]) => file))
    // Two words are often the same by chance.
    const isOwn = (words: string): boolean => words.split(' ').length > 2 && !sharedPhrases.includes(words)
    const wrong = matches
      .filter(({ file }) => files.has(file))
      .flatMap((match) => match.ownWords.filter(isOwn).map((words) => `"${words}" in ${show(match)}`))
    assert.deepEqual(wrong, [])
  })
})

describe('the search for matches on text', () => {
  const sentences = `export const waits = 'waiting for its turn'
    export const describe = (id) => [\`no suitable node (\${id})\`, 'a task failed its health check', 'update rolled back']`
  const find = (code: string): TextMatch[] =>
    findTextMatches(
      new Map([
        ['sentences.ts', sentences],
        ['planted.ts', `import { waits } from './sentences.js'\n${code}`],
      ]),
    )

  for (const code of [
    "first?.message.includes('no suitable node')",
    String.raw`/\btask ([a-z0-9]{25})\b/.exec(message)`,
    'new RegExp(` on ${nodeName(node)}[. ]`).test(message)',
    String.raw`/\bsession\b/.test(messageOf(thrown))`,
    String.raw`text.replace(/(failed its health check) \(.*/s, '$1.')`,
    'const known = /^(?:its )?(update|rollback) (?:was )?(paused|rolled back)/s; known.exec(text)',
    'task.status.message === waits',
    'line.startsWith(waits)',
    '[waits].includes(status.Err)',
    "switch (status.err) { case 'the host was shut down': }",
    "const text = String(thrown).trim(); text.endsWith('gone')",
    "const [first] = reasons; first.replace(/^it /, '')",
    "describeMove(move).split(': ')",
  ])
    it(`finds ${code}`, () => assert.equal(find(code).length, 1))

  it('names the words that a pattern shares with a sentence', () => {
    assert.deepEqual(find('/quota exceeded|No suitable node/.test(stderr)')[0]?.ownWords, ['no suitable node'])
  })

  it('leaves kinds, empty texts, lines and formats alone', () => {
    const harmless = `failure.kind === 'unschedulable'; cause === 'drain'; status.err !== ''; message === old.message
      messageOf(thrown).split('\\n'); pem.includes('BEGIN CERTIFICATE'); path.startsWith('/'); state === 'rolled back'`
    assert.deepEqual(find(harmless), [])
  })
})
