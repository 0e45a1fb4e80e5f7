import { challengePath } from '#model/http/http-route.js'
import { mapFiles } from './proxy-maps.js'
import type { ProxyState } from './proxy-state.js'

const challenge = `${challengePath}/`

export interface ChallengeInput {
  acmeThumbprint: string
}

/** The frontend's rules that answer HTTP-01 challenges (RFC 8555, section 8.3). */
export function challengeRules({ acmeThumbprint }: ChallengeInput): string[] {
  const isOrdered = `{ 'req.fhdr(host),lower,regsub("[.]?(:[0-9]*)?$",""),map_str(${mapFiles.ordered})' -m found }`
  // HAProxy loads only the maps that a rule names, and the runtime API fills this one before there is an account.
  if (!/^[\w-]+$/.test(acmeThumbprint)) return [`deny if FALSE ${isOrdered}`]
  return [
    `return status 200 content-type text/plain lf-string "%[path,field(4,/)].${acmeThumbprint}" if { path_beg ${challenge} } { path_reg '^${challenge}[A-Za-z0-9_-]{1,128}$' } ${isOrdered}`,
  ]
}

/** The entries of the map of ordered names, written as in the header `Host`. */
export function orderedEntries({ orderedNames = [] }: ProxyState): ReadonlyMap<string, string> {
  const safeNames = orderedNames.filter((name) => /^[a-z0-9.:-]+$/.test(name))
  return new Map(safeNames.map((name) => [name.includes(':') ? `[${name}]` : name, '1']))
}
