import { messageOf, StatusError, type ErrorKind } from '#base/errors.js'

/** The Dockerfile of a failed build. */
export interface DockerfileSource {
  name: string
  text: string
}

/** Lines of a Dockerfile, counted from 1. */
export interface LineRange {
  first: number
  last: number
}

/** A mistake in a Dockerfile, or the failure of one of its instructions. */
export class DockerfileError extends StatusError {
  /** Set once the text is known. */
  source: DockerfileSource | undefined

  constructor(
    kind: ErrorKind,
    message: string,
    readonly lines: LineRange,
    options?: { cause?: unknown },
  ) {
    super(kind, message, options)
  }
}

/** Adds the Dockerfile to the errors of `work`. */
export async function withSource<T>(source: DockerfileSource, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (thrown) {
    if (thrown instanceof DockerfileError) thrown.source ??= source
    throw thrown
  }
}

/** A command of a build that failed. */
export class BuildCommandError extends StatusError {
  constructor(
    readonly command: string,
    readonly exitCode: number,
    /** The reason if it is known: `this linux/amd64 host cannot ...` */
    readonly reason?: string,
  ) {
    super('invalid', `The command '${command}' returned a non-zero code: ${exitCode}${suffix(reason)}`)
  }
}

/** The failed command, if that is why a build failed. */
export function failedCommand(thrown: unknown): BuildCommandError | undefined {
  const cause = withoutLocation(thrown)
  return cause instanceof BuildCommandError ? cause : undefined
}

/** The text of a build's error in BuildKit's words. It does not name the line, because `excerptOf` shows it. */
export function solveMessageOf(thrown: unknown): string {
  const failed = failedCommand(thrown)
  return failed
    ? `process ${JSON.stringify(failed.command)} did not complete successfully: exit code: ${failed.exitCode}${suffix(failed.reason)}`
    : messageOf(withoutLocation(thrown))
}

function suffix(reason: string | undefined): string {
  return reason === undefined ? '' : `: ${reason}`
}

function withoutLocation(thrown: unknown): unknown {
  return thrown instanceof DockerfileError ? (thrown.cause ?? thrown) : thrown
}

const lineCharactersMax = 500

/**
 * The lines of the failed instruction with their surroundings, as `docker buildx build` prints them. Undefined for
 * other errors.
 */
export function excerptOf(thrown: unknown): string | undefined {
  return thrown instanceof DockerfileError && thrown.source ? excerptAt(thrown.source, thrown.lines) : undefined
}

/** Lines of a Dockerfile with their surroundings. Undefined for lines that it does not have. */
export function excerptAt(source: DockerfileSource, lines: LineRange): string | undefined {
  const all = source.text.split('\n')
  const last = Math.min(lines.last, all.length)
  if (lines.first < 1 || lines.first > all.length) return undefined
  const around = last === lines.first ? 2 : 1
  const from = Math.max(1, lines.first - around)
  const to = Math.min(all.length, last + around)
  const shown = all.slice(from - 1, to).map((line, n) => {
    const number = from + n
    const mark = number >= lines.first && number <= last ? '>>>' : '   '
    return ` ${String(number).padStart(3)} | ${mark} ${line.replace(/\r$/, '').slice(0, lineCharactersMax)}\n`
  })
  const rule = `${'-'.repeat(20)}\n`
  return `${source.name}:${lines.first}\n${rule}${shown.join('')}${rule}`
}
