import { invalid } from '#base/errors.js'
import { quote } from './http-route-text.js'

/** A header that the proxy sets in all responses of a route. */
export interface ResponseHeader {
  /** In lower case. */
  name: string
  /** Any printable ASCII. An empty value removes the header. */
  value: string
}

/** Each name is a rule of HAProxy. */
export const headerNamesMax = 32
/** The headers of a route must fit into the room that the proxy keeps free in a buffer. */
export const headersLengthMax = 4096

/** One value for all responses would break their framing or the task's cookies, or make a loop of redirects. */
const reservedName =
  /^(content-(length|encoding|range)|transfer-encoding|(proxy-)?connection|keep-alive|upgrade|te|trailer|set-cookie|location)$/

export const isHeaderName = (name: string): boolean => /^[a-z][a-z0-9_-]{0,63}$/.test(name)

/** Adds `NAME:VALUE` or `"NAME: VALUE"`. Inside quotes, a backslash escapes a quote or itself. Throws `invalid`. */
export function withHeader(headers: readonly ResponseHeader[], written: string): ResponseHeader[] {
  const inQuotes = /^"((?:\\.|[^"\\])*)"$/s.exec(written)?.[1]
  const text = inQuotes?.replaceAll(/\\(["\\])/g, '$1') ?? written
  const colon = text.indexOf(':')
  if (colon < 0 || (inQuotes === undefined && written.includes('"')))
    throw invalid('write header="NAME: VALUE" on one line, with \\" for a quote in the value')
  if (/[^ -~]/.test(text)) throw invalid('a header can have only printable ASCII characters')
  const [name, value] = [text.slice(0, colon).toLowerCase(), text.slice(colon + 1).trim()]
  if (!isHeaderName(name))
    throw invalid(`${quote(name)} is not the name of a header: use up to 64 letters, digits and hyphens`)
  if (reservedName.test(name)) throw invalid(`the header ${name} depends on each response: leave it to the task`)
  if (headers.some((other) => other.name === name))
    throw invalid(`the header ${name} is given twice: join the values with a comma`)
  const all = [...headers, { name, value }]
  if (all.reduce((length, one) => length + one.name.length + one.value.length, 0) > headersLengthMax)
    throw invalid(`the headers of a route can have at most ${headersLengthMax} characters`)
  return all
}
