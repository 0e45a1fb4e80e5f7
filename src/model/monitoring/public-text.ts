import { boundText } from '#base/bounded-text.js'
import { withoutSecrets } from './problem-text.js'

const textLengthMax = 1_000

/** The words after which an error quotes a health check, a template or a hook. All that follows counts as private. */
const privateStart = /(unhealthy container):|(invalid template) (?:"|in )|((?:post_start|pre_stop) hook) "/i

/** Removes private output from a text that has no failure beside it. A text made `withoutOutput` stays as it is. */
export function withoutQuotedOutput(text: string): string {
  const found = privateStart.exec(text)
  if (!found) return text
  const [, unhealthy, template, hook] = found
  return text.slice(0, found.index) + (unhealthy ?? template ?? `${hook} failed`)
}

/**
 * A text as it may be stored, sent in an alert and shown to a viewer. Make the text about a failure `withoutOutput` first,
 * because this also removes all that follows the output.
 */
export function publicText(text: string): string {
  return boundText(withoutSecrets(withoutQuotedOutput(text)), textLengthMax)
}
