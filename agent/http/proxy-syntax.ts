import { routeFlags } from './proxy-maps.js'

export const section = (heading: string, lines: readonly string[]): string =>
  `${[heading, ...lines.map((line) => `  ${line}`)].join('\n')}\n`

export const hasFlag = (...names: (keyof typeof routeFlags)[]): string =>
  `{ var(txn.flags) -m sub ${names.map((name) => routeFlags[name]).join(' ')} }`

export const pages = {
  400: 'The request is malformed, or its path is ambiguous.',
  401: 'This page needs a user name and a password.',
  403: 'This page is not open to your address.',
  404: 'No service has a route for this name and path.',
  429: 'Too many passwords were tried. Try again in a minute.',
  502: 'The service ended the connection without a valid answer, or its headers are too large.',
  503: 'The service has no task that can answer. Try again in a moment.',
  504: 'The service did not answer in time.',
}

export const page = (status: keyof typeof pages): string =>
  `status ${status} content-type text/plain string "${status}: ${pages[status]}\\n" hdr cache-control no-store`
