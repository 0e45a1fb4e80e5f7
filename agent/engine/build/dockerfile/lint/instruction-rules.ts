import { posix } from 'node:path'
import { jsonList } from '../../../image/json-list.js'
import { splitPairs, splitWords } from '../../../image/words.js'
import { argWords, type BuildArgs } from '../build-args.js'
import type { Instruction } from '../dockerfile.js'
import { isHeredocMark } from '../logical-lines.js'
import { parseRunMount } from '../mount-options.js'
import { ignoreLines, IgnoreRules } from '#base/path-pattern.js'
import { similarWordHint } from '../similar-word.js'
import type { Linter } from './linter.js'
import {
  copyIgnoredFile,
  exposeInvalidFormat,
  exposeProtoCasing,
  jsonArgsRecommended,
  legacyKeyValueFormat,
  multipleInstructionsDisallowed,
  secretsUsedInArgOrEnv,
  undefinedVar,
  workdirRelativePath,
} from './rules.js'
import { expandWord, type StageScope } from './stage-scope.js'
import { rangeOf } from './text-rules.js'

/** BuildKit's words for variables with secrets, and for others that only look like them. */
const secretWords = /(?:_|^)(?:apikey|auth|credentials?|key|password|pword|passwd|psw|secret|token)(?:_|$)/i
const harmlessWords = /(?:_|^)(?:public|file|version)(?:_|$)/i

/** The build that an instruction belongs to. */
export interface InstructionSurroundings {
  args: BuildArgs
  escape: string
  /** Files that are not sent, if no rule makes exceptions. */
  ignored: IgnoredFiles | undefined
}

/** The rules of a `.dockerignore` without exceptions. */
export interface IgnoredFiles {
  ignores(path: string): boolean
  /** Whether nothing at all is sent. */
  everything: boolean
}

/** Undefined if nothing is ignored, or if a rule has exceptions: then BuildKit does not look at the files either. */
export function ignoredFiles(text: string): IgnoredFiles | undefined {
  const lines = ignoreLines(text)
  if (lines.length === 0 || lines.some((line) => line.startsWith('!'))) return undefined
  const rules = new IgnoreRules(lines)
  return {
    ignores: (path) => rules.ignores(path),
    everything: lines.some((line) => ['*', '**', '**/*'].includes(line)),
  }
}

/** Checks one instruction, and applies it to the scope. Throws `invalid` as the build does. */
export class InstructionCheck {
  constructor(
    private readonly around: InstructionSurroundings,
    private readonly scope: StageScope,
    private readonly linter: Linter,
  ) {}

  check(instruction: Instruction): void {
    const { keyword, text, word, flags } = instruction
    const { scope } = this
    if (flags.get('unset') === 'true') {
      if (keyword === 'ENV') for (const name of this.words(instruction)) scope.unset(name)
      return
    }
    switch (keyword) {
      case 'ENV':
        for (const [name, value] of this.pairs(instruction)) {
          this.checkSecret(instruction, name)
          scope.set(name, value)
        }
        break
      case 'LABEL':
        this.pairs(instruction)
        break
      case 'ARG':
        this.declare(instruction)
        break
      case 'RUN':
        this.mount(instruction)
        break
      case 'COPY':
      case 'ADD':
        this.copy(instruction)
        break
      case 'WORKDIR': {
        const path = this.expand(text, instruction)
        if (!scope.hasWorkingFolder && !path.startsWith('/'))
          this.linter.report(workdirRelativePath, rangeOf(instruction), path)
        scope.hasWorkingFolder = true
        break
      }
      case 'VOLUME':
      case 'USER':
      case 'STOPSIGNAL':
        this.words(instruction)
        break
      case 'EXPOSE':
        for (const port of splitWords(text, this.around.escape)) this.checkPort(instruction, port)
        break
      case 'CMD':
      case 'ENTRYPOINT':
        this.checkOnce(instruction)
        if (!jsonList(text) && !scope.hasShell) this.linter.report(jsonArgsRecommended, rangeOf(instruction), word)
        break
      case 'HEALTHCHECK':
        this.checkOnce(instruction)
        break
      case 'SHELL':
        scope.hasShell = true
    }
  }

  /** Replaces variables, and reports those that nothing defines. */
  private expand(word: string, instruction: Instruction): string {
    const { scope, around, linter } = this
    const { value, missing } = expandWord(word, scope.lookUp, around.escape, around.args.budget)
    for (const name of scope.isComplete ? missing : []) {
      if (scope.isDeclared(name) || !linter.wants(undefinedVar)) continue
      linter.report(undefinedVar, rangeOf(instruction), name, similarWordHint(name, scope.names, '$'))
    }
    return value
  }

  private words(instruction: Instruction): string[] {
    const list = jsonList(instruction.text)
    const words = list?.map((one) => this.escapeQuotes(one)) ?? splitWords(instruction.text, this.around.escape)
    return words.map((one) => this.expand(one, instruction))
  }

  /** In the JSON form, quotes are part of a word. */
  private escapeQuotes(word: string): string {
    return word.replace(/["']/g, (quote) => `${this.around.escape}${quote}`)
  }

  private pairs(instruction: Instruction): [string, string][] {
    const { keyword, text, word } = instruction
    const { pairs, isOld } = splitPairs(keyword, text, this.around.escape)
    const expanded = pairs.map(([name, value]): [string, string] => [
      this.expand(name, instruction),
      this.expand(value, instruction),
    ])
    if (isOld) this.linter.report(legacyKeyValueFormat, rangeOf(instruction), word)
    return expanded
  }

  private declare(instruction: Instruction): void {
    const { args, escape } = this.around
    for (const { name, value } of argWords(instruction.text, escape)) {
      this.checkSecret(instruction, name)
      const given = args.givenValue(name)
      const own = given ?? (value === undefined ? undefined : this.expand(value, instruction))
      const global = args.global(name)
      this.scope.declare(name, own ?? global)
      const need = { lines: rangeOf(instruction), ...(own !== undefined && { value: own }) }
      const isRepeated = own === undefined && global !== undefined
      this.scope.args.set(name, isRepeated ? undefined : { ...need, ...findDescription(instruction.comments, name) })
    }
  }

  private mount(instruction: Instruction): void {
    const { secrets, agents } = this.scope
    for (const text of instruction.mounts) {
      const { type, id, required } = parseRunMount(text, (one) => this.expand(one, instruction), '/')
      const known = type === 'secret' ? secrets : type === 'ssh' ? agents : undefined
      if (known?.has(id) === false) known.set(id, { lines: rangeOf(instruction), required })
    }
  }

  private checkSecret(instruction: Instruction, name: string): void {
    if (secretWords.test(name) && !harmlessWords.test(name))
      this.linter.report(secretsUsedInArgOrEnv, rangeOf(instruction), instruction.keyword, name)
  }

  private copy(instruction: Instruction): void {
    const { keyword, flags, heredocs, text } = instruction
    for (const name of ['chown', 'chmod', 'checksum']) this.expand(flags.get(name) ?? '', instruction)
    const list = jsonList(text)?.map((one) => this.escapeQuotes(one))
    const words = (list ?? splitWords(text, this.around.escape)).filter(
      (one) => heredocs.length === 0 || !isHeredocMark(one),
    )
    const sources = words.map((one) => this.expand(one, instruction)).slice(0, -1)
    // As in the build, quotes are part of the text.
    for (const { content, expand: variables } of heredocs)
      if (variables)
        this.expand(
          content.replace(/\\.|["']/gs, (one) => (one.length > 1 ? one : `\\${one}`)),
          instruction,
        )
    const { ignored } = this.around
    if (!ignored || flags.has('from')) return
    for (const source of sources) {
      if (/^(https?|git|ssh):\/\/|^git@/.test(source)) continue
      const path = posix.normalize(source).replace(/(?<=.)\/$/, '')
      const isRoot = path === '.' || path === '/'
      if (isRoot ? ignored.everything : ignored.ignores(path))
        this.linter.report(copyIgnoredFile, rangeOf(instruction), keyword === 'ADD' ? 'Add' : 'Copy', path)
    }
  }

  /** Reports the earlier instruction, which has no effect. */
  private checkOnce(instruction: Instruction): void {
    const { keyword, word } = instruction
    const earlier = this.scope.last.get(keyword)
    if (earlier) this.linter.report(multipleInstructionsDisallowed, rangeOf(earlier), word)
    this.scope.last.set(keyword, instruction)
  }

  private checkPort(instruction: Instruction, word: string): void {
    // BuildKit does not report variables here.
    const { value } = expandWord(word, this.scope.lookUp, this.around.escape, this.around.args.budget)
    for (const port of value.split(/\s+/).filter((one) => one !== '')) {
      const protocol = port.split('/')[1] ?? ''
      if (protocol !== protocol.toLowerCase()) this.linter.report(exposeProtoCasing, rangeOf(instruction), port)
      if (port.includes(':')) this.linter.report(exposeInvalidFormat, rangeOf(instruction), port)
    }
  }
}

/** The comment that describes an ARG or a stage: `# NAME the description`. */
export function findDescription(comments: readonly string[], name: string): { description?: string } {
  const comment = name === '' ? undefined : comments.find((one) => one.startsWith(`${name} `))
  return comment === undefined ? {} : { description: comment.slice(name.length + 1) }
}
