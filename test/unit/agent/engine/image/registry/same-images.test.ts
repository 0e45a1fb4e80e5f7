import { strict as assert } from 'node:assert'
import { readDocument, type Fetched } from '#engine/image/registry/manifests.js'
import { hasSameImages } from '#engine/image/registry/same-images.js'
import { RegistryError } from '#registry/errors.js'
import { digestOf } from '#sys/digest.js'

const oci = 'application/vnd.oci.image'

describe('two digests of a repository', () => {
  const stored = new Map<string, Fetched>()
  const put = (kind: string, fields: object) => {
    const data = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: `${oci}.${kind}.v1+json`, ...fields }))
    const fetched = readDocument(data, digestOf(data))
    stored.set(fetched.descriptor.digest, fetched)
    return fetched.descriptor
  }
  const image = (architecture: string, build: number, annotations = {}) => {
    const config = { mediaType: `${oci}.config.v1+json`, digest: digestOf(`${architecture} ${build}`), size: 1 }
    return { ...put('manifest', { config, layers: [], annotations }), platform: { os: 'linux', architecture } }
  }
  const index = (...manifests: object[]): string => put('index', { manifests }).digest
  let fetches = 0
  const fetch = async (digest: string): Promise<Fetched> => {
    fetches++
    const found = stored.get(digest)
    if (!found) throw new RegistryError(404, [], 'manifest unknown')
    return Promise.resolve(found)
  }
  const first = index(image('amd64', 1), image('arm64', 1))
  const isSame = (digest: string, ...architectures: string[]) => hasSameImages(fetch, [first, digest], architectures)

  it('are the same only for the architectures whose image has stayed, which the indexes alone tell', async () => {
    const next = index(image('amd64', 1), image('arm64', 2), image('s390x', 1))
    fetches = 0
    assert.deepEqual([await isSame(next, 'x86_64'), fetches], [true, 2])
    assert.equal(await isSame(next, 'x86_64', 'aarch64'), false)
    assert.equal(await isSame(next, 'x86_64', 's390x'), false)
  })

  it('are the same with another attestation, other annotations, or without an index', async () => {
    const attestation = { ...image('unknown', 7), platform: { os: 'unknown', architecture: 'unknown' } }
    assert.ok(await isSame(index(image('amd64', 1), attestation), 'x86_64'))
    assert.ok(await isSame(index(image('amd64', 1, { created: 'today' })), 'x86_64', 'riscv64'))
    assert.ok(await isSame(image('amd64', 1).digest, 'x86_64'))
  })

  it('differ if the registry lacks one, or if no image was compared', async () => {
    assert.equal(await isSame(digestOf('gone'), 'x86_64'), false)
    assert.equal(await isSame(index(image('amd64', 2))), false)
  })
})
