import { attemptIdLine } from './proxy-attempts.js'
import { lateLookUpRules, lookUpRules, optionRules } from './proxy-frontend.js'
import { routeField } from './proxy-maps.js'
import { page, section } from './proxy-syntax.js'

export const checkSocket = 'run/check.sock'
/** A connection begins with this. The relay learns of a first attempt only if the client has an IP address. */
export const checkGreeting = 'PROXY TCP4 127.0.0.1 127.0.0.1 1 1\r\n'

/**
 * The frontend through which the daemon asks a route's tasks whether they answer. Its requests take the visitors' backends, but
 * need no password or allowed address, and wake nothing. It has no log, so they count for no figure, canary or autoscaler.
 */
export const checkFrontend = (): string =>
  section('frontend check from proxy', [
    `bind unix@${checkSocket} mode 600 accept-proxy`,
    attemptIdLine,
    'max-session-srv-conns 0',
    'acl routed var(txn.route) -m found',
    ...[
      ...lookUpRules,
      ...lateLookUpRules,
      `return ${page(503)} unless routed`,
      `set-var(txn.flags) ${routeField('flags')}`,
      ...optionRules(),
    ].map((rule) => `http-request ${rule}`),
    `use_backend %[${routeField('readingBackend')}]`,
  ])
