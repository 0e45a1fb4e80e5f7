import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Certificate } from '#engine/image/trust/certificate.js'
import { requireTimestamp } from '#engine/image/trust/timestamp.js'
import { execOk } from '#sys/exec.js'

describe('timestamps that OpenSSL writes', () => {
  let folder: string
  const path = (name: string): string => join(folder, name)
  const stamped = Buffer.from('a signature')

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-timestamp-'))
    await execOk('openssl', [
      ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=clock'],
      ...['-keyout', path('key'), '-out', path('pem'), '-addext', 'extendedKeyUsage=critical,timeStamping'],
    ])
    writeFileSync(path('data'), stamped)
    await execOk('openssl', ['ts', '-query', '-data', path('data'), '-sha384', '-cert', '-out', path('query')])
  })
  after(() => rmSync(folder, { recursive: true }))

  const stamp = async (settings: string[], ...flags: string[]): Promise<Buffer> => {
    const common = [`serial=${path('serial')}`, 'signer_digest=sha256', 'default_policy=1.2.3', 'digests=sha384']
    writeFileSync(path('config'), ['[own]', ...common, 'ess_cert_id_alg=sha256', ...settings].join('\n'))
    await execOk('openssl', [
      ...['ts', '-reply', '-config', path('config'), '-section', 'own', '-queryfile', path('query')],
      ...['-signer', path('pem'), '-inkey', path('key'), '-out', path('reply'), ...flags],
    ])
    return readFileSync(path('reply'))
  }
  /** The length of the period that the timestamp stands for. */
  const check = (reply: Buffer, data = stamped): number => {
    const roots = Certificate.readAll(readFileSync(path('pem'), 'utf8'))
    const { fromMs, toMs } = requireTimestamp(reply, data, { roots, intermediates: [] })
    return toMs - fromMs
  }

  it('count as a response and as a token, with each optional field', async () => {
    assert.equal(check(await stamp([])), 0)
    assert.equal(check(await stamp([], '-token_out')), 0)
    assert.equal(check(await stamp(['accuracy=secs:1,millisecs:500,microsecs:100'])), 3_002)
    assert.equal(check(await stamp(['accuracy=millisecs:200'])), 400)
    for (const setting of ['ordering=yes', 'tsa_name=yes', 'clock_precision_digits=6', 'ess_cert_id_alg=sha512'])
      assert.equal(check(await stamp([setting])), 0, setting)
  })

  it('are refused for other data, when cut off, and with more after them', async () => {
    const reply = await stamp([])
    assert.throws(() => check(reply, Buffer.from('another')), /is for something else/)
    assert.throws(() => check(reply.subarray(0, -1)), /is not DER/)
    assert.throws(() => check(Buffer.concat([reply, Buffer.from([5, 0])])), /is not one value/)
  })
})
