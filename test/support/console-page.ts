/** A command of a page of the manual, and the output that the page shows for it. */
export interface PageCommand {
  /** The number in the prompt: 2 for `host2#`. */
  host: number
  command: string
  output: string
}

/** Reads the commands from the `console` blocks of a page. */
export function readCommands(markdown: string): PageCommand[] {
  return [...markdown.matchAll(/^```console\n(.*?)^```/gms)].flatMap(([, block = '']) =>
    block.split(/^(?=host\d# )/m).map((text) => {
      const [, host, command, output] = /^host(\d)# ([^\n]*)\n(.*)$/s.exec(text) ?? []
      if (command === undefined || output === undefined) throw new Error(`a console block needs a prompt: ${text}`)
      return { host: Number(host), command, output }
    }),
  )
}

/** Whether a command printed what the page shows. On the page, a line with only `…` stands for any lines. */
export function matchesPage(printed: string, shown: string): boolean {
  const escape = (line: string): string => line.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  const pattern = stableLines(shown).map((line) => (line === '…' ? '(?:.*\n)*' : `${escape(line)}\n`))
  const text = stableLines(printed).map((line) => `${line}\n`)
  return new RegExp(`^${pattern.join('')}$`).test(text.join(''))
}

const progressBar = /^(overall progress:|\d+\/\d+:|verify: Waiting)/

/** Removes progress bars and the widths of columns, and masks what differs between runs. */
function stableLines(output: string): string[] {
  return output
    .split('\n')
    .filter((line) => line.trim() !== '' && !progressBar.test(line))
    .map((line) =>
      line
        .trim()
        .replaceAll(/\s+/g, ' ')
        .replaceAll(/SWMTKN-\S+/g, 'TOKEN')
        .replaceAll(/\b[a-z0-9]{25}\b|^[a-z0-9]{12}(?= )/g, 'ID')
        .replaceAll(/(less than a second|about a minute|\d+ (seconds?|minutes)) ago/gi, 'TIME')
        .replaceAll(/\b\d+(\.\d+){3}\b/g, 'ADDRESS')
        // The scheduler chooses among equal nodes at random.
        .replace(/(?<=web\.\d \S+ )host\d/, 'NODE'),
    )
}
