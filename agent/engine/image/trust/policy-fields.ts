import { readFileSync, statSync } from 'node:fs'
import { decodeTextLossily } from '#base/text-file.js'

const fileBytesMax = 1024 * 1024

export type Fields = Record<string, unknown>

/** Throws for anything but an object, and with `known` for other fields than these. `at` is its location in errors. */
export function fieldsOf(value: unknown, at: string, known?: readonly string[]): Fields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new Error(`${at} must be an object`)
  const fields = value as Fields
  const stranger = known && Object.keys(fields).find((name) => !known.includes(name))
  if (stranger !== undefined) throw new Error(`${at} has the unknown field ${JSON.stringify(stranger)}`)
  return fields
}

/** Reads a text, or a list of them. Throws for anything else, and for empty ones. */
export function textsOf(value: unknown, at: string): string[] {
  const list: unknown[] = Array.isArray(value) ? value : [value]
  if (list.length === 0 || !list.every((one): one is string => typeof one === 'string' && one !== ''))
    throw new Error(`${at} must be a text`)
  return list
}

/** Reads the text in a field. Throws if it is missing. */
export function textOf(fields: Fields, name: string, at: string): string {
  const [text = '', ...more] = textsOf(fields[name], `${at}.${name}`)
  if (more.length > 0) throw new Error(`${at}.${name} must be a text`)
  return text
}

/** A file's text. Throws for a large one, so that a wrong path does not fill the memory. */
export function readSmallFile(path: string): string {
  if (statSync(path).size > fileBytesMax) throw new Error(`${path} is over ${fileBytesMax} bytes`)
  return decodeTextLossily(readFileSync(path))
}

/** A file that a policy names by its path, or contains in base64. `origin` names it in errors. */
export interface Source {
  text: string
  origin: string
}

/**
 * The sources in the fields that start with a name: `keyPath`, `keyPaths`, `keyData` and `keyDatas` for `key`. At most
 * one of them may be given. Undefined if there is none.
 */
export function sourcesOf(fields: Fields, name: string, at: string): Source[] | undefined {
  const given = sourceFields(name).filter((field) => field in fields)
  const [field] = given
  if (field === undefined) return undefined
  if (given.length > 1) throw new Error(`${at} may have only one of ${given.join(' and ')}`)
  return textsOf(fields[field], `${at}.${field}`).map((source) =>
    field.startsWith(`${name}Path`)
      ? { text: readSmallFile(source), origin: source }
      : { text: Buffer.from(source, 'base64').toString('utf8'), origin: `${at}.${field}` },
  )
}

export const sourceFields = (name: string): string[] => ['Path', 'Paths', 'Data', 'Datas'].map((end) => `${name}${end}`)
