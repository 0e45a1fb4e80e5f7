import { parseTemplate, parsingError, type Operand, type Pipeline, type TemplateNode } from './parse.js'

/** The fields that a value has: by name the fields of an object, `text`, or `map` for a map with any keys. */
export type TemplateFields = { readonly [name: string]: TemplateFields | 'text' | 'map' }

export interface TemplateRules {
  functions: readonly string[]
  /** The fields of the value that the template will be given, when they are known. */
  fields?: TemplateFields
}

/** Finds what would fail whatever the value is: unknown functions, variables and fields. Throws `TemplateError`. */
export function checkTemplate(source: string, rules: TemplateRules): void {
  checkNodes(parseTemplate(source), rules)
}

export function checkNodes(nodes: readonly TemplateNode[], rules: TemplateRules): void {
  new Check(rules).block(nodes, true, new Set(['$']))
}

/** Walks over a template. `atTop`: `.` is the value that the whole template was given, whose fields are known. */
class Check {
  private readonly functions: ReadonlySet<string>
  constructor(private readonly rules: TemplateRules) {
    this.functions = new Set(['and', 'or', ...rules.functions])
  }

  block(nodes: readonly TemplateNode[], atTop: boolean, outer: ReadonlySet<string>): void {
    const variables = new Set(outer)
    for (const node of nodes) {
      if (node.kind === 'output') this.pipeline(node.pipeline, atTop, variables)
      else if (node.kind === 'if' || node.kind === 'with') {
        const inner = new Set(variables)
        for (const { condition, body } of node.branches) {
          this.pipeline(condition, atTop, inner)
          this.block(body, atTop && node.kind === 'if', inner)
        }
        this.block(node.otherwise, atTop, inner)
      } else if (node.kind === 'range') {
        const inner = new Set(variables)
        this.pipeline(node.pipeline, atTop, inner)
        this.block(node.body, false, inner)
        this.block(node.otherwise, atTop, variables)
      }
    }
  }

  private pipeline({ names, assigns, commands }: Pipeline, atTop: boolean, variables: Set<string>): void {
    for (const operand of commands.flat()) this.operand(operand, atTop, variables)
    for (const name of names) {
      if (assigns && !variables.has(name)) throw parsingError(`undefined variable "${name}"`)
      variables.add(name)
    }
  }

  private operand(operand: Operand, atTop: boolean, variables: Set<string>): void {
    if (operand.kind === 'function' && !this.functions.has(operand.name))
      throw parsingError(`function "${operand.name}" not defined`)
    if (operand.kind !== 'path') return
    const { root, fields } = operand
    if (root.kind === 'group') this.pipeline(root.pipeline, atTop, variables)
    if (root.kind === 'variable' && !variables.has(root.name)) throw parsingError(`undefined variable "${root.name}"`)
    if ((root.kind === 'dot' && atTop) || (root.kind === 'variable' && root.name === '$')) this.fields(fields)
  }

  private fields(path: readonly string[]): void {
    let at: TemplateFields | 'text' | 'map' | undefined = this.rules.fields
    for (const [i, name] of path.entries()) {
      // The values of a map are texts.
      if (at === undefined || (at === 'map' && i === path.length - 1)) return
      const next: TemplateFields | 'text' | 'map' | undefined =
        typeof at === 'object' && Object.hasOwn(at, name) ? at[name] : undefined
      if (next === undefined)
        throw parsingError(`there is no field .${path.join('.')}; ${listKnownFields(at, path.slice(0, i))}`)
      at = next
    }
  }
}

function listKnownFields(at: TemplateFields | 'text' | 'map', before: readonly string[]): string {
  const prefix = before.map((name) => `.${name}`).join('')
  if (typeof at !== 'object') return `${prefix} has none`
  return `use ${Object.keys(at)
    .map((name) => `${prefix}.${name}`)
    .join(', ')}`
}
