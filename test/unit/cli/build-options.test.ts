import { strict as assert } from 'node:assert'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { parseAdditions } from '#cli/build/additions.js'
import { parseCaches } from '#cli/build/cache-options.js'
import { parseOutputs } from '#cli/build/output.js'

describe('the options of skep build', () => {
  it('ask for attestations and annotations as with buildx', () => {
    const parse = (options: Partial<Parameters<typeof parseAdditions>[0]>): object => {
      const { attestations = '{}', annotations = '{}' } = parseAdditions({
        attest: [],
        annotation: [],
        provenance: undefined,
        sbom: undefined,
        ...options,
      })
      return { ...(JSON.parse(attestations) as object), ...(JSON.parse(annotations) as object) }
    }
    assert.deepEqual(parse({}), {})
    assert.deepEqual(parse({ provenance: 'true', sbom: 'false', attest: ['type=sbom'] }), { provenance: {} })
    assert.deepEqual(parse({ attest: ['type=provenance,mode=max', 'type=sbom,disabled=true'] }), {
      provenance: { mode: 'max' },
    })
    assert.deepEqual(parse({ annotation: ['a=b:c=d', 'index,manifest:e=f'] }), {
      manifest: { a: 'b:c=d', e: 'f' },
      index: { e: 'f' },
    })
    assert.throws(() => parse({ annotation: ['a'] }), /invalid annotation "a": expected key=value/)
    assert.throws(() => parse({ annotation: ['index-descriptor:a=b'] }), /level index-descriptor are not supported/)
    assert.throws(() => parse({ attest: ['mode=max'] }), /attestation type not specified/)
  })

  it('name caches in directories by tags', async () => {
    const folder = mkdtempSync('/tmp/skep-caches-')
    try {
      const warnings: string[] = []
      const parse = (from: string[], to: string[] = []) => parseCaches(from, to, (text) => warnings.push(text))
      const dest = join(folder, 'cache')
      const { exports, folders, finish } = parse(['team/app:cache'], [`type=local,dest=${dest},tag=one,mode=max`])
      assert.deepEqual(exports, [{ Type: 'local', Attrs: { mode: 'max', dest } }])
      await folders.get(`local:${dest}`)?.write(asChunks('a layer'))
      await folders.get(`local:${dest}`)?.write(asChunks('{"mediaType":"m"}'))
      await finish()
      assert.deepEqual(readdirSync(dest).sort(), ['blobs', 'index.json', 'oci-layout'])
      const { imports } = parse(['team/app', `type=local,src=${dest},tag=one`, `type=local,src=${dest}`])
      assert.deepEqual(imports, [
        { Type: 'registry', Attrs: { ref: 'team/app' } },
        {
          Type: 'local',
          Attrs: { src: dest, digest: 'sha256:081b9b9453fe388871627bbfe08f42af6600a652f65f58deea4272eabcf415ab' },
        },
      ])
      assert.match(warnings.join(), /it has no cache with the tag latest/)
      assert.throws(() => parse(['type=local']), /local cache importer requires src/)
      assert.throws(() => parse([], ['dest=x']), /type required form/)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  })

  it('refuse compressions that cannot be made', () => {
    const [output] = parseOutputs(['type=image,compression=zstd,compression-level=19,force-compression=true'])
    assert.deepEqual(output?.compression, {
      compression: 'zstd',
      'compression-level': '19',
      'force-compression': 'true',
    })
    const level = ['type=oci,dest=x,compression-level=19']
    assert.throws(() => parseOutputs(level), /invalid compression-level 19: gzip has the levels 0 to 9/)
    assert.throws(() => parseOutputs(['type=oci,dest=x,compression=estargz']), /compression estargz is not supported/)
  })
})

async function* asChunks(text: string): AsyncGenerator<Buffer, void, undefined> {
  yield await Promise.resolve(Buffer.from(text))
}
