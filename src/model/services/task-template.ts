import { invalid } from '#base/errors.js'
import { checkTemplate, type TemplateFields } from '#base/template/check.js'
import { standardFunctions } from '#base/template/functions.js'
import { TemplateError } from '#base/template/parse.js'

/**
 * The names that `{{ }}` may use in a service's spec, a config and a secret: the values that Swarm mode documents.
 * Managers check templates by it, and nodes fill them in.
 */
const taskTemplateFields = {
  Service: { ID: 'text', Name: 'text', Labels: 'map' },
  Node: { ID: 'text', Hostname: 'text', Platform: { OS: 'text', Architecture: 'text' } },
  Task: { ID: 'text', Name: 'text', Slot: 'text' },
} as const satisfies TemplateFields

type ValuesOf<Fields> = {
  [Name in keyof Fields]: Fields[Name] extends 'text'
    ? string
    : Fields[Name] extends 'map'
      ? ReadonlyMap<string, string>
      : ValuesOf<Fields[Name]>
}

/** The values of one task. */
export type TaskTemplateValues = ValuesOf<typeof taskTemplateFields>

/** Further functions for the data of configs and secrets: `{{env "MODE"}}`, `{{secret "key"}}`. */
export const fileTemplateFunctions = ['env', 'secret', 'config'] as const

/** Checks a template of a service's spec. Throws `invalid` for one that no node could fill in. */
export function checkTaskTemplate(where: string, text: string): void {
  check(where, text, [])
}

/** Checks the data of a config or a secret that is a template. */
export function checkFileTemplate(where: string, text: string): void {
  check(where, text, fileTemplateFunctions)
}

function check(where: string, text: string, functions: readonly string[]): void {
  if (!text.includes('{{')) return
  try {
    checkTemplate(text, { functions: [...Object.keys(standardFunctions), ...functions], fields: taskTemplateFields })
  } catch (thrown) {
    if (!(thrown instanceof TemplateError)) throw thrown
    throw invalid(`invalid template in ${where}: ${thrown.message}`)
  }
}
