import { invalid } from '#base/errors.js'
import type { Cluster, ClusterSpec } from '#model/cluster.js'
import { isRedeemable } from '#model/access/user.js'
import { createApiCa } from '#pki/user-certificate.js'
import { publisherOf } from '../specs/route-conflicts.js'
import type { ReadTx } from '../store/store.js'

/** Opening the port makes a new CA, unless a key, an invitation or the address for an issuer's tokens depends on the present one. */
export async function nextApiCa(
  tx: ReadTx,
  before: Cluster,
  spec: ClusterSpec,
  nowMs: number,
): Promise<Cluster['apiCa']> {
  if (!spec.api?.port || before.spec.api?.port) return before.apiCa
  const isNeeded = tx
    .list('user')
    .some(({ keys, invitations }) => keys.length > 0 || invitations.some((one) => isRedeemable(one, nowMs)))
  return isNeeded || tx.count('issuer') > 0 ? before.apiCa : createApiCa(nowMs)
}

/** Throws `invalid` if a service has the API port. */
export function checkApiPort(tx: ReadTx, before: ClusterSpec, { api }: ClusterSpec): void {
  if (!api || api.port === 0 || api.port === before.api?.port) return
  const found = publisherOf(tx, { httpPort: api.port, httpsPort: api.port })
  if (found)
    throw invalid(
      `port '${api.port}' is already in use by service '${found.service.spec.name}': choose another API port`,
    )
}
