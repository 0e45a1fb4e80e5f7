import { strict as assert } from 'node:assert'
import { attestationsOf } from '#engine/image/attestations.js'
import type { ContentStore } from '#engine/image/content-store.js'
import { hostPlatform, MediaType, type Descriptor } from '#engine/image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { ImageStore } from '#engine/image/image-store.js'
import { parseReference } from '#model/images/image-reference.js'
import type { Snapshotter } from '#engine/snapshot/snapshotter.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('the attestations of an image', () => {
  const provenance = 'https://slsa.dev/provenance/v1'
  const contents = new Map<string, Buffer>()
  const put = (mediaType: string, text: string): Descriptor => {
    const data = Buffer.from(text)
    contents.set(digestOf(data), data)
    return { mediaType, digest: digestOf(data), size: data.length }
  }

  /** An index `app:1` for this host and riscv64, each with a statement, of which the second one is damaged. */
  async function storeWithIndex(): Promise<ImageStore> {
    const content = {
      readAll: async (digest: string) => contents.get(digest) ?? Buffer.alloc(0),
      takeWritten: () => undefined,
    }
    const store = new ImageStore(
      new MemoryKeyValue(),
      content as unknown as ContentStore,
      {} as Snapshotter,
      new ManualClock(),
    )
    const manifests = []
    for (const [architecture, statement] of [
      [hostPlatform().architecture, `{"predicateType": "${provenance}"}`],
      ['riscv64', '{'],
    ] as const) {
      const manifest = put(MediaType.ociManifest, `{"for":"${architecture}"}`)
      const id = digestOf(Buffer.from(architecture))
      const config = { os: 'linux', architecture, rootfs: { type: 'layers' as const, diff_ids: [] } }
      await store.add({ id, manifest, layers: [], config, addedAtMs: 0 }, [])
      const layer = put('application/vnd.in-toto+json', statement)
      const annotations = { 'in-toto.io/predicate-type': provenance }
      const parts = [put(MediaType.ociConfig, '{}'), { ...layer, annotations }] as const
      const attestation = put(
        MediaType.ociManifest,
        JSON.stringify({ schemaVersion: 2, config: parts[0], layers: [parts[1], { ...layer, mediaType: 'other' }] }),
      )
      const attesting = {
        'vnd.docker.reference.type': 'attestation-manifest',
        'vnd.docker.reference.digest': manifest.digest,
      }
      manifests.push(
        { descriptor: { ...manifest, platform: { os: 'linux', architecture } }, image: id },
        { descriptor: { ...attestation, annotations: attesting }, blobs: [...parts] },
      )
    }
    const descriptor = put(MediaType.ociIndex, 'index')
    await store.addIndex({ descriptor, manifests, addedAtMs: 0 }, [parseReference('app:1')])
    return store
  }

  it('are those of one platform, with the statements on request', async () => {
    const store = await storeWithIndex()
    const options = { types: [], withStatement: false }
    const [only, ...others] = await attestationsOf(store, 'app:1', options)
    assert.deepEqual([only?.predicateType, only?.statement, others], [provenance, undefined, []])
    const [whole] = await attestationsOf(store, 'app:1', { types: [provenance], withStatement: true })
    assert.equal(whole?.statement, `{"predicateType": "${provenance}"}`)
    assert.deepEqual(
      await attestationsOf(store, 'app:1', { types: ['https://spdx.dev/Document'], withStatement: true }),
      [],
    )
    await assert.rejects(attestationsOf(store, 'app:1', { ...options, platform: 'linux/s390x' }), { kind: 'notFound' })
    await assert.rejects(
      attestationsOf(store, 'app:1', { types: [], withStatement: true, platform: 'linux/riscv64' }),
      /is damaged/,
    )
  })
})
