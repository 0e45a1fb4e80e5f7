import { strict as assert } from 'node:assert'
import { MediaType } from '#engine/image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { fetchReferrers } from '#engine/image/trust/referrers.js'
import { FakeRegistry, json } from '#test/support/registries/fake-registry.js'
import { TestRegistryClient } from '#test/support/registries/registry-client.js'

describe('the referrers of a manifest', () => {
  /** Lists them at a registry that has one on each page. */
  const list = async (pages: number): Promise<string[]> => {
    await using registry = await FakeRegistry.start()
    using connection = new TestRegistryClient(registry.host)
    registry.intercept = (request, response, path) => {
      const page = Number(/page=(\d+)/.exec(request.url ?? '')?.[1] ?? 1)
      const manifests = [
        { mediaType: MediaType.ociManifest, digest: digestOf(`${page}`), size: 1, artifactType: `a/${page}` },
      ]
      const next = page < pages && { Link: `<${path}?page=${page + 1}>; rel="next"` }
      json(response, 200, { schemaVersion: 2, manifests }, { 'Content-Type': MediaType.ociIndex, ...next })
      return true
    }
    const found = await fetchReferrers(connection.client, 'team/web', digestOf('image'), new AbortController().signal)
    return found.map(({ artifactType }) => artifactType)
  }

  it('are read from all pages', async () => {
    assert.deepEqual(await list(3), ['a/1', 'a/2', 'a/3'])
  })

  it('are not read without end', async () => {
    await assert.rejects(list(Infinity), /lists without end at \/v2\/team\/web\/referrers/)
  })
})
