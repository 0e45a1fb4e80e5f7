import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { platformParameter } from '#api/images/platform.js'
import { Filters } from '#api/filters.js'
import { Query } from '#api/query.js'
import { hostPlatform } from '#engine/image/descriptor.js'
import { makeIndex } from '#engine/image/index-make.js'
import { parseReference } from '#model/images/image-reference.js'
import { imageId, legacyArchive, ociLayout, type TestImage } from '../support/images/image-archive.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

describe('platforms of an image', () => {
  const signal = new AbortController().signal
  const { os, architecture } = hostPlatform()
  const here = `${os}/${architecture}`

  it('are listed by manifest, and checked wherever a request names one', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const { images } = host
    const archive = tarOf(...ociLayout('app:1', [{ architecture, layers: [[{ name: 'a', content: 'hello' }]] }]))
    await images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
    const { Id: id, Manifests: none, Descriptor: chosen } = await images.inspect('app:1', { platform: here })
    assert.equal(none, undefined)
    assert.deepEqual(chosen?.platform, { os, architecture })
    const { Manifests: manifests } = await images.inspect('app:1', { manifests: true })
    const [manifest, ...more] = manifests ?? []
    assert.deepEqual(
      more.map(({ Kind: kind, Available: available }) => [kind, available]),
      [['unknown', true]],
    )
    assert.deepEqual(manifest, {
      ID: host.store.find('app:1').manifest.digest,
      Descriptor: { ...host.store.find('app:1').manifest, platform: { os, architecture } },
      Available: true,
      Kind: 'image',
      ImageData: { Platform: { os, architecture }, Containers: [], Size: { Unpacked: 5 } },
      Size: { Content: manifest?.Size?.Content, Total: (manifest?.Size?.Content ?? 0) + 5 },
    })
    assert.ok((manifest?.Size?.Content ?? 0) > 500)
    const mismatch = new RegExp(
      `image with reference app:1 was found but does not provide the specified platform \\(linux/s390x\\)`,
    )
    await assert.rejects(images.inspect('app:1', { platform: 'linux/s390x' }), mismatch)
    await assert.rejects(images.history('app:1', 'linux/s390x'), mismatch)
    await assert.rejects(images.save(['app:1'], signal, ['linux/s390x']), mismatch)
    await assert.rejects(images.remove('app:1', { force: false, prune: true, platforms: ['linux/s390x'] }), mismatch)
    await assert.rejects(images.remove('app:1', { force: false, prune: true, platforms: [here] }), /--force/)
    assert.equal(
      (await images.remove('app:1', { force: true, prune: true, platforms: [here] }))
        .at(-1)
        ?.Deleted?.startsWith('sha256:'),
      true,
    )
    assert.equal(images.has(id ?? ''), false)
  })

  it('are kept side by side: listed as one image, run, saved, tagged and removed by platform', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const { images, store } = host
    const foreign: TestImage = { architecture: 'riscv64', layers: [[{ name: 'b', content: 'foreign' }]] }
    const own: TestImage = { architecture, layers: [[{ name: 'a', content: 'own' }]] }
    const load = async (archive: Uint8Array, platforms: string[] = []): Promise<void> =>
      images.load(Readable.from([archive]), { quiet: true, platforms }, () => undefined, signal)
    const layout = tarOf(...ociLayout('docker.io/library/app:1', [foreign, own], { attested: true }))
    const rows = async () =>
      (
        await images.list({ all: false, filters: new Filters(), sharedSize: false, digests: false, manifests: true })
      ).map(({ Id: id, RepoTags: tags, Manifests: manifests }) => [
        id,
        tags,
        manifests?.map(({ Kind: kind, Available: available }) => `${kind} ${available}`),
      ])
    const all = ['image true', 'image true', 'attestation true']

    await load(layout)
    assert.deepEqual(await rows(), [[imageId(own), ['app:1'], all]])
    assert.deepEqual(
      [images.store.forRun('app:1').id, images.store.forRun('app:1', 'linux/riscv64').id],
      [imageId(own), imageId(foreign)],
    )
    assert.equal((await images.history('app:1', 'linux/riscv64')).length, 1)
    assert.equal(images.store.forRun(store.target('app:1')).id, imageId(own))
    // An id, as lists show it, means all platforms too.
    await images.tag(imageId(own), 'app', '2')
    assert.deepEqual(await rows(), [[imageId(own), ['app:1', 'app:2'], all]])
    assert.equal(images.store.forRun('app:2', 'linux/riscv64').id, imageId(foreign))

    const saved = async (...platforms: string[]): Promise<Buffer> => {
      const chunks: Uint8Array[] = []
      for await (const chunk of await images.save(['app:1'], signal, platforms)) chunks.push(chunk)
      return Buffer.concat(chunks)
    }
    const [both, single] = [await saved(), await saved('linux/riscv64')]
    assert.equal((await saved(here, 'linux/riscv64')).equals(both), true)
    await assert.rejects(images.remove('app:1', { force: true, prune: true, platforms: ['linux/s390x'] }), /s390x/)
    const { manifest } = store.find('app:1', 'linux/riscv64')
    assert.deepEqual(await images.remove('app:1', { force: true, prune: true, platforms: ['linux/riscv64'] }), [
      { Deleted: manifest.digest },
    ])
    assert.deepEqual(await rows(), [
      [imageId(own), ['app:1', 'app:2'], ['image false', 'image true', 'attestation false']],
    ])
    await images.remove('app:2', { force: false, prune: true })
    await images.remove('app:1', { force: false, prune: true })
    host.assertEmpty()

    await load(single)
    assert.deepEqual(await rows(), [[imageId(foreign), ['app:1'], ['image true']]])
    await load(both, [here])
    assert.deepEqual(
      new Set(await rows()),
      new Set([
        [imageId(own), ['app:1'], ['image false', 'image true', 'attestation false']],
        [imageId(foreign), [], ['image true']],
      ]),
    )
    await load(both)
    assert.deepEqual(await rows(), [[imageId(own), ['app:1'], all]])
    // Without its name, the whole image is what prune removes.
    await load(tarOf(...legacyArchive({ ...own, names: ['app:1'], layers: [] })))
    assert.deepEqual((await rows()).map(([id]) => id).includes(imageId(own)), true)
    assert.equal((await images.prune(new Filters())).SpaceReclaimed, 10)
    await images.remove('app:1', { force: false, prune: true })
    host.assertEmpty()
  })

  it('include those of other systems, which are inspected and saved but not unpacked', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const { images, store } = host
    const windows: TestImage = { os: 'windows', layers: [[{ name: 'Files/cmd.exe', content: 'x' }]] }
    const linux = [architecture, 'riscv64'].map((one): TestImage => ({ architecture: one, layers: [[{ name: one }]] }))
    const layout = tarOf(...ociLayout('docker.io/library/app:1', [windows, ...linux], { attested: true }))
    await images.load(Readable.from([layout]), { quiet: true }, () => undefined, signal)
    await store.collect()
    const { Id, Os, Manifests } = await images.inspect('app:1', { platform: 'windows/amd64', manifests: true })
    assert.deepEqual([Id, Os, store.snapshots.layers().length], [imageId(windows), 'windows', 2])
    assert.deepEqual(
      Manifests?.map(({ Kind, Available }) => `${Kind} ${Available}`),
      ['image true', 'image true', 'image true', 'attestation true'],
    )
    assert.throws(() => images.store.forRun('app:1', 'windows/amd64'), /does not provide the specified platform/)
    const hasWindows = async (...platforms: string[]): Promise<boolean> =>
      (await buffer(await images.save(['app:1'], signal, platforms))).includes('"os":"windows","created"')
    assert.deepEqual([await hasWindows(), await hasWindows(here, 'linux/riscv64')], [true, false])
  })

  it('are joined to an index, with what describes them', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const { images, store } = host
    const made = [architecture, 'riscv64'].map((one) => ({ names: [one], architecture: one, layers: [] }))
    const archive = tarOf(...legacyArchive(...made))
    await images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
    const [first, second] = made.map((image) => store.find(imageId(image)))
    assert.ok(first && second)
    const put = async (text: string) => ({
      mediaType: '',
      digest: await store.content.write(Buffer.from(text)),
      size: 2,
    })
    const attestations = [{ manifest: await put('{}'), blobs: [await put('[]')] }]
    const names = [parseReference('app:1')]
    const { descriptor } = await makeIndex(store, [{ record: first, attestations }, { record: second }], names)
    const written = JSON.parse(String(await store.content.readAll(descriptor.digest, 10_000))) as {
      manifests: unknown[]
    }
    assert.deepEqual(written.manifests.slice(1), [
      { ...second.manifest, platform: { architecture: 'riscv64', os: 'linux' } },
      {
        ...attestations[0]?.manifest,
        platform: { architecture: 'unknown', os: 'unknown' },
        annotations: {
          'vnd.docker.reference.digest': first.manifest.digest,
          'vnd.docker.reference.type': 'attestation-manifest',
        },
      },
    ])
    await images.remove('riscv64', { force: false, prune: true })
    assert.equal(images.store.forRun('app:1', 'linux/riscv64').id, second.id)
    await images.remove(architecture, { force: false, prune: true })
    await images.remove('app:1', { force: false, prune: true })
    host.assertEmpty()
  })

  it('add up where images are listed with them', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const archive = tarOf(...ociLayout('app:1', [{ architecture, layers: [[{ name: 'a', content: 'hello' }]] }]))
    await host.images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
    const list = (manifests: boolean) =>
      host.images.list({ all: false, filters: new Filters(new Map()), sharedSize: false, digests: false, manifests })
    const [summary] = await list(true)
    const [manifest, attached] = summary?.Manifests ?? []
    assert.equal(manifest?.Size?.Total, (manifest?.Size?.Content ?? 0) + (manifest?.ImageData?.Size?.Unpacked ?? 0))
    assert.equal(summary?.Size, (manifest?.Size?.Total ?? 0) + (attached?.Size?.Total ?? 0))
    assert.equal((await list(false))[0]?.Size, 5)
  })

  it('are refused when an archive that names none has another', async () => {
    await using host = await RegistryHost.open(new QuickClock())
    const load = (platform: string): Promise<void> =>
      host.images.load(
        Readable.from([
          tarOf(...legacyArchive({ names: ['app:1'], architecture, layers: [[{ name: 'a', content: 'x' }]] })),
        ]),
        { quiet: true, platforms: [platform] },
        () => undefined,
        signal,
      )
    await assert.rejects(load('linux/s390x'), {
      kind: 'notFound',
      message: `requested platform (linux/s390x) not found: the image archive has only ${here}`,
    })
    host.assertEmpty()
    await load(here)
    assert.ok(host.images.has('app:1'))
  })

  it('are read from the query in both forms', () => {
    const read = (text: string): string | undefined =>
      platformParameter(new Query(new URLSearchParams({ platform: text })))
    assert.equal(read('{"os":"linux","architecture":"arm64","variant":"v8"}'), 'linux/arm64/v8')
    assert.equal(read('{"os":"linux","architecture":"amd64","os.version":"1"}'), 'linux/amd64')
    assert.equal(read('linux/arm/v7'), 'linux/arm/v7')
    assert.equal(read(''), undefined)
    for (const bad of ['{', '{}', '{"os":7}']) assert.throws(() => read(bad), /failed to parse platform/)
  })
})
