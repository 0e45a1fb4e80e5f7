import { healthPath } from '#model/http/http-route.js'
import { visitDigits } from '#model/http/visit-token.js'
import { schemeOf } from './proxy-forwarding.js'
import { routeField } from './proxy-maps.js'
import type { ProxySettings } from './proxy-state.js'

const { nonce, proof } = visitDigits
const asksAsVisitor = `{ pathq -m reg '${healthPath.replace('.', '[.]')}[/?][0-9a-f]{${nonce}}-[0-9a-f]{${proof}}$' }`
const isVisit = '{ var(txn.visit) -m found }'
const answer = (fields: string): string =>
  `return status 200 content-type text/plain lf-string "visit=%[var(txn.visit)]&${fields}" hdr cache-control no-store`

/**
 * The frontend's rules that answer `doctor` and `network trace`, in the form of `src/model/http/visit-token.ts`. They need
 * the request's route, and come before all rules that refuse a request or wake a service.
 */
export function visitRules(settings: ProxySettings): string[] {
  const seen = `peer=%[src]&trusted=%[var(sess.trusted)]&scheme=%[${schemeOf(settings)}]&connection=%[var(sess.scheme)]`
  return [
    `set-var(txn.visit) 'pathq,field(-1,"/?")' if ${asksAsVisitor}`,
    `set-log-level silent if ${isVisit}`,
    `set-var(txn.proof) 'var(txn.visit),field(1,-)' if ${isVisit}`,
    `set-var(txn.proof) ${routeField('serviceId')},concat(:,txn.proof),sha2,hex,lower,bytes(0,${proof}) if ${isVisit}`,
    `${answer(seen)} if ${isVisit} routed { var(txn.visit),field(2,-),strcmp(txn.proof) eq 0 }`,
    `${answer('host=%[var(txn.host)]')} if ${isVisit}`,
  ]
}
