import { shapeOf } from '../advice.js'
import { parseCommand, type ParsedCommand } from './command-grammar.js'
import type { PrintedCommand } from './printed-commands.js'

/** A command that ends one problem may do nothing for another, so each text of a problem needs its own test. */
const wordsProblems = /^(manager\/monitoring\/problems|src\/daemon\/doctor)\//
/** The dashboard's pages suggest a first command where a list is empty. That is no remedy, and has to parse only. */
const showsExamples = /^src\/dashboard\/page\//

export const showAdvice = ({ name, flags }: ParsedCommand): string =>
  [name, ...flags.map((flag) => `--${flag}`)].join(' ').trim()

/** Parses the advice that a test names, such as `node-faults.ts: node update --availability`. */
function parseFollowed(advice: string): ParsedCommand & { file: string } {
  const [file = ''] = advice.split(': ')
  const words = shapeOf(advice)
  const isFlag = (word: string): boolean => word.startsWith('-')
  const flags = words.filter(isFlag).flatMap((flag) => {
    const name = words.filter((word) => !isFlag(word))
    return parseCommand([...name, ...(flag.startsWith('--') ? [flag] : [`${flag}=1`])]).flags
  })
  return { ...parseCommand(words.filter((word) => !isFlag(word))), flags: flags.sort(), file }
}

const isIn = ({ file }: PrintedCommand, name: string): boolean => `/${file}`.endsWith(`/${name}`)

function fits(printed: ParsedCommand, followed: ParsedCommand): boolean {
  if (printed.form === 'whole' && printed.flags.length > 0) return showAdvice(printed) === showAdvice(followed)
  const hasName = followed.name === printed.name || (printed.form !== 'whole' && followed.name.startsWith(printed.name))
  return hasName && printed.flags.every((flag) => followed.flags.includes(flag))
}

/** The printed commands that change something, and that none of the `followed` advice stands for. */
export function findUnfollowed(printed: readonly PrintedCommand[], followed: readonly string[]): PrintedCommand[] {
  const tests = followed.map(parseFollowed)
  /** The line of a problem's text that each test stands for. */
  const places = new Map<ParsedCommand, number>()
  return printed.filter((command) => {
    const parsed = parseCommand(command.words)
    const isProblem = wordsProblems.test(command.file)
    if (parsed.onlyReads || showsExamples.test(command.file) || (parsed.form === 'name' && !isProblem)) return false
    const own = tests.filter((test) => isIn(command, test.file) && fits(parsed, test))
    if (!isProblem)
      return (
        own.length === 0 && (parsed.form === 'open' || !tests.some((test) => showAdvice(test) === showAdvice(parsed)))
      )
    const free = own.filter((test) => (places.get(test) ?? command.line) === command.line)
    const test = free.find((one) => showAdvice(one) === showAdvice(parsed)) ?? free[0]
    if (test) places.set(test, command.line)
    return !test
  })
}

/** The `followed` advice whose file prints no such command. */
export function findUnprinted(printed: readonly PrintedCommand[], followed: readonly string[]): string[] {
  return followed.filter((advice) => {
    const test = parseFollowed(advice)
    return !printed.some((command) => isIn(command, test.file) && fits(parseCommand(command.words), test))
  })
}
