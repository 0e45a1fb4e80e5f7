import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseReference } from '#model/images/image-reference.js'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { matchesIdentity, readPolicy, requirementsFor, type ImagePolicy } from '#engine/image/trust/policy.js'
import { marksOf } from '#engine/image/trust/signer.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { signatureFile } from '#test/support/images/signed-image.js'

const digest = `sha256:${'a'.repeat(64)}`
const accept = [{ type: 'insecureAcceptAnything' }]
const reject = [{ type: 'reject' }]

function policyOf(docker: object, start = ''): ImagePolicy {
  const folder = mkdtempSync(join(tmpdir(), 'skep-policy-'))
  try {
    writeFileSync(join(folder, 'policy.json'), start + JSON.stringify({ default: accept, transports: { docker } }))
    return readPolicy(join(folder, 'policy.json'))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

describe('the file of a signature policy', () => {
  it('may begin with a byte-order mark', () => {
    assert.deepEqual(policyOf({ 'r.test': reject }, '\ufeff'), policyOf({ 'r.test': reject }))
  })
})

describe('the scopes of a signature policy', () => {
  const cases: [scopes: object, name: string, isRejected: boolean][] = [
    [{ '*.example.com': reject }, 'r.example.com:5000/app:1', true],
    [{ '*.example.com': reject }, 'a.r.example.com:5000/app:1', true],
    [{ '*.example.com': reject }, 'example.com:5000/app:1', false],
    [{ '*.example.com:5000': reject }, 'r.example.com:5000/app:1', true],
    [{ '*.example.com': reject, '*.r.example.com': accept }, 'a.r.example.com:5000/app:1', false],
    [{ 'r.test': reject }, 'r.test:5000/app:1', false],
    [{ 'r.test': reject }, 'R.Test/app:1', true],
    [{ 'R.Test/app:RC': reject }, 'r.test/app:RC', true],
    [{ 'r.test/app:RC': reject }, 'r.test/app:rc', false],
    [{ 'r.test/app:1': reject }, `r.test/app:1@${digest}`, true],
    [{ 'r.test/app:1': reject }, `r.test/app:2@${digest}`, false],
    [{ 'r.test/app:1': accept, 'r.test/app': reject }, `r.test/app:1@${digest}`, false],
    [{ 'r.test/app:1': accept, [`r.test/app@${digest}`]: reject }, `r.test/app:1@${digest}`, true],
    [{ 'r.test/app:1': reject, [`r.test/app@${digest}`]: accept }, `r.test/app:1@${digest}`, true],
  ]
  for (const [scopes, name, isRejected] of cases)
    it(
      `${isRejected ? 'reject' : 'accept'} ${name} with ${Object.keys(scopes).join(' and ')}`.replaceAll(
        digest,
        'DIGEST',
      ),
      () => {
        const found = requirementsFor(policyOf(scopes), parseReference(name))
        assert.equal(
          found.some(({ type }) => type === 'reject'),
          isRejected,
        )
      },
    )
})

describe('the signed name of an image with a tag and a digest', () => {
  const identities = [
    { type: 'matchRepoDigestOrExact' },
    { type: 'matchExact' },
    { type: 'remapIdentity', prefix: 'other.test', signedPrefix: 'elsewhere.test' },
  ] as const
  for (const identity of identities)
    it(`needs the tag for ${identity.type}`, () => {
      const accepted = [':prod', `:prod@${digest}`, ':dev', `@${digest}`, ''].filter((suffix) =>
        matchesIdentity(identity, parseReference(`r.test/app:prod@${digest}`), parseReference(`r.test/app${suffix}`)),
      )
      assert.deepEqual(accepted, [':prod', `:prod@${digest}`])
    })
})

describe('a stored proof', () => {
  const policy = policyOf({ 'r.test': [{ type: 'sigstoreSigned', keyPath: signatureFile('team.pub') }] })
  const tagged = (tag: string) => parseReference(`r.test/app:${tag}`)
  const [requirement] = requirementsFor(policy, tagged('1'))
  const [mark = ''] = requirement?.type === 'sigstoreSigned' ? marksOf(requirement.rule) : []
  let trust: ImageTrust
  beforeEach(() => {
    trust = new ImageTrust(
      { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock: new ManualClock() },
      { policy },
    )
  })

  it('counts for the tags that were signed, in any pull of the image', async () => {
    for (const name of [tagged('1'), tagged('2')])
      await trust.remember(digest, name, { keys: [mark], signed: [{ mark, name }] })
    trust.requireProof(digest, tagged('1'))
    trust.requireProof(digest, tagged('2'))
    assert.throws(() => trust.requireProof(digest, tagged('3')), /was not verified on this host/)
  })

  it('a proof without signed names keeps its containers starting', async () => {
    const bucket = new MemoryKeyValue().bucket<Proof>('proofs')
    await bucket.put(`${digest} r.test/app`, { keys: [mark] })
    new ImageTrust({ bucket, clock: new ManualClock() }, { policy }).requireProof(digest, tagged('1'))
  })
})
