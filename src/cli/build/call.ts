import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import { excerptAt } from '#model/builds/dockerfile-error.js'
import { ExitError } from '../errors.js'
import type { OutputStream } from '../context.js'

/** A question about a Dockerfile, asked instead of a build. */
export interface BuildCall {
  /** `lint`, `outline`, `targets` or another one that the daemon knows. */
  name: string
  json: boolean
  /** Exit with 0 whatever the answer is. */
  ignoresStatus: boolean
}

/** Reads `--call NAME,format=json,ignorestatus=true`. Undefined for `build`. Throws `invalid` with docker's text. */
export function parseCall(text: string, check: boolean): BuildCall | undefined {
  const call = { name: '', json: false, ignoresStatus: false }
  for (const field of (check ? 'check' : text).split(',')) {
    const equals = field.indexOf('=')
    const value = field.slice(equals + 1)
    if (equals < 0) {
      if (call.name !== '') throw invalid(`invalid print value: ${text}`)
      call.name = field
    } else if (field.startsWith('format=')) call.json = value === 'json'
    else if (field.startsWith('ignorestatus=')) {
      const given = parseBool(value)
      if (given === undefined) throw invalid(`invalid ignorestatus print value: ${value}`)
      call.ignoresStatus = given
    } else throw invalid(`invalid print field: ${field}`)
  }
  if (call.name === 'check') call.name = 'lint'
  return call.name === 'build' || call.name === '' ? undefined : call
}

/** The parts of the linter's answer that are read here (github.com/moby/buildkit, frontend/subrequests/lint). */
interface LintResults {
  warnings: readonly unknown[]
  sources: readonly { filename: string; data: string }[]
  buildError?: { message: string; location: { ranges?: readonly { start: { line: number } }[] } }
}

/** Prints an answer as `docker buildx build` does. Returns the exit code. Throws `ExitError` if a build would fail. */
export function printAnswer(
  { name, json, ignoresStatus }: BuildCall,
  parts: Readonly<Record<string, string>>,
  stdout: OutputStream,
): number {
  const text = parts['result.txt'] ?? ''
  const document = parts['result.json'] ?? ''
  const results = name === 'lint' ? (JSON.parse(document) as LintResults) : undefined
  if (json) stdout.write(`${document}\n`)
  else {
    const count = results?.warnings.length ?? 0
    const found = count === 1 ? '1 warning has been found!' : `${count} warnings have been found!`
    if (count > 0) stdout.write(`Check complete, ${found}\n`)
    stdout.write(text)
    if (results?.buildError && count > 0) stdout.write('\n')
  }
  if (results?.buildError) throw new ExitError(1, `ERROR: ${failureOf(results)}`)
  if (results?.warnings.length === 0 && !json) stdout.write('Check complete, no warnings found.\n')
  return ignoresStatus ? 0 : Number(parts['result.statuscode'] ?? 0)
}

function failureOf({ buildError, sources: [source] }: LintResults): string {
  const lines = buildError?.location.ranges?.map(({ start }) => start.line) ?? []
  const [first] = lines
  const excerpt =
    source && first !== undefined
      ? excerptAt(
          { name: source.filename, text: Buffer.from(source.data, 'base64').toString() },
          { first, last: lines.at(-1) ?? first },
        )
      : undefined
  return `${buildError?.message ?? ''}${excerpt === undefined ? '' : `\n${excerpt}`}`
}
