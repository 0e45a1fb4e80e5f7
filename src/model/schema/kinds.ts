import * as json from './json-check.js'
import type { Check } from './json-check.js'
import type { Fields } from './message.js'

/** A type of values, and how they look in the model, in the API's JSON and in messages. */
export interface Kind<Model, Json = Model> {
  /** The type in `proto/`: `int64`, `repeated string`. */
  readonly proto: string
  /** The declaration of the message that `proto` names. */
  readonly fields?: Fields
  /** The only words that clients may send. */
  readonly words?: readonly string[]
  /**
   * Checks JSON and converts it to the model. Throws `invalid` with the path. For objects, `base` has the values of
   * fields that are not given.
   */
  fromJson(value: unknown, path: string, base?: Model): Model
  toJson(value: Model): Json
  /** The value of a field that is absent. */
  zero(): Model
}

/** The function `toJson` of kinds with the same form in the model and in JSON. */
const same = <T>(value: T): T => value

function scalar<T>(proto: string, fromJson: Check<T>, zero: T): Kind<T> {
  return { proto, fromJson, toJson: same, zero: () => zero }
}

export const text = scalar('string', json.text, '')
export const flag = scalar('bool', json.flag, false)
export const fraction = scalar('double', json.fraction, 0)
export const int64 = scalar('int64', json.whole, 0)
/** The following three are whole numbers from 0. Their messages differ. */
export const count = scalar('uint64', json.count, 0)
export const count32 = scalar('uint32', json.count, 0)
export const size = scalar('int64', json.count, 0)

/** A whole number from 1. Clients may send 0 for "not given". */
export const positive = (proto: 'int64' | 'uint32' | 'uint64'): Kind<number> => scalar(proto, json.positive, 0)

/** Base64 in JSON. */
export const bytes: Kind<Uint8Array, string> = {
  proto: 'bytes',
  fromJson: (value, path) => Buffer.from(json.text(value, path), 'base64'),
  toJson: (value) => Buffer.from(value).toString('base64'),
  zero: () => Buffer.alloc(0),
}

/** Text in a given format. */
export function textOf(check: Check<string>): Kind<string> {
  return scalar('string', check, '')
}

/** One of these words. */
export function oneOf<const T extends string>(...words: readonly T[]): Kind<T> {
  return { ...scalar('string', json.oneOf(...words), '' as T), words }
}

/** One of these words for clients of the API. In the model it is any text, which managers check themselves. */
export function wordOf<const T extends string>(...words: readonly T[]): Kind<string, T> {
  return oneOf(...words) as Kind<string, T>
}

export function listOf<Model, Json>(item: Kind<Model, Json>): Kind<Model[], Json[]> {
  return {
    proto: `repeated ${item.proto}`,
    ...(item.fields && { fields: item.fields }),
    fromJson: json.listOf((value, path) => item.fromJson(value, path)),
    toJson: item.toJson === same ? (same as never) : (values) => values.map((value) => item.toJson(value)),
    zero: () => [],
  }
}

export const texts = listOf(text)

type TextMap = Record<string, string>
const textMap = (value: Check<string>): Kind<TextMap> => ({
  proto: 'map<string, string>',
  fromJson: json.mapOf(value),
  toJson: same,
  zero: () => ({}),
})
export const options = textMap(json.text)
/** Clients may send null for an empty label. */
export const labels = textMap(json.orNull(json.text, ''))
