import { strict as assert } from 'node:assert'
import { X509Certificate } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Certificate } from '#engine/image/trust/certificate.js'
import { requireUnrevoked, RevocationLists } from '#engine/image/trust/notation/revocation.js'
import { execOk } from '#sys/exec.js'

describe('revocation lists with critical extensions', () => {
  let folder: string
  let chain: Certificate[]
  const path = (name: string): string => join(folder, name)
  const ownPart = 'fullname=URI:http://ca.test/1.crl'

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-revocation-'))
    mkdirSync(path('crl'))
    const issue = (name: string, ...more: string[]): Promise<string> =>
      execOk('openssl', [
        ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', `/CN=${name}`],
        ...['-keyout', path(`${name}.key`), '-out', path(`${name}.pem`), ...more],
      ])
    await issue('ca')
    await issue(
      ...['signer', '-CA', path('ca.pem'), '-CAkey', path('ca.key'), '-set_serial', '0x11'],
      ...['-addext', 'basicConstraints=CA:FALSE', '-addext', 'crlDistributionPoints=URI:http://ca.test/1.crl'],
    )
    chain = ['signer', 'ca'].map((name) => Certificate.read(new X509Certificate(readFileSync(path(`${name}.pem`))).raw))
  })
  after(() => rmSync(folder, { recursive: true }))

  /** Checks the signer against one list that OpenSSL writes with these lines as its extensions. */
  const check = async (extensions: string, isRevoked = false, others = 0): Promise<void> => {
    const serials = [...Array.from({ length: others }, (_, n) => 0x100000 + n), ...(isRevoked ? [0x11] : [])]
    const lines = serials.map(
      (serial) => `R\t400101000000Z\t240101000000Z\t${serial.toString(16).toUpperCase()}\tunknown\t/CN=x\n`,
    )
    writeFileSync(path('index'), lines.join(''))
    const settings = `[ca]\ndefault_ca=own\n[own]\ndatabase=${path('index')}\ndefault_md=sha256\n`
    writeFileSync(path('config'), `${settings}[list]\n${extensions}\n`)
    await execOk('openssl', [
      ...['ca', '-gencrl', '-config', path('config'), '-crlexts', 'list', '-crldays', '2'],
      ...['-cert', path('ca.pem'), '-keyfile', path('ca.key'), '-out', path('crl/list.crl')],
    ])
    requireUnrevoked(chain, new RevocationLists(path('crl')), chain[0]?.fromMs ?? 0)
  }
  const partition = (...fields: string[]): string =>
    ['issuingDistributionPoint=critical,@part', '[part]', ...fields].join('\n')

  it('vouch for the certificates of their partition', async () => {
    await check(partition(ownPart))
    await check(partition(ownPart, 'onlyuser=TRUE'))
    await assert.rejects(check(partition(ownPart), true), /the certificate of CN=signer was revoked$/)
  })

  it('may have more entries than the library decodes at once', async () => {
    await check(partition(ownPart), false, 6_000)
    await assert.rejects(check(partition(ownPart), true, 6_000), /was revoked$/)
  })

  it('vouch for no other certificate', async () => {
    for (const fields of [
      ['fullname=URI:http://ca.test/2.crl'],
      [ownPart, 'onlyCA=TRUE'],
      [ownPart, 'onlysomereasons=keyCompromise'],
    ])
      await assert.rejects(check(partition(...fields)), /was revoked is unknown/, fields.join())
  })

  it('revoke but do not vouch if they only list changes', async () => {
    const delta = '2.5.29.27=critical,ASN1:INTEGER:1'
    await assert.rejects(check(delta), /was revoked is unknown/)
    await assert.rejects(check(delta, true), /was revoked$/)
  })
})
