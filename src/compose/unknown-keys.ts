/* Finds what a key that does not belong where it stands was meant to be. Most are misspelt, or not indented enough. */
import { closest } from '#base/suggest.js'
import type { YamlNode } from './yaml-nodes.js'

/** The part of a `Shape` that tells its keys. */
interface Keyed {
  readonly fields?: Readonly<Record<string, Keyed>> | undefined
  readonly item?: Keyed | undefined
}
type Fields = NonNullable<Keyed['fields']>

/** A sentence after a full stop, or nothing. */
export function adviseOnKey(key: string, { value }: YamlNode, fields: Fields): string {
  const owners = Object.keys(fields).filter((name) => {
    const shape = fields[name]
    return Object.hasOwn(shape?.fields ?? shape?.item?.fields ?? {}, key)
  })
  const meant = closest(key, Object.keys(fields))
  if (meant !== undefined && owners.length === 0) return `. Did you mean ${meant}?`
  const isService = 'services' in fields && value instanceof Map && (value.has('image') || value.has('build'))
  const [owner] = isService ? ['services'] : owners
  return owner === undefined ? '' : `. It may belong under ${owner}: check its indentation`
}

/** For an entry with mistakes, such as a service `ports`, that is named like a key of its neighbours. */
export const adviseOnStrayEntry = (name: string, fields: Fields | undefined): string | undefined =>
  fields && Object.hasOwn(fields, name)
    ? `has an entry named ${name}. If that is a key of the entry above it, indent it further`
    : undefined
