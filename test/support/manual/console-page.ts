/** A fenced block of a page of the manual. */
export interface PageBlock {
  language: string
  /** The file that the block shows, from `title="compose.yml"` after the language. */
  title: string | undefined
  text: string
}

/** A command of a page, and the output that the page shows for it. */
export interface PageCommand {
  /** The number in the prompt: 2 for `host2#`. It is 0 for `laptop$`, which reaches the hosts over ssh. */
  host: number
  command: string
  output: string
}

/** A file that the reader of a page has to write. */
export interface PageFile {
  path: string
  content: string
}

/** Reads the fenced blocks of a page, also the indented ones of a list. */
export function readBlocks(markdown: string): PageBlock[] {
  return [...markdown.matchAll(/^( *)```(\w*)([^\n]*)\n(.*?)^\1```/gms)].map(
    ([, indent = '', language = '', info = '', text = '']) => ({
      language,
      title: /title="([^"]+)"/.exec(info)?.[1],
      text: text.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
    }),
  )
}

/**
 * Reads a page's files and the commands of its `console` blocks, in their order. A `\` continues a command. A comment
 * such as `<!-- host1# COMMAND -->` is a command that readers do not see, to settle what the page leaves to chance.
 */
export function readSteps(markdown: string): (PageCommand | PageFile)[] {
  const uncommented = markdown.replaceAll(/^<!-- ((?:host\d#|laptop\$) .*) -->$/gm, '```console\n$1\n…\n```')
  return readBlocks(uncommented).flatMap(({ language, title, text }): (PageCommand | PageFile)[] => {
    if (title !== undefined) return [{ path: title, content: text }]
    return language === 'console' ? text.split(/^(?=host\d# |laptop\$ )/m).map(readCommand) : []
  })
}

function readCommand(text: string): PageCommand {
  const [, host = 0, command, output] = /^(?:host(\d)#|laptop\$) (.*?)(?<!\\)\n(.*)$/s.exec(text) ?? []
  if (command === undefined || output === undefined) throw new Error(`a console block needs a prompt: ${text}`)
  return { host: Number(host), command, output }
}

/**
 * Whether a command printed what the page shows. On the page, a line with only `…` stands for any lines, and `…` within
 * a line for any text.
 */
export function matchesPage(printed: string, shown: string): boolean {
  const [lines, patterns] = [plainLines(printed), plainLines(shown)]
  const matchesFrom = (lineIndex: number, patternIndex: number): boolean => {
    const [line, pattern] = [lines[lineIndex], patterns[patternIndex]]
    if (pattern === '…')
      return (
        matchesFrom(lineIndex, patternIndex + 1) || (line !== undefined && matchesFrom(lineIndex + 1, patternIndex))
      )
    if (line === undefined || pattern === undefined) return line === pattern
    // A value that the page cuts short with `…` is not masked there, so the lines are also compared as they are.
    const isAlike = matchesLine(line, pattern) || matchesLine(mask(line), mask(pattern))
    return isAlike && matchesFrom(lineIndex + 1, patternIndex + 1)
  }
  return matchesFrom(0, 0)
}

const progressBar =
  /^((overall|job) progress:|active tasks:|(\d+\/\d+|[a-z0-9]{12}): |verify: Waiting|\S+: (rolling back update: |\d+ out of \d+ |waiting for (new )?tasks))/

/** These come only if the machine is slow. */
export const longWait = / \(\w+ so far(, \d+ more to come)?\)$/

/** Pages leave progress out. */
export function withoutProgressBars(output: string): string {
  return output
    .split('\n')
    .filter((line) => !progressBar.test(line) && !longWait.test(line))
    .join('\n')
}

/** Removes progress bars, empty lines and the widths of columns. */
function plainLines(output: string): string[] {
  return withoutProgressBars(output)
    .split('\n')
    .map((line) => line.trim().replaceAll(/\s+/g, ' '))
    .filter((line) => line !== '')
}

function matchesLine(line: string, pattern: string): boolean {
  const escaped = pattern.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  return new RegExp(`^${escaped.replaceAll('…', '.*')}$`).test(line)
}

/** What differs between runs. The masks apply in this order. */
const masks: readonly (readonly [RegExp, string])[] = [
  [/SWMTKN-\S+/g, 'TOKEN'],
  [/\b\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z| ?[+-]\d\d:?\d\d)?( UTC)?)?/g, 'DATE'],
  [/\b([a-z0-9]{25}|[a-f0-9]{8,64})\b|^[a-z0-9]{12}(?= )|(?<=\.)[a-z0-9]{12}(?=@)/g, 'ID'],
  [/\b\d+(\.\d+){3}\b/g, 'ADDRESS'],
  [/\b\d+(\.\d+)? ?([kKMGT]i?)?B\b/g, 'SIZE'],
  [/\b(less than a|about an?|\d+) (second|minute|hour|day|week|month|year)s?\b/gi, 'DURATION'],
  [/\b(\d+(\.\d+)? ?(ms|s|min|m|h))+\b/g, 'DURATION'],
  // The scheduler chooses among equal nodes at random.
  [/(?<=web\.\d \S+ )host\d/g, 'NODE'],
]

function mask(line: string): string {
  return masks.reduce((text, [pattern, word]) => text.replaceAll(pattern, word), line)
}
