import { checkNodes } from './check.js'
import { standardFunctions, type TemplateFunction } from './functions.js'
import { parseTemplate, TemplateError, type Operand, type Pipeline, type TemplateNode } from './parse.js'
import { entriesOf, isTrue, formatValue } from './values.js'

/** A compiled template: a value in, its text out. Throws `TemplateError` when the template does not fit the value. */
export type Template = (value: unknown) => string

export interface TemplateOptions {
  /**
   * A field that an object does not have is an error. Without, it prints `<no value>`: for JSON, whose empty fields are
   * left out.
   */
  strictFields: boolean
  /** Functions in addition to Go's and Docker's. */
  functions?: Readonly<Record<string, TemplateFunction>>
  /** For a field that an object does not have, the name of another field to take. */
  fieldAliases?: ReadonlyMap<string, string>
}

/** The most steps of one evaluation. A template is short work, even one from a stranger. */
const stepsMax = 200_000
const textLengthMax = 8 * 1024 * 1024

/** Compiles a template of Go's language. Throws `TemplateError` for one that could never be evaluated. */
export function compileTemplate(source: string, { strictFields, functions, fieldAliases }: TemplateOptions): Template {
  const nodes = parseTemplate(source)
  const known = { ...standardFunctions, ...functions }
  checkNodes(nodes, { functions: Object.keys(known) })
  return (value) => new Evaluation(known, strictFields, fieldAliases).text(nodes, value)
}

/** Variables of a block. An inner block sees the outer ones, and can assign to them. */
class Variables {
  private readonly own = new Map<string, unknown>()
  constructor(private readonly outer?: Variables) {}

  declare(name: string, value: unknown): void {
    this.own.set(name, value)
  }

  assign(name: string, value: unknown): void {
    if (this.own.has(name) || !this.outer) this.own.set(name, value)
    else this.outer.assign(name, value)
  }

  get(name: string): unknown {
    return this.own.has(name) || !this.outer ? this.own.get(name) : this.outer.get(name)
  }
}

/** Why the rest of a block is passed over. */
type Jump = 'break' | 'continue' | undefined

class Evaluation {
  private out = ''
  private steps = 0

  constructor(
    private readonly functions: Readonly<Record<string, TemplateFunction>>,
    private readonly strictFields: boolean,
    private readonly fieldAliases: ReadonlyMap<string, string> | undefined,
  ) {}

  text(nodes: readonly TemplateNode[], top: unknown): string {
    const variables = new Variables()
    variables.declare('$', top)
    this.block(nodes, top, variables)
    return this.out
  }

  private block(nodes: readonly TemplateNode[], dot: unknown, variables: Variables): Jump {
    for (const node of nodes) {
      const jump = this.node(node, dot, variables)
      if (jump !== undefined) return jump
    }
    return undefined
  }

  private node(node: TemplateNode, dot: unknown, variables: Variables): Jump {
    this.step()
    switch (node.kind) {
      case 'text':
        this.write(node.text)
        return undefined
      case 'output': {
        const value = this.pipeline(node.pipeline, dot, variables)
        if (node.pipeline.names.length === 0) this.write(formatValue(value))
        return undefined
      }
      case 'if':
      case 'with': {
        const inner = new Variables(variables)
        for (const { condition, body } of node.branches) {
          const value = this.pipeline(condition, dot, inner)
          if (isTrue(value)) return this.block(body, node.kind === 'with' ? value : dot, inner)
        }
        return this.block(node.otherwise, dot, inner)
      }
      case 'range':
        return this.range(node, dot, variables)
      case 'break':
      case 'continue':
        return node.kind
    }
  }

  private range(node: TemplateNode & { kind: 'range' }, dot: unknown, variables: Variables): Jump {
    const { names, commands } = node.pipeline
    let empty = true
    for (const [key, value] of entriesOf(this.pipeline({ names: [], assigns: false, commands }, dot, variables))) {
      empty = false
      this.step()
      const inner = new Variables(variables)
      // With one name it is the item's, with two the first is the key's.
      names.forEach((name, i) => inner.declare(name, names.length === 2 && i === 0 ? key : value))
      if (this.block(node.body, value, inner) === 'break') break
    }
    return empty ? this.block(node.otherwise, dot, new Variables(variables)) : undefined
  }

  private pipeline(pipeline: Pipeline, dot: unknown, variables: Variables): unknown {
    let value: unknown
    pipeline.commands.forEach((command, index) => {
      value = this.command(command, index > 0 ? [value] : [], dot, variables)
    })
    const [name] = pipeline.names
    if (name !== undefined) variables[pipeline.assigns ? 'assign' : 'declare'](name, value)
    return value
  }

  private command(operands: readonly Operand[], piped: unknown[], dot: unknown, variables: Variables): unknown {
    const [first, ...rest] = operands as [Operand, ...Operand[]]
    if (first.kind === 'function' && (first.name === 'and' || first.name === 'or'))
      return this.firstThat(first.name === 'or', rest, piped, dot, variables)
    const args = (): unknown[] => [...rest.map((operand) => this.operand(operand, dot, variables)), ...piped]
    if (first.kind === 'function') return this.call(first.name, args())
    const value = this.operand(first, dot, variables)
    // A field that holds a function is a method with arguments: `{{.Label "a"}}`.
    if (typeof value === 'function') return (value as TemplateFunction)(...args())
    if (rest.length + piped.length > 0) throw new TemplateError("template: can't give argument to non-function")
    return value
  }

  /** `and` and `or` stop at the first value that decides: `{{if and .State .State.Health}}`. */
  private firstThat(
    wanted: boolean,
    operands: readonly Operand[],
    piped: readonly unknown[],
    dot: unknown,
    variables: Variables,
  ): unknown {
    let value: unknown
    for (const operand of operands) {
      value = this.operand(operand, dot, variables)
      if (isTrue(value) === wanted) return value
    }
    return piped.length > 0 ? piped[0] : value
  }

  private call(name: string, args: unknown[]): unknown {
    this.step()
    return this.functions[name]?.(...args)
  }

  private operand(operand: Operand, dot: unknown, variables: Variables): unknown {
    switch (operand.kind) {
      case 'literal':
        return operand.value
      case 'function':
        return this.command([operand], [], dot, variables)
      case 'path': {
        const { root, fields } = operand
        let value = dot
        if (root.kind === 'group') value = this.pipeline(root.pipeline, dot, variables)
        else if (root.kind === 'variable') value = variables.get(root.name)
        for (const field of fields) value = this.field(value, field)
        return value
      }
    }
  }

  private field(value: unknown, field: string): unknown {
    if (value === null || value === undefined) return undefined
    if (value instanceof Map) return value.get(field) ?? ''
    if (typeof value !== 'object')
      throw new TemplateError(`template: can't evaluate field ${field} in type ${typeof value}`)
    const name = Object.hasOwn(value, field) ? field : this.fieldAliases?.get(field)
    if (name !== undefined && Object.hasOwn(value, name)) return (value as Record<string, unknown>)[name]
    if (this.strictFields) throw new TemplateError(`template: can't evaluate field ${field}`)
    return undefined
  }

  private write(text: string): void {
    if (this.out.length + text.length > textLengthMax)
      throw new TemplateError(`template: its text is longer than ${textLengthMax} characters`)
    this.out += text
  }

  private step(): void {
    if (++this.steps > stepsMax) throw new TemplateError(`template: more than ${stepsMax} steps`)
  }
}
