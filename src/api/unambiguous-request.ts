import { invalid } from '#base/errors.js'
import { checkUnambiguous, type Check } from '#model/schema/json-check.js'

/**
 * An authorization plugin parses a request by itself, mostly with Go's library or with patterns. While one is active,
 * these checks refuse what it could read differently from the daemon.
 */

/** The end of the message for such a refusal. */
export const notWithPlugins = 'which is not allowed while an authorization plugin is active'

const pathFaults: readonly [RegExp, string][] = [
  [/^(?!\/)/, 'does not start with a slash'],
  // Docker has one such route, the list of networks.
  [/.\/$(?<!^(\/v[\d.]+)?\/networks\/)/s, 'ends with a slash'],
  [/\/\//, 'has two slashes in a row'],
  [/\/\.\.?(\/|$)/, 'has a segment "." or ".."'],
  [/^\/v(0\d|\d+\.0\d)/, 'has a version with a leading zero'],
]

const queryFaults: readonly [RegExp, string][] = [
  // URLSearchParams drops it, and Go takes it for a part of the first name.
  [/^\?/, 'has a second question mark'],
  // Go drops such a parameter, and its earlier versions split it.
  [/;/, 'has a semicolon without percent-encoding'],
  [/%(?![\da-f]{2})/i, 'has a percent sign that encodes nothing'],
]

/** Throws `invalid` unless the path and query of a request are written in the one usual way. */
export function checkUri(uri: string): void {
  const [, path = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(uri) ?? []
  const fault =
    faultOf(pathFaults, path.replace(/%2f/gi, '/')) ??
    faultOf(queryFaults, query) ??
    (uri.includes('#') ? 'has a fragment' : undefined) ??
    (hasNeedlessEscape(uri) ? 'has a percent-encoded letter, digit, dot, dash or underscore' : undefined)
  if (fault !== undefined) throw invalid(`the URI of the request ${fault}, ${notWithPlugins}`)
}

/**
 * The URI for both plugin and daemon. SDKs read `/containers//web/json`, because the API lists names with a slash at the
 * start. Docker redirects them to the path with single slashes, but dockerode cannot follow that on a socket.
 */
export function cleanUri(method: string, uri: string): string {
  return method === 'GET' || method === 'HEAD' ? uri.replace(/^[^?]*/, (path) => path.replace(/\/+/g, '/')) : uri
}

const faultOf = (faults: readonly [RegExp, string][], text: string): string | undefined =>
  faults.find(([pattern]) => pattern.test(text))?.[1]

const hasNeedlessEscape = (uri: string): boolean =>
  [...uri.matchAll(/%([\da-f]{2})/gi)].some(([, hex = '']) =>
    /[\w.-]/.test(String.fromCharCode(Number.parseInt(hex, 16))),
  )

/** Checks `parsed`, which is the value of `json`. Also throws `invalid` for a key that is given twice, in any spelling. */
export function checkReviewedJson<T>(json: string, parsed: unknown, check: Check<T>): T {
  checkUniqueKeys(json)
  return checkUnambiguous(check, parsed, (path) => {
    const key = JSON.stringify(path.slice(0, 200))
    throw invalid(`invalid JSON: the key ${key} is another spelling of a field, ${notWithPlugins}`)
  })
}

/**
 * Throws `invalid` if an object in valid JSON has a key twice. `JSON.parse` takes the last value, while Go merges objects
 * and ignores a later null.
 */
function checkUniqueKeys(json: string): void {
  const open: Set<string>[] = []
  let [start, end] = [0, 0]
  for (let at = 0; at < json.length; at++) {
    const character = json[at]
    if (character === '{') open.push(new Set())
    else if (character === '}') open.pop()
    else if (character === '"') {
      start = at++
      while (at < json.length && json[at] !== '"') at += json[at] === '\\' ? 2 : 1
      end = at + 1
    } else if (character === ':') {
      const key = JSON.parse(json.slice(start, end)) as string
      const keys = open.at(-1)
      if (keys?.has(key))
        throw invalid(`invalid JSON: the key ${JSON.stringify(key.slice(0, 100))} is repeated, ${notWithPlugins}`)
      keys?.add(key)
    }
  }
}
