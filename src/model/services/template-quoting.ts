import { kindOf } from '#base/errors.js'
import { checkTaskTemplate } from './task-template.js'

/** An action that names a value of a task, such as `{{.Task.Slot}}` or `{{index $.Service.Labels "a"}}`. */
const fieldAction = /\{\{(?!\{)(?:(?!\}\}|\{\{).){0,200}?(?<![\w)])\.(?:Service|Node|Task)\b/gs
/** Go's way to write the braces themselves. */
const quotedBraces = /\{\{-?\s*["`][^"`]{0,200}(?:\{\{|\}\})/
/** A program's own variable may have the name of one of Go's functions, as in `{{ title }}`. */
const bareName = /\{\{-?\s*(?!(?:end|else|break|continue)\b)[a-z]\w*\s*(?:\||-?\}\})/

/** The most actions of one block, such as `{{if …}}…{{end}}`, and the most blocks that are tried in one value. */
const blockActionsMax = 20
const blocksMax = 100

export interface QuotedValue {
  /** The template that nodes turn into the value. */
  template: string
  /** Set if a part of its text begins like a field of a task, and may be a slip. */
  hasUnknownField: boolean
}

/**
 * Turns a value of a Compose file into a template, in which only the parts with the fields of a task are filled in.
 * `{{.Task.Slot}}/{{ title }}` becomes `{{.Task.Slot}}/{{"{{"}} title }}`.
 */
export function quoteForeignBraces(value: string): QuotedValue {
  if (!value.includes('{{')) return { template: value, hasUnknownField: false }
  const starts = Array.from(value.matchAll(fieldAction), ({ index }) => index)
  if ((starts.length > 0 || quotedBraces.test(value)) && isTemplate(value))
    return { template: value, hasUnknownField: false }
  let [template, at, hasUnknownField] = ['', 0, starts.length > blocksMax]
  for (const start of starts.slice(0, blocksMax)) {
    if (start < at) continue
    const block = findBlock(value, start)
    hasUnknownField ||= block === undefined
    if (block === undefined) continue
    template += quote(value.slice(at, start)) + block
    at = start + block.length
  }
  return { template: template + quote(value.slice(at)), hasUnknownField }
}

/** The shortest template that begins at `start`. */
function findBlock(value: string, start: number): string | undefined {
  for (let end = start, count = 0; count < blockActionsMax; count++) {
    const close = value.indexOf('}}', end)
    if (close < 0) break
    end = close + 2
    if (isTemplate(value.slice(start, end))) return value.slice(start, end)
  }
  return undefined
}

/** A single brace at the end would join the action that follows. */
const quote = (text: string): string => text.replace(/\{{2,}|\{$/g, (braces) => `{{"${braces}"}}`)

function isTemplate(text: string): boolean {
  if (bareName.test(text)) return false
  try {
    checkTaskTemplate('', text)
    return true
  } catch (thrown) {
    if (kindOf(thrown) !== 'invalid') throw thrown
    return false
  }
}
