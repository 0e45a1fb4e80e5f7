import type { UserKey } from '#model/access/user.js'
import { parseCertificate } from '#pki/root-ca.js'
import { endOfCopyMs } from '#pki/root-renewal.js'
import { fingerprintOf } from '#pki/user-certificate.js'
import type { ReadTx } from '../../store/store.js'

/** The port on which managers serve users. 0 while it is closed. */
export function apiPortIn(tx: ReadTx): number {
  return tx.list('cluster')[0]?.spec.api?.port ?? 0
}

/** The names and IP addresses by which users reach the managers: first the configured ones, then the advertised. */
export function apiHostsIn(tx: ReadTx): string[] {
  const advertised = tx.managers().flatMap(({ managerStatus }) => managerStatus?.address ?? [])
  const configured = tx.list('cluster')[0]?.spec.api?.addresses ?? []
  return [...new Set([...configured, ...advertised.map((address) => address.replace(/^\[|\]?:\d+$/g, '')).sort()])]
}

/** Each `host:port` of the API port. Empty while it is closed. */
export function apiAddressesIn(tx: ReadTx): string[] {
  const port = apiPortIn(tx)
  return port === 0 ? [] : apiHostsIn(tx).map((host) => `${host.includes(':') ? `[${host}]` : host}:${port}`)
}

/** The fingerprint of the API port's CA, by which clients recognise the swarm. Empty until the port is first opened. */
export function apiCaDigestIn(tx: ReadTx): string {
  const ca = tx.list('cluster')[0]?.apiCa
  return ca ? fingerprintOf(parseCertificate(ca.certPem)) : ''
}

/** When the clients that have this key stop trusting the API port. */
export function endOfKeyCaMs(tx: ReadTx, { createdAtMs }: UserKey): number {
  return endOfCopyMs(tx.list('cluster')[0]?.apiCa?.certPem ?? '', createdAtMs)
}
