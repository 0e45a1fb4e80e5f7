import { mapFiles, routeField } from './proxy-maps.js'
import { hasFlag, page, section } from './proxy-syntax.js'
import type { UserLists } from './proxy-users.js'

export function loginSections(users: UserLists): string[] {
  return [
    ...[...users].map(([id, lines]) => section(`userlist ${id}`, lines)),
    section('backend logins from proxy', ['stick-table type binary len 32 size 10k expire 10m']),
  ]
}

/** Allowed addresses, then basic authentication. A password is hashed once in ten minutes, not for each request. */
export function accessRules(users: UserLists, client: string): string[] {
  const [allows, authenticates] = [hasFlag('allows'), hasFlag('authenticates')]
  const admitted = '{ var(txn.admitted) -m found }'
  return [
    `set-var(txn.digits) '${client},hex,regsub("^(?:0{20}FFFF)?(.{8})$","v4-\\1"),regsub("^(.{32})$","v6-\\1")' if ${allows}`,
    `return ${page(403)} if ${allows} !{ ${routeField('allowedId')},concat(:,txn.digits),map_beg(${mapFiles.allowed}) -m found }`,
    `set-var(txn.users) ${routeField('usersId')} if ${authenticates}`,
    `set-var(txn.login) req.fhdr(authorization,1),concat(:,txn.users),sha2 if ${authenticates}`,
    'set-var(txn.admitted) bool(1) if { var(txn.login),in_table(logins) -m bool }',
    ...[...users.keys()].map(
      (id) => `set-var(txn.admitted) bool(1) if { var(txn.users) -m str ${id} } !${admitted} { http_auth(${id}) }`,
    ),
    `return ${page(401)} hdr www-authenticate 'Basic realm="restricted", charset="UTF-8"' if ${authenticates} !${admitted}`,
    `track-sc0 var(txn.login) table logins if ${admitted}`,
  ]
}
