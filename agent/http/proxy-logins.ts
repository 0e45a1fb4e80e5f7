import { availableParallelism } from 'node:os'
import { mapFiles, routeField } from './proxy-maps.js'
import { hasFlag, page, section } from './proxy-syntax.js'
import type { UserLists } from './proxy-users.js'

/*
 * Hashing a password blocks a thread of HAProxy for up to a quarter of a second (configuration.txt, "user"). So a request with
 * an unknown login waits while a frontend on an extra thread checks it. Right and wrong logins are remembered.
 */

export const loginScriptFile = 'login.lua'
const loginSocket = 'run/login.sock'
/** How many different wrong logins a client may try for one secret in a minute. Other clients' logins wait behind them. */
const wrongLoginsMax = 10
/** A thread group of HAProxy has at most 64 threads. */
const servingThreads = Math.min(availableParallelism(), 63)

export const loginScript = `core.register_action("login", { "http-req" }, function(txn)
  local request = "GET /" .. txn:get_var("txn.users") .. " HTTP/1.0\\r\\nclient: " .. (txn:get_var("txn.network") or "-")
    .. "\\r\\nauthorization: " .. txn:get_var("txn.credentials") .. "\\r\\n\\r\\n"
  local socket, line = core.tcp(), nil
  socket:settimeout(30)
  if socket:connect("unix@${loginSocket}") and socket:send(request) then line = socket:receive("*l") end
  socket:close()
  txn:set_var("txn.verdict", (line or ""):sub(10, 12))
end)
`

/** Adds the sections for logins to the other sections of the main file, and keeps their listeners off the extra thread. */
export function withLoginSections(sections: readonly string[], users: UserLists): string[] {
  if (users.size === 0) return [...sections]
  const table = (name: string, options: string): string =>
    section(`backend ${name} from proxy`, [`stick-table type binary len 32 size 10k ${options}`])
  return [
    section('global', [`nbthread ${servingThreads + 1}`]),
    ...sections.map((text) => text.replaceAll(/^ {2}bind .*/gm, `$& thread 1-${servingThreads}`)),
    ...[...users].map(([id, lines]) => section(`userlist ${id}`, lines)),
    table('logins', 'expire 10m'),
    table('wrong-logins', 'expire 10m'),
    table('guessers', 'expire 2m store http_req_rate(1m)'),
    section('frontend check-login from proxy', [
      `bind unix@${loginSocket} mode 600 thread ${servingThreads + 1}`,
      ...checkingRules(users).map((rule) => `http-request ${rule}`),
    ]),
  ]
}

const isIn = (table: string): string => `{ var(txn.login),in_table(${table}) -m bool }`
const hasVerdict = (status: number): string => `{ var(txn.verdict) -m str ${status} }`
const loginDigest = 'req.fhdr(authorization,1),concat(:,txn.users),sha2'

/** One thread runs these rules, so of many equal logins that arrive together only the first is hashed. */
function checkingRules(users: UserLists): string[] {
  const guesser = 'req.fhdr(client),concat(:,txn.users),sha2'
  return [
    'set-var(txn.users) path,field(2,/)',
    `set-var(txn.login) ${loginDigest}`,
    `return status 200 if ${isIn('logins')}`,
    `return status 401 if ${isIn('wrong-logins')}`,
    `return status 429 if { ${guesser},table_http_req_rate(guessers) ge ${wrongLoginsMax} }`,
    ...[...users.keys()].map(
      (id) => `set-var(txn.verdict) str(200) if { var(txn.users) -m str ${id} } { http_auth(${id}) }`,
    ),
    `track-sc0 var(txn.login) table logins if ${hasVerdict(200)}`,
    `return status 200 if ${hasVerdict(200)}`,
    'track-sc0 var(txn.login) table wrong-logins',
    `track-sc1 ${guesser} table guessers`,
    'return status 401',
  ]
}

/** The frontend's rules for allowed addresses, then for basic authentication. An unknown address is in no list. */
export function accessRules(users: UserLists, client: string): string[] {
  const allows = hasFlag('allows')
  return [
    `set-var(txn.digits) '${client},hex,regsub("^(?:0{20}FFFF)?(.{8})$","v4-\\1"),regsub("^(.{32})$","v6-\\1")' if ${hasFlag('allows', 'authenticates', 'maintenance')}`,
    `return ${page(403)} if ${allows} !{ ${routeField('allowedId')},concat(:,txn.digits),map_beg(${mapFiles.allowed}) -m found }`,
    `set-var(txn.users) ${routeField('usersId')} if ${hasFlag('authenticates')}`,
    // Browsers send no password with a preflight. The task must not take an unchecked one for a login.
    `unset-var(txn.users) if ${isOpenPreflight}`,
    `del-header authorization if ${isOpenPreflight}`,
    ...(users.size > 0 ? loginRules : []),
    `return ${page(401)} hdr www-authenticate 'Basic realm="restricted", charset="UTF-8"' if ${needsLogin} !${hasVerdict(200)}`,
  ]
}

/** The frontend's rules for `strip-auth`. They come after the wait for a wake, which may end with a second check. */
export const stripAuthRules = [
  `del-header x-forwarded-user if ${hasFlag('stripsAuth')}`,
  `add-header x-forwarded-user %[http_auth_user] if ${hasFlag('stripsAuth')} ${hasVerdict(200)}`,
  `del-header authorization if ${hasFlag('stripsAuth')}`,
]

/** See "CORS-preflight request" in the Fetch standard. */
const isOpenPreflight = `${hasFlag('passesPreflights')} { method OPTIONS } { req.fhdr(origin) -m found } { req.fhdr(access-control-request-method) -m found }`
const needsLogin = '{ var(txn.users) -m found }'
const isUnknownLogin = '{ var(txn.credentials) -m found }'

const loginRules = [
  `set-var(txn.login) ${loginDigest} if ${needsLogin} { req.fhdr(authorization,1) -i -m beg basic }`,
  `set-var(txn.verdict) str(200) if ${isIn('logins')}`,
  `track-sc0 var(txn.login) table logins if ${hasVerdict(200)}`,
  `set-var(txn.credentials) req.fhdr(authorization,1) if { var(txn.login) -m found } !${hasVerdict(200)} !${isIn('wrong-logins')}`,
  // One client of IPv6 has a whole /64, which is `v6-` and 16 digits.
  `set-var(txn.network) 'var(txn.digits),regsub("^(.{19}).*$","\\1")' if ${isUnknownLogin}`,
  `lua.login if ${isUnknownLogin}`,
  `return ${page(429)} hdr retry-after 60 if ${isUnknownLogin} !${hasVerdict(200)} !${hasVerdict(401)}`,
]
