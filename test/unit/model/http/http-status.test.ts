import { strict as assert } from 'node:assert'
import type { AcmeAccount, HttpCertificate, IssuedCertificate } from '#model/http/http-certificate.js'
import { certificateStatusOf } from '#model/http/http-status.js'

const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }
const attempts = { error: '', failures: 0, nextAttemptAtMs: 0, failedSettings: '' }
const account: AcmeAccount = {
  id: 'https://acme.test/',
  meta,
  keyPem: '',
  thumbprint: '',
  url: '',
  email: '',
  ordersPaidUntilMs: 0,
  ...attempts,
  error: 'away',
}
const issued: IssuedCertificate = {
  source: 'acme',
  origin: '',
  chainPem: '',
  keyPem: '',
  notBeforeMs: 0,
  notAfterMs: 9,
}

function errorOf(fields: Partial<HttpCertificate>): string | undefined {
  const record = { id: 'example.com', meta, source: 'acme' as const, unusedSinceMs: 0, isExpiring: false, ...attempts }
  return certificateStatusOf({ ...record, ...fields }, account, 1).Error
}

describe("the error of a route's certificate", () => {
  it("is the account's only for a name that waits for a certificate and has no error of its own", () => {
    const names = [{}, { issued, isExpiring: true }, { issued }, { error: 'no DNS record' }]
    assert.deepEqual(names.map(errorOf), ['away', 'away', undefined, 'no DNS record'])
  })

  it('names the record to add for a public wildcard', () => {
    for (const source of ['swarm', 'acme'] as const)
      assert.match(
        errorOf({ id: '*.example.com', source, issued: { ...issued, source: 'swarm' } }) ?? '',
        /"_acme-challenge.example.com. NS skep-ns.example.com.".*cert=SECRET/,
      )
    assert.equal(errorOf({ id: '*.example.com', issued }), undefined)
    assert.equal(errorOf({ id: '*.example.com', source: 'secret' }), undefined)
    assert.equal(errorOf({ id: '*.app.internal', source: 'swarm' }), undefined)
  })
})
