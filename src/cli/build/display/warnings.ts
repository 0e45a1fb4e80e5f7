import { plainLine } from '#base/plain-line.js'
import { excerptAt } from '#model/builds/dockerfile-error.js'
import type { StepWarning } from './solve-status.js'

/** The warnings about a Dockerfile after its build, as `docker buildx build` lists them. '' without any. */
export function warningsText(warnings: readonly StepWarning[], detailed: boolean): string {
  if (warnings.length === 0) return ''
  const count = warnings.length === 1 ? '1 warning found' : `${warnings.length} warnings found`
  const listed = warnings.map((one) => ` - ${plainLine(one.short)}\n${detailed ? detailsOf(one) : ''}`)
  return `\n ${count}${detailed ? '' : ' (use skep --debug to expand)'}:\n${listed.join('')}`
}

function detailsOf({ detail, url, source, lines }: StepWarning): string {
  const text = detail.map((line) => `${plainLine(line)}\n`)
  const page = url === '' ? '' : `More info: ${plainLine(url)}\n`
  return `${text.join('')}${page}${(source && lines && excerptAt(source, lines)) ?? ''}\n`
}
