import { invalid } from '#base/errors.js'
import type { Context } from '../../context.js'
import { BuildSteps } from './build-steps.js'
import { failureText, type BuildDisplay } from './display.js'
import { PlainDisplay } from './plain-display.js'
import { statusJson } from './solve-status.js'
import { TerminalDisplay } from './terminal-display.js'

const progressKinds = ['auto', 'plain', 'tty', 'quiet', 'rawjson'] as const
export type ProgressKind = (typeof progressKinds)[number]

/** The values of `--progress` and `BUILDKIT_PROGRESS`, which replaces `auto`. Throws `invalid` for unknown ones. */
export function progressKind(flag: string, quiet: boolean, environment: NodeJS.ProcessEnv): ProgressKind {
  if (quiet && flag !== 'auto' && flag !== 'quiet') throw invalid(`progress=${flag} and quiet cannot be used together`)
  if (quiet) return 'quiet'
  const value = flag === 'auto' ? environment['BUILDKIT_PROGRESS'] || flag : flag
  const kind = progressKinds.find((one) => one === value)
  if (!kind) throw invalid(`invalid progress type ${JSON.stringify(value)}: ${progressKinds.join(', ')} expected`)
  return kind
}

/** Shows the progress on standard error, so that standard output has only results. */
export function createDisplay(
  kind: ProgressKind,
  { stderr, clock, environment }: Context,
  isBrief = false,
): BuildDisplay {
  if (kind === 'tty' && !stderr.isTTY)
    throw invalid('--progress tty needs a terminal as standard error: use plain or auto')
  if (kind === 'quiet') {
    const steps = new BuildSteps()
    return {
      update: (status) => void steps.update(status),
      refresh: () => undefined,
      end: () => void stderr.write(failureText(steps.started, Infinity)),
    }
  }
  if (kind === 'rawjson')
    return {
      update: (status) => void stderr.write(`${statusJson(status)}\n`),
      refresh: () => undefined,
      end: () => undefined,
    }
  return kind === 'plain' || !stderr.isTTY
    ? new PlainDisplay(stderr, clock, isBrief && kind === 'auto')
    : new TerminalDisplay(stderr, clock, environment, isBrief && kind === 'auto')
}
