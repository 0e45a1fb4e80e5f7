import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { parseFlags, type FlagTable } from '#base/flags.js'
import { splitWords } from '#base/words.js'
import { commandNamed, type Noun, type Verb } from '#cli/command.js'
import { sections } from '#cli/tree.js'
import { globalFlags } from '#client/config/contexts/endpoint.js'
import { readBlocks } from '../support/manual/console-page.js'

const root = join(import.meta.dirname, '../..')
const filesBelow = (folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`)
/** The pages in `cli` are generated from the commands themselves. */
const pages = ['README.md', ...filesBelow('docs'), ...filesBelow('examples')].filter(
  (path) => path.endsWith('.md') && !/\/(cli|node_modules)\//.test(path),
)

/** The lines that a reader types: those of `sh` blocks, and those after a prompt in `console` blocks. */
function typedLines(markdown: string): string[] {
  return readBlocks(markdown).flatMap(({ language, text }) => {
    const lines = text.replaceAll('\\\n', ' ').split('\n')
    if (language === 'console') return lines.flatMap((line) => /^[\w@-]*[#$] (.*)/.exec(line)?.[1] ?? [])
    return language === 'sh' ? lines : []
  })
}

/** `skep` where a shell expects a program, with its words up to the next operator or comment. */
const skepCall =
  /(?:^|[|;&({!]|\b(?:sudo|do|then|else|if|until|while|exec|xargs|watch|(?:ssh|timeout) \S+) )\s*(?:\w+=\S* +)*skep ((?:'[^']*'|"(?:\\.|[^"\\])*"|(?! #)[^|;&)'"])*)/g

/** The arguments of each call of skep in a line. */
function skepCalls(line: string): string[] {
  const [substitution, inner = ''] = /\$\(([^()]*)\)/.exec(line) ?? []
  if (substitution !== undefined) return [...skepCalls(inner), ...skepCalls(line.replace(substitution, 'VALUE'))]
  return [...line.matchAll(skepCall)].map(([, words = '']) => words.trim())
}

/** A page may show a placeholder or a variable as the value of a flag. */
function withAnyValues(flags: FlagTable): FlagTable {
  return Object.fromEntries(
    Object.entries(flags).map(([name, { kind, short, help }]) => [
      name,
      { kind: kind === 'bool' ? 'bool' : 'string', help, ...(short !== undefined && { short }) },
    ]),
  )
}

/** Throws for an unknown command or flag. */
function checkWords(words: readonly string[], flags: FlagTable, commands: readonly (Verb | Noun)[]): void {
  const [name, ...rest] = parseFlags(withAnyValues(flags), words, false).args
  if (name === undefined) return
  const command = commandNamed(commands, name)
  if (command === undefined) throw new Error(`unknown command: ${name}`)
  if (command.kind === 'noun') checkWords(rest, command.flags ?? {}, command.commands)
  else parseFlags(withAnyValues(command.flags), rest, command.interspersed)
}

function findMistakes(markdown: string): string[] {
  const commands = sections.flatMap((section) => section.commands)
  return typedLines(markdown)
    .flatMap(skepCalls)
    .flatMap((call) => {
      try {
        checkWords(splitWords(call), globalFlags, commands)
        return []
      } catch (thrown) {
        return [`skep ${call}: ${messageOf(thrown)}`]
      }
    })
}

describe('the commands in the manual', () => {
  it('exist, and so do their flags', () => {
    const mistakes = pages.flatMap((page) =>
      findMistakes(readFileSync(join(root, page), 'utf8')).map((mistake) => `${page}: ${mistake}`),
    )
    assert.deepEqual(mistakes, [])
  })

  it('are checked after prompts, in pipes and substitutions, and on continued lines', () => {
    const page = [
      '```console',
      'host1# echo x | skep secret make x -',
      'skep prints this line',
      '$ sudo skep --node host2 ps --format "a|b"\\',
      '--wide',
      '```',
      '```sh',
      'skep rm "$(skep ps -aZ)" --hard # --comment',
      'cd skep && TAG=1 skep compose -f x.yml fly',
      'skep service create --replicas N busybox ls --color',
      '```',
    ]
    assert.deepEqual(findMistakes(page.join('\n')), [
      'skep secret make x -: unknown command: make',
      'skep --node host2 ps --format "a|b" --wide: unknown flag: --wide',
      "skep ps -aZ: unknown shorthand flag: 'Z' in -aZ",
      'skep rm "VALUE" --hard: unknown flag: --hard',
      'skep compose -f x.yml fly: unknown command: fly',
    ])
  })
})
