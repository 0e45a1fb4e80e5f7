import { posix } from 'node:path'

/** These words run a command that follows them. */
const wrapper =
  /^(if|then|else|elif|do|while|until|[!{.]|source|exec|eval|command|time|export|local|readonly|env|sudo|doas|su|runuser|nice|ionice|nohup|setsid|timeout|flock|chronic|cronic|runitor|run-one|xargs|systemd-\w+|(ba|da|a|z|k)?sh|python[\d.]*|perl|ruby|php[\d.]*|node)$/
/** The first argument of these wrappers is a lock file or a user. */
const takesOperand = ['flock', 'su']
/** A wrapper's options whose value is the next word, and no number. */
const optionsWithValue = /^(sudo|doas|runuser|su|timeout|systemd-cat|xargs|\w*sh) -[ugstoI]$/
const token = /#.*|\d?[<>]+&?\s*[^\s;&|()]*|[;&|()]|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s;&|()<>"'\\])+/g
const nestingMax = 4
const lineLengthMax = 8_192

/**
 * Lists the commands in one line of a shell script, each from its program on, and notes its assignments in `variables`.
 * `cd /srv && sudo -u app sh -c "./dump now"` has `cd /srv` and `./dump now`. This is an estimate, and no full parser.
 */
export function listCommands(line: string, variables: Map<string, string>, depth = 0): string[][] {
  if (depth > nestingMax || line.startsWith('#')) return []
  const commands: string[][] = []
  const addNested = (text: string): void => void commands.push(...listCommands(text, variables, depth + 1))
  let flat = line.slice(0, lineLengthMax)
  for (let level = 0; level < nestingMax; level++)
    flat = flat.replace(/\$\(([^()]*)\)|`([^`]*)`/g, (_, dollar?: string, ticks?: string) => {
      const inner = dollar ?? ticks ?? ''
      addNested(inner)
      return /^(?:which|command -v) ([\w-]+)/.exec(inner)?.[1] ?? '$?'
    })
  let words: string[] = []
  // The pattern of a case, such as `docker|lxc)`, is no command.
  for (const text of [...(flat.replace(/^[^()\s]+(\s*\|\s+[^()\s]+)*\)/, '').match(token) ?? []), ';']) {
    if (/^[;&|()]$/.test(text)) {
      const command = skipWrappers(words, variables)
      if (command.length > 0) commands.push(command)
      // The word is the argument of `sh -c`, or a variable with a whole command.
      if (command[0]?.includes(' ')) addNested(command.join(' '))
      // An unknown wrapper may run Docker too, but these commands only print their words or send them to another host.
      else if (!/(^|\/)(echo|printf|logger|ssh|skep)$/.test(command[0] ?? '')) commands.push(...findWrapped(command))
      words = []
    } else if (!/^(#|\d?[<>])/.test(text)) words.push(expandWord(text, variables))
  }
  return commands
}

function findWrapped(words: readonly string[]): string[][] {
  const call = /^(\S*bin\/)?docker(-compose)? (exec|run|compose|cp|start|stop|restart|system|image|up|-f)$/
  const index = words.findIndex((word, at) => at > 0 && call.test(`${word} ${words[at + 1]}`))
  return index < 0 ? [] : [words.slice(index)]
}

function expandWord(word: string, variables: ReadonlyMap<string, string>): string {
  return word
    .replace(/^~(?=\/|$)/, '$HOME')
    .replace(/"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g, '$1$2$3')
    .replace(
      /\$(?:(\w+)|\{(\w+)(?::?[-=]([^}]*))?[^}]*\})/g,
      (_, plain?: string, braced?: string, fallback?: string) =>
        variables.get(plain ?? braced ?? '') ?? fallback ?? '$?',
    )
    .slice(0, lineLengthMax)
}

function skipWrappers(words: readonly string[], variables: Map<string, string>): string[] {
  let [current, awaitsOperand] = ['', false]
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? ''
    const isScript = current !== '' && /^-\w*c$/.test(words[index - 1] ?? '') && word.includes(' ')
    if (isScript) return [word]
    const [, key, value = ''] = /^(\w+)=(.*)/.exec(word) ?? []
    if (key !== undefined) variables.set(key, value)
    else if (current === 'command' && word === '-v') return []
    else if (optionsWithValue.test(`${current} ${word}`)) index++
    else if (/^(-|[\d.]*\d[smhd]?$)/.test(word)) continue
    else if (awaitsOperand) awaitsOperand = false
    else if (!word.includes(' ') && wrapper.test(posix.basename(word))) {
      current = posix.basename(word)
      awaitsOperand = takesOperand.includes(current)
    } else return words.slice(index)
  }
  return []
}
