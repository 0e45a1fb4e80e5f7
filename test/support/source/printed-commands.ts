import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { commandNamed } from '#cli/command.js'
import { sections } from '#cli/tree.js'
import { findCommands } from '../advice.js'

/** Stands for a value that a template inserts. */
export const inserted = '…'

/** A `skep` command in a string of the source. */
export interface PrintedCommand {
  file: string
  line: number
  /** The words after `skep`. */
  words: string[]
}

/** The properties and variables that hold help texts. */
const helpProperties = new Set(['summary', 'details', 'help', 'usage', 'meaning', 'firstSteps'])
/** Each condition in a template doubles its variants. */
const variantsMax = 64

const parse = (file: string, text: string): ts.SourceFile =>
  ts.createSourceFile(
    file,
    text,
    { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone },
    true,
  )

/** Finds the commands in the strings of a source file, except for help texts. */
export function findPrintedCommands(file: string, text: string): PrintedCommand[] {
  if (!text.includes('skep ')) return []
  const source = parse(file, text)
  const found = new Map<string, PrintedCommand>()
  const visit = (node: ts.Node): void => {
    if (isHelp(node) || !text.slice(node.pos, node.end).includes('skep ')) return
    if (isText(node) && !isPartOfText(node)) {
      const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1
      for (const variant of variantsOf(node))
        for (const words of findCommands(variant).flatMap(splitPipe))
          if (isCommand(variant, words)) found.set(`${line} ${words.join(' ')}`, { file, line, words })
    }
    ts.forEachChild(node, visit)
  }
  visit(source)
  return [...found.values()]
}

/** Finds the quoted commands that lack the word "skep". Nobody can paste them, and `findPrintedCommands` misses them. */
export function findBareCommands(file: string, text: string): string[] {
  const isVerb = ([, group = '', name = '']: RegExpMatchArray): boolean => {
    const command = commandNamed(topLevel, group)
    return command !== undefined && 'commands' in command && commandNamed(command.commands, name) !== undefined
  }
  const listIn = (part: string): string[] =>
    [...part.matchAll(/"([a-z]+) ([a-z-]+)/g)].filter(isVerb).map(([start]) => start)
  if (listIn(text).length === 0) return []
  const found: string[] = []
  const visit = (node: ts.Node): void => {
    if (isHelp(node)) return
    if (ts.isStringLiteralLike(node) || ts.isTemplateLiteralToken(node)) found.push(...listIn(node.text))
    ts.forEachChild(node, visit)
  }
  visit(parse(file, text))
  return found.map((start) => `${file}: ${start}`)
}

function splitPipe(words: string[]): string[][] {
  const at = words.indexOf('|')
  if (at < 0) return [words]
  return [words.slice(0, at), ...(words[at + 1] === 'skep' ? splitPipe(words.slice(at + 2)) : [])]
}

const topLevel = sections.flatMap(({ commands }) => commands)

/** Without quotes, "skep" is also a word of sentences, such as "skep has no plugins" and "another skep swarm answers". */
function isCommand(text: string, [first = '']: string[]): boolean {
  if (!/^[a-z-]/.test(first)) return first === inserted && /[a-z] "skep …/.test(text)
  if (first.startsWith('-') || ['"', '`'].some((quote) => text.includes(`${quote}skep ${first}`))) return true
  if (new RegExp(`\\b(?!(and|as|or|run|then|use|with) )[a-z]+ skep ${first}`).test(text)) return false
  return first !== 'version' && commandNamed(topLevel, first) !== undefined
}

/** The arguments of `flag.string` and the like are help texts, and a verb's `invoke` gets its name for the usage line. */
function isHelp(node: ts.Node): boolean {
  if (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) return helpProperties.has(node.name.getText())
  return ts.isCallExpression(node) && /^flag\.\w+$|\.invoke$/.test(node.expression.getText())
}

const isSum = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken
const isText = (node: ts.Node): boolean =>
  ts.isStringLiteralLike(node) || ts.isTemplateExpression(node) || ts.isJsxText(node) || isSum(node)

/** Whether the variants of a longer text contain this one. */
function isPartOfText({ parent }: ts.Node): boolean {
  if (ts.isParenthesizedExpression(parent) || ts.isConditionalExpression(parent)) return isPartOfText(parent)
  return ts.isTemplateSpan(parent) || isSum(parent)
}

/** The texts that an expression can have: one for each branch of its conditions. */
function variantsOf(node: ts.Node): string[] {
  if (ts.isStringLiteralLike(node)) return [node.text]
  if (ts.isJsxText(node)) return [node.text.replace(/\s+/g, ' ')]
  if (ts.isParenthesizedExpression(node)) return variantsOf(node.expression)
  if (ts.isConditionalExpression(node)) return [...variantsOf(node.whenTrue), ...variantsOf(node.whenFalse)]
  if (isSum(node)) return combine([variantsOf(node.left), variantsOf(node.right)])
  if (ts.isTemplateExpression(node))
    return combine([
      [node.head.text],
      ...node.templateSpans.flatMap((span) => [variantsOf(span.expression), [span.literal.text]]),
    ])
  return [inserted]
}

const combine = (parts: string[][]): string[] =>
  parts.reduce((heads, tails) => heads.flatMap((head) => tails.map((tail) => head + tail)).slice(0, variantsMax))

/** The advice that the calls of `followAdvice` in a test's file name. */
export function findFollowedAdvice(file: string, text: string): string[] {
  if (!text.includes('followAdvice(')) return []
  const found: string[] = []
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node)) {
      const [callee, advice] = [node.expression.getText(), node.arguments[2]]
      if (callee === 'it.skip' || callee === 'describe.skip') return
      if (callee === 'followAdvice' && advice) found.push(...variantsOf(advice))
    }
    ts.forEachChild(node, visit)
  }
  visit(parse(file, text))
  return found
}

const root = join(import.meta.dirname, '../../..')

/** Applies `find` to each TypeScript file below these directories of the repository. */
export function searchFiles<T>(directories: readonly string[], find: (file: string, text: string) => T[]): T[] {
  return directories
    .flatMap((top) =>
      readdirSync(join(root, top), { recursive: true, encoding: 'utf8' }).map((path) => `${top}/${path}`),
    )
    .filter((file) => /\.tsx?$/.test(file) && !file.includes('/gen/'))
    .flatMap((file) => find(file, readFileSync(join(root, file), 'utf8')))
}

export const listPrintedCommands = (): PrintedCommand[] => searchFiles(['agent', 'manager', 'src'], findPrintedCommands)
