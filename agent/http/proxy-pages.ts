import { isUtf8 } from 'node:buffer'
import { challengePath } from '#model/http/http-route.js'
import type { Pool } from './proxy-backends.js'
import { idOf, mapFiles, routeField } from './proxy-maps.js'
import type { ProxyState } from './proxy-state.js'
import { hasFlag, section } from './proxy-syntax.js'

// A user's page is a file that HAProxy sends as it is (configuration.txt, "http-request return"), so none of its bytes is
// ever parsed. HAProxy reads it only when it loads its configuration, and needs one rule for each page.
//
//   txn.page   the ID of the user's page that answers the request
//   txn.retry  the seconds of its `Retry-After`

export const pageDirectory = 'pages'
/** The access log has it in place of the task. */
export const maintenanceMark = '<maintenance>'
const noTaskRetrySeconds = 30

/** The users' pages by their IDs. */
export type PageFiles = ReadonlyMap<string, Uint8Array>

export interface Pages {
  files: PageFiles
  /** The entries of the map `pages`. */
  entries: ReadonlyMap<string, string>
}

export const pageFile = (id: string): string => `${pageDirectory}/${id}.html`

export function planPages({ pages }: ProxyState, pools: ReadonlyMap<string, Pool>): Pages {
  const ids = new Map([...new Set(pages?.values())].map((page) => [page, idOf(page)]))
  const entries = new Map<string, string>()
  for (const { slot, serviceId } of pools.values()) {
    const page = pages?.get(serviceId)
    const id = page && ids.get(page)
    if (id !== undefined) entries.set(String(slot), id)
  }
  // The order of the rules must not change, because that would cause a reload.
  const files = [...ids].map(([page, id]) => [id, page] as const).sort(([a], [b]) => (a < b ? -1 : 1))
  return { files: new Map(files), entries }
}

const builtInPage = [
  '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
  '<title>Down for maintenance</title>',
  '<body style="font:18px system-ui,sans-serif;margin:20vh 1em;text-align:center">',
  '<h1>Down for maintenance</h1><p>Please try again later.</p></body></html>',
].join('')

const answer = (type: string, content: string): string =>
  `return status 503 content-type '${type}' ${content} hdr cache-control no-store hdr retry-after %[var(txn.retry)]`

/** A page in another encoding has to name it by itself. */
const returnRules = (files: PageFiles): string[] =>
  [...files].map(
    ([id, page]) =>
      `${answer(`text/html${isUtf8(page) ? '; charset=utf-8' : ''}`, `file ${pageFile(id)}`)} if { var(txn.page) -m str ${id} }`,
  )

const findPage = `set-var(txn.page) ${routeField('otherBackend')},bytes(1),map_str(${mapFiles.pages})`
const getsPage = '{ var(txn.retry) -m found }'

/** A service may run its own ACME client. A query could lead to any page of an application. */
const isOwnChallenge = `{ method GET HEAD } { pathq -m reg '^${challengePath.replace('.', '[.]')}/[A-Za-z0-9_-]{1,128}$' }`

/** The frontend's rules. They come after those that refuse a visitor, and before a request wakes its service. */
export function maintenanceRules(): string[] {
  const mayPass = `{ ${routeField('passingId')},concat(:,txn.digits),map_beg(${mapFiles.allowed}) -m found }`
  const sleeps = `{ ${routeField('serviceId')},map_str(${mapFiles.sleepers}) -m found }`
  return [
    `set-var(txn.retry) ${routeField('retryAfterSeconds')} if ${hasFlag('maintenance')} !${mayPass}`,
    `unset-var(txn.retry) if ${getsPage} ${isOwnChallenge} !${sleeps}`,
    `set-var(txn.tasks) str(${maintenanceMark}) if ${getsPage}`,
    `${findPage} if ${getsPage}`,
    `allow if ${getsPage}`,
  ]
}

/** The frontend's rules that give the user's page, if there is one, to the requests that meet the condition. */
export const ownPageRules = (condition: string): string[] => [
  `${findPage} if ${condition}`,
  `set-var(txn.retry) int(${noTaskRetrySeconds}) if { var(txn.page) -m found }`,
  `allow if ${getsPage}`,
]

/** The frontend's first choice of a backend. */
export const pageBackendRule = `use_backend pages if ${getsPage}`

export const pageSection = (files: PageFiles): string =>
  section(
    'backend pages from proxy',
    [...returnRules(files), answer('text/html; charset=utf-8', `string '${builtInPage}'`)].map(
      (rule) => `http-request ${rule}`,
    ),
  )

/** As `ownPageRules`, for the backends with tasks. They cannot pass a request on to another backend. */
export const noTaskPageRules = (files: PageFiles, condition: string): string[] =>
  files.size === 0
    ? []
    : [
        `set-var(txn.page) var(txn.slot),map_str(${mapFiles.pages}) if ${condition}`,
        `set-var(txn.retry) int(${noTaskRetrySeconds}) if { var(txn.page) -m found }`,
        ...returnRules(files),
      ].map((rule) => `http-request ${rule}`)
