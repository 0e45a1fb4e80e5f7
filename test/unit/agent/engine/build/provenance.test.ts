import { strict as assert } from 'node:assert'
import { requireAttestations } from '#engine/build/attestations/predicates.js'
import { provenance, type BuildOrigin } from '#engine/build/attestations/provenance.js'

describe('the provenance of a build', () => {
  const origin: BuildOrigin = {
    id: 'abc',
    startedMs: 0,
    finishedMs: 1000,
    remote: 'https://user:word@example.test/x.git#main',
    dockerfile: { path: 'Dockerfile', text: 'FROM alpine' },
    args: { LEVEL: 'hidden-value' },
    labels: {},
    secrets: ['hidden-name'],
    materials: [
      {
        name: 'alpine:3',
        digest: `sha256:${'a'.repeat(64)}`,
        platform: { os: 'linux', architecture: 'arm64', variant: 'v8' },
      },
    ],
  }

  it('says little unless more is asked for, and never a password', () => {
    const of = (mode: 'min' | 'max', version: 'v0.2' | 'v1'): string =>
      JSON.stringify(provenance(origin, { mode, version, builder: 'https://ci.test/1' }))
    for (const version of ['v0.2', 'v1'] as const) {
      assert.doesNotMatch(of('min', version), /hidden|RlJPTSBhbHBpbmU/)
      assert.match(of('max', version), /hidden-value.*hidden-name.*RlJPTSBhbHBpbmU/)
      assert.match(of('min', version), /pkg:docker\/alpine@3\?platform=linux%2Farm64"/)
      assert.match(of('min', version), /"https:\/\/example\.test\/x\.git#main"/)
      assert.match(of('min', version), new RegExp(`"https://slsa\\.dev/provenance/${version}"`))
    }
  })

  it('is refused before the build if its attributes are wrong', () => {
    assert.throws(() => requireAttestations({ provenance: { mode: 'some' } }), /invalid mode "some"/)
    assert.throws(() => requireAttestations({ provenance: { version: 'v9' } }), /invalid provenance SLSA version: v9/)
    assert.throws(() => requireAttestations({ other: {} }), /unknown attestation type "other"/)
    assert.throws(() => requireAttestations({ sbom: { generator: 'UPPER' } }), /UPPER/)
    requireAttestations({ provenance: { mode: 'min' }, sbom: { generator: 'docker/buildkit-syft-scanner:stable-1' } })
  })
})
