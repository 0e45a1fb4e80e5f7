import { invalid } from '#base/errors.js'
import { fieldReader, isAbsent } from './json-check.js'
import type { Kind } from './kinds.js'

/** A field in the model, in the API's JSON and in a message. `field`, `optional`, `part` and `stored` make them. */
export interface Field<Model = unknown, Json = unknown, Name = string, Optional = boolean> {
  /** The number in the message. */
  readonly id: number
  /** The name in JSON. `Skep.PidMode` is `PidMode` in the object `Skep`. */
  readonly name: Name
  readonly kind: Kind<Model, Json>
  /** Whether the model can lack it. */
  readonly optional: Optional
  /** Whether the API shows it even if it is empty. */
  readonly always: boolean
  /** Reads a value that was given. Undefined counts as absent. For `base`, see `Kind`. */
  read(value: unknown, path: string, base?: Model): Model | undefined
  /** The value for JSON without the field. */
  missing(): Model
  /** Says what is wrong with a value. Managers refuse the object with this text. */
  fault?(value: Model): string | undefined
}

interface Settings<Model> {
  /** Show the field even if it is empty. Otherwise it is left out, as in Docker. */
  always?: boolean
  /** The value for JSON without the field, if it is not the empty one. */
  missing?: Model
  fault?(value: Model): string | undefined
}

/** A field that the model always has. */
export function field<Model, Json, const Name extends string>(
  id: number,
  name: Name,
  kind: Kind<Model, Json>,
  { always = false, missing, fault }: Settings<NoInfer<Model>> = {},
): Field<Model, Json, Name, false> {
  return {
    id,
    name,
    kind,
    optional: false,
    always,
    read: kind.fromJson,
    missing: missing === undefined ? kind.zero : () => missing,
    ...(fault && { fault }),
  }
}

/** A field that the model has if a client gave it, even if it is empty. */
export function optional<Model, Json, const Name extends string>(
  id: number,
  name: Name,
  kind: Kind<Model, Json>,
  settings: Pick<Settings<NoInfer<Model>>, 'always' | 'fault'> = {},
): Field<Model, Json, Name, true> {
  return { ...field(id, name, kind, settings), optional: true }
}

/** An object that the model has if something is in it. Some clients send empty objects and others omit them. */
export function part<F extends Fields, const Name extends string>(
  id: number,
  name: Name,
  kind: Message<F>,
  settings: Pick<Settings<ModelOf<F>>, 'always' | 'fault'> = {},
): Field<ModelOf<F>, JsonOf<F>, Name, true> {
  return { ...optional(id, name, kind, settings), read: kind.partFromJson }
}

/** An optional field that is stored and sent to nodes, but is not part of the API. */
export function stored<Model>(id: number, kind: Kind<Model, unknown>): Field<Model, never, '', true> {
  return { ...optional(id, '', kind as Kind<Model, never>) }
}

export type Fields = Readonly<Record<string, Field>>
type ModelOfField<F extends Field> = ReturnType<F['missing']>
type JsonOfField<F extends Field> = ReturnType<F['kind']['toJson']>

/** The type in the model. */
export type ModelOf<F extends Fields> = {
  -readonly [K in keyof F as F[K]['optional'] extends true ? never : K]: ModelOfField<F[K]>
} & {
  -readonly [K in keyof F as F[K]['optional'] extends true ? K : never]?: ModelOfField<F[K]>
}

type OuterName<Name> = Name extends '' | `${string}.${string}` ? never : Name
type InnerName<Name, Section extends string> = Name extends `${Section}.${infer Inner}` ? Inner : never
type SectionOf<F extends Fields> = F[keyof F]['name'] extends infer Name
  ? Name extends `${infer Section}.${string}`
    ? Section
    : never
  : never

/** The type in the Engine API. Every field is optional, because old clients omit fields that they do not know. */
export type JsonOf<F extends Fields> = {
  -readonly [K in keyof F as OuterName<F[K]['name']>]?: JsonOfField<F[K]>
} & {
  [S in SectionOf<F>]?: { -readonly [K in keyof F as InnerName<F[K]['name'], S>]?: JsonOfField<F[K]> }
}

/** An object whose fields are declared. */
export interface Message<F extends Fields> extends Kind<ModelOf<F>, JsonOf<F>> {
  readonly fields: F
  /** Like `fromJson`, but undefined if nothing was given or everything is empty. */
  partFromJson(value: unknown, path: string): ModelOf<F> | undefined
  /** Throws `invalid` for the first field with a fault. */
  validate(value: ModelOf<F>): void
}

/**
 * Declares the fields of an object once for its three forms: the Engine API's JSON, the model, and the message that
 * nodes send and the store writes.
 *     export const containerSpec = message('ContainerSpec', {
 *       oomScoreAdj: field(25, 'OomScoreAdj', int64),
 *     })
 *     export type ContainerSpec = ModelOf<typeof containerSpec.fields>
 * The field is `{ oomScoreAdj: 5 }` in the model, `{ "OomScoreAdj": 5 }` in the API, and `int64 oom_score_adj = 25` in
 * `proto/specs.proto`, which `npm run gen` writes. Stored data depends on the numbers: never change one or use it
 * again.
 */
export function message<F extends Fields>(name: string, fields: F): Message<F> {
  const root = new Section(Object.entries(fields).filter(([, { name: json }]) => json !== ''))
  const fromJson = (value: unknown, path: string, base?: ModelOf<F>): ModelOf<F> => {
    const model = {}
    root.read(value, path, model, base)
    return model as ModelOf<F>
  }
  return {
    proto: name,
    fields,
    fromJson,
    partFromJson(value, path) {
      const model: Record<string, unknown> = {}
      const isGiven = root.read(value, path, model)
      const isBlank = Object.entries(model).every(([key, one]) => !fields[key]?.optional && isEmpty(one))
      return isGiven && !isBlank ? (model as ModelOf<F>) : undefined
    },
    toJson: (model) => root.write(model as Record<string, unknown>) as JsonOf<F>,
    zero: () => fromJson({}, ''),
    validate(model) {
      for (const [key, { fault }] of Object.entries(fields)) {
        const value = (model as Record<string, unknown>)[key]
        const found = value === undefined ? undefined : fault?.(value)
        if (found !== undefined) throw invalid(found)
      }
    },
  }
}

type ModelValues = Record<string, unknown>

/** A JSON object with some fields of a message: the message's own object, or one like `Skep` in it. */
class Section {
  private readonly fields: { key: string; json: string; field: Field }[] = []
  private readonly inner: { json: string; section: Section }[] = []
  private readonly pick: ReturnType<typeof fieldReader>

  constructor(fields: [key: string, field: Field][], depth = 0) {
    const inner = new Map<string, [string, Field][]>()
    for (const [key, field] of fields) {
      const steps = field.name.split('.')
      const json = steps[depth] as string
      if (depth === steps.length - 1) this.fields.push({ key, json, field })
      else inner.set(json, [...(inner.get(json) ?? []), [key, field]])
    }
    this.inner = [...inner].map(([json, own]) => ({ json, section: new Section(own, depth + 1) }))
    this.pick = fieldReader([...this.fields, ...this.inner].map(({ json }) => json))
  }

  /** Adds the fields to a model object. Returns whether any was given. */
  read(value: unknown, path: string, model: ModelValues, base?: ModelValues): boolean {
    const given = this.pick(value, path)
    const prefix = path === '' ? '' : `${path}.`
    let isGiven = false
    for (const { key, json, field } of this.fields) {
      const raw = given[json]
      if (!isAbsent(raw, field.kind.fromJson)) {
        isGiven = true
        const found = field.read(raw, prefix + json, base?.[key])
        if (found !== undefined) model[key] = found
      } else if (base?.[key] !== undefined) model[key] = base[key]
      else if (!field.optional) model[key] = field.missing()
    }
    for (const { json, section } of this.inner)
      isGiven = section.read(given[json] ?? {}, prefix + json, model, base) || isGiven
    return isGiven
  }

  write(model: ModelValues): ModelValues {
    const out: ModelValues = {}
    for (const { key, json, field } of this.fields) {
      const value = model[key]
      if (value === undefined && !field.always) continue
      const shown = field.kind.toJson(value ?? field.kind.zero())
      if (field.always || field.optional || !isEmpty(shown)) out[json] = shown
    }
    for (const { json, section } of this.inner) {
      const shown = section.write(model)
      if (!isEmpty(shown)) out[json] = shown
    }
    return out
  }
}

/** Undefined, empty, zero and false values. Docker leaves them out of its JSON. */
export function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === '' || value === 0 || value === false) return true
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0
  return typeof value === 'object' && Object.keys(value).length === 0
}
