/**
 * Follows the advice of a problem, plan or refusal as a user does: by running the command that it prints.
 * test/unit/advice.test.ts counts each call of `followAdvice`, and fails for advice that no test follows.
 */
import { strict as assert } from 'node:assert'
import { splitWords } from '#base/words.js'

interface Result {
  code: number | null
  stdout: string
  stderr: string
}

/** A host of the lab, or a function that runs `skep` with these words, such as `(words) => runLine(words, { host })`. */
export type Terminal = { trySkep(...words: string[]): Promise<Result> } | ((words: string[]) => Promise<Result>)

export interface Completion {
  /** The values of the placeholders in the command, such as `{ NODE: 'h2' }`. */
  fill?: Readonly<Record<string, string>>
  /** Words that the text leaves to its reader, such as the file and the stack after "skep stack deploy". */
  add?: readonly string[]
  /** A word that tells the command from others with the same flags, such as a volume's name. */
  naming?: string
}

/** A command in quotes, or one that ends with its line or sentence. */
const printedCommand = /(["'`])skep ((?:(?!\1).)+)\1|(?<![\w"'`/-])(?=skep ([a-z].*?)(?:[.,;]? *$|[.,;] | {2}))/gm

/** The words after `skep` of each command in a text. */
export function findCommands(text: string): string[][] {
  return [...text.matchAll(printedCommand)].flatMap(([, , quoted, bare]) => {
    try {
      return [splitWords(quoted ?? bare ?? '')]
    } catch {
      // A sentence about skep may have an apostrophe.
      return []
    }
  })
}

const isFlag = (word: string): boolean => /^--?[a-z]/i.test(word)
const flagsOf = (words: readonly string[]): string =>
  [...new Set(words.filter(isFlag).map((word) => word.replace(/=.*/s, '')))].sort().join(' ')

const targetFlags = ['--node', '-H']
const withoutTarget = (words: string[]): string[] => (targetFlags.includes(words[0] ?? '') ? words.slice(2) : words)

/** The command and the flags that `advice` names. */
export function shapeOf(advice: string): string[] {
  const words = advice.replace(/^\S+: /, '').split(' ')
  return targetFlags.includes(words[0] ?? '') ? words.slice(1) : words
}

/** The words of the command in `text` that `advice` names, without `skep`. Throws if the text has none. */
function takeCommand(text: string, advice: string, { fill = {}, add = [], naming }: Completion): string[] {
  const shape = shapeOf(advice)
  const name = shape.filter((word) => !isFlag(word))
  const printed = findCommands(text).find((words) => {
    const own = withoutTarget(words.includes('|') ? words.slice(words.lastIndexOf('|') + 2) : words)
    const isMeant = name.every((word, index) => own[index] === word) && flagsOf(own) === flagsOf(shape)
    return isMeant && (naming === undefined || words.includes(naming))
  })
  assert.ok(printed, `"skep ${shape.join(' ')}" is not advised by: ${text}`)
  let words = printed
  for (const [placeholder, value] of Object.entries(fill)) {
    const pattern = new RegExp(`(?<![A-Z_])${placeholder.replace(/[^\w]/g, '\\$&')}(?![A-Z_])`, 'g')
    assert.ok(pattern.test(words.join(' ')), `there is no ${placeholder} in "skep ${printed.join(' ')}"`)
    words = words.map((word) => word.replace(pattern, () => value))
  }
  return [...words, ...add]
}

/**
 * Runs a command that `text` prints, and returns its output. Throws if it is not printed, or fails.
 * The caller then checks that the problem has ended, or that what was refused succeeds.
 *
 * `advice` must be a literal. It has the source file that words the command, the command, and all its flags without
 * values: `'node-faults.ts: node update --availability'`. A directory tells files of one name apart.
 * `--node` and `-H` before the command may be left out, and a pipe is named by its last command.
 */
export async function followAdvice(
  terminal: Terminal,
  text: string,
  advice: `${string}: ${string}`,
  completion: Completion = {},
): Promise<string> {
  const words = takeCommand(text, advice, completion)
  const { code, stdout, stderr } = await (typeof terminal === 'function' ? terminal(words) : terminal.trySkep(...words))
  assert.equal(
    code,
    0,
    `the advised "skep ${words.join(' ')}" has failed:\n${stdout}${stderr}\nThe advice was: ${text}`,
  )
  return stdout + stderr
}
