import { variablesOf, type Variable } from '#compose/interpolate.js'
import { projectText } from '#compose/write.js'
import type { Context } from '../context.js'
import { projectOf } from './target.js'

/** The variables of a project's files by name, as they stand there. */
export async function modelVariables(context: Context): Promise<Variable[]> {
  const project = await projectOf(context, { interpolate: false, resolveFiles: false, check: false })
  const found = new Map<string, Variable>()
  JSON.parse(await projectText(project, { format: 'json', interpolated: false }), (_, value: unknown) => {
    if (typeof value === 'string') for (const one of variablesOf(value)) found.set(one.name, mergeVariable(found, one))
    return value
  })
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** A variable may be used in several places: what each of them says of it counts. */
function mergeVariable(found: ReadonlyMap<string, Variable>, one: Variable): Variable {
  const known = found.get(one.name)
  return {
    name: one.name,
    required: one.required || known?.required === true,
    defaultValue: known?.defaultValue || one.defaultValue,
    presenceValue: known?.presenceValue || one.presenceValue,
  }
}
