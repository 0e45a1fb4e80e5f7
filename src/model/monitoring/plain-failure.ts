import { chainOf, failureKinds, type Failure } from './failure.js'
import { withoutQuotedOutput } from './public-text.js'

type PlainKind = 'error' | 'obstacle'

/** The failure of which only the text is known. If that quotes private output, it is an `error`, which can keep that apart. */
export function plainFailure(text: string, kind: PlainKind = 'error'): Failure {
  const detail = withoutQuotedOutput(text)
  return detail === text ? { kind, detail } : { kind: 'error', detail, output: text }
}

/** Whether all its kinds are known. During an upgrade, a node of the next release may report another one. */
const isKnownFailure = (failure: Failure): boolean => chainOf(failure).every(({ kind }) => failureKinds.includes(kind))

/** The failure, or its text in its place if it has an unknown kind. */
export function readFailure(failure: Failure | undefined, text: string, kind?: PlainKind): Failure | undefined {
  return !failure || isKnownFailure(failure) ? failure : plainFailure(text, kind)
}
