import { dnsChallengeKeyPrefix, swarmMarkerOf, type DnsChallengeRow } from '#model/http/dns-challenge.js'
import type { HttpCertificate } from '#model/http/http-certificate.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import {
  acmeThumbprintKey,
  certificateKeyPrefix,
  notOrderedKeyPrefix,
  usersKeyPrefix,
  type CertificateRow,
} from '#model/http/http-secret-rows.js'
import type { Service } from '#model/service.js'
import type { HttpRowSource } from './http-rows.js'
import { httpSettingsIn } from '../http/rules/http-settings.js'
import { usersIn } from '../http/rules/route-secrets.js'
import type { ReadTx } from '../store/store.js'

type Row = readonly [key: string, value: string | undefined]

const withoutAbsentRows = (rows: Row[]): (readonly [string, string])[] =>
  rows.flatMap(([key, value]) => (value === undefined ? [] : [[key, value] as const]))

/** The certificates that routes use, and what nodes need for challenges. Orders and errors stay on the managers. */
export const certificateRows: HttpRowSource = {
  all: (tx) => withoutAbsentRows(tx.list('httpCertificate').flatMap(({ id }) => rowsOfName(tx, id))),
  changed: (tx, event) => (event.table === 'httpCertificate' ? rowsOfName(tx, event.object.id) : []),
}

function rowsOfName(tx: ReadTx, name: string): Row[] {
  const record = tx.get('httpCertificate', name)
  return [
    certificateRow(name, record),
    dnsChallengeRow(tx, name, record),
    [notOrderedKeyPrefix + name, record && record.source !== 'acme' ? 'true' : undefined],
  ]
}

function dnsChallengeRow(tx: ReadTx, name: string, record: HttpCertificate | undefined): Row {
  const key = dnsChallengeKeyPrefix + name
  if (!record?.delegation || record.unusedSinceMs > 0) return [key, undefined]
  const texts = [swarmMarkerOf(tx.list('cluster')[0]?.id), record.order?.challengeText ?? []].flat()
  return [key, JSON.stringify({ ...record.delegation, texts } satisfies DnsChallengeRow)]
}

function certificateRow(name: string, record: HttpCertificate | undefined): Row {
  const issued = record?.unusedSinceMs === 0 ? record.issued : undefined
  const row: CertificateRow | undefined = issued && { chainPem: issued.chainPem, keyPem: issued.keyPem }
  return [certificateKeyPrefix + name, row && JSON.stringify(row)]
}

/** The thumbprint of the account at the swarm's ACME directory. */
export const thumbprintRows: HttpRowSource = {
  all: (tx) => withoutAbsentRows([thumbprintRow(tx)]),
  changed: (tx, { table }) => (table === 'acmeAccount' || table === 'cluster' ? [thumbprintRow(tx)] : []),
}

function thumbprintRow(tx: ReadTx): Row {
  const account = tx.get('acmeAccount', httpSettingsIn(tx).acmeDirectoryUrl)
  return [acmeThumbprintKey, account && JSON.stringify(account.thumbprint)]
}

/** The users in the secrets that routes name with `basic-auth`. No other secret leaves the managers this way. */
export const userRows: HttpRowSource = {
  all(tx) {
    const names = new Set(tx.servicesWithRoute('any', '').flatMap(usersSecretsOf))
    return withoutAbsentRows([...names].map((name) => usersRow(tx, name)))
  },
  changed(tx, event) {
    if (event.table === 'secret') return [usersRow(tx, event.object.spec.name.toLowerCase())]
    if (event.table !== 'service') return []
    const names = new Set([...usersSecretsOf(event.old), ...usersSecretsOf(event.object)])
    return [...names].map((name) => usersRow(tx, name))
  },
}

/** In lower case, because the store finds secrets regardless of case. */
function usersSecretsOf(service: Service | undefined): string[] {
  const routes = service ? httpRoutesOf(service.spec.labels) : []
  return routes.flatMap(({ basicAuthSecret }) => basicAuthSecret?.toLowerCase() ?? [])
}

/** A secret that is missing or wrong has no row, and its routes admit nobody. */
function usersRow(tx: ReadTx, name: string): Row {
  const key = usersKeyPrefix + name
  const isUsed = tx.servicesWithRoute('secret', name).some((service) => usersSecretsOf(service).includes(name))
  const secret = isUsed ? tx.byName('secret', name) : undefined
  try {
    return [key, secret && JSON.stringify(usersIn(secret.spec))]
  } catch {
    return [key, undefined]
  }
}
