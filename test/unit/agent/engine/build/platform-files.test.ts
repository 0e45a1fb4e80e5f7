import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { ImageFiles } from '#engine/build/output/image-files.js'
import { platformFolder, PlatformFiles } from '#engine/build/output/platform-files.js'
import { StatementFiles } from '#engine/build/attestations/statement-files.js'

describe('the files of several platforms', () => {
  let folder: string
  const closed: string[] = []

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-platforms-'))
    closed.length = 0
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const open = (files: Readonly<Record<string, readonly string[]>>, ownFolders: boolean): Promise<PlatformFiles> =>
    PlatformFiles.open(
      Object.entries(files).map(([platform, paths]) => {
        const own = platform.replace('/', '_')
        const root = join(folder, own)
        for (const path of paths) {
          mkdirSync(dirname(join(root, path)), { recursive: true })
          writeFileSync(join(root, path), `${platform} ${path}`)
        }
        const held = { root, [Symbol.asyncDispose]: () => Promise.resolve(void closed.push(platform)) }
        const never = new AbortController().signal
        return {
          platform,
          open: () => Promise.resolve({ files: new ImageFiles(held, never, 0, ownFolders ? own : '') }),
        }
      }),
      ownFolders,
    )
  const listed = async (files: PlatformFiles): Promise<string[]> => {
    const paths: string[] = []
    for await (const { path } of files.entries()) paths.push(path)
    return paths
  }
  const packed = async (files: PlatformFiles): Promise<string[]> => {
    const chunks: Uint8Array[] = []
    for await (const chunk of files.archive()) chunks.push(chunk)
    const names = execFileSync('tar', ['-t'], { input: Buffer.concat(chunks), encoding: 'utf8' })
      .trim()
      .split('\n')
    return [...new Set(names.map((name) => name.replace(/\/$/, '')))].sort()
  }

  it('have a directory for each', async () => {
    assert.deepEqual(['linux/arm64/v8', 'linux/arm/v7'].map(platformFolder), ['linux_arm64', 'linux_arm_v7'])
    await using files = await open({ 'linux/amd64': ['bin/a'], 'linux/arm64': ['bin/a', 'b'] }, true)
    const expected = ['linux_amd64', 'linux_amd64/bin', 'linux_amd64/bin/a', 'linux_arm64', 'linux_arm64/b']
    assert.deepEqual(await listed(files), [...expected, 'linux_arm64/bin', 'linux_arm64/bin/a'])
    assert.deepEqual(await packed(files), [...expected, 'linux_arm64/bin', 'linux_arm64/bin/a'])
    let text = ''
    for await (const chunk of files.read('linux_arm64/bin/a')) text += Buffer.from(chunk).toString()
    assert.equal(text, 'linux/arm64 bin/a')
  })

  it('are in the same directories if they should be, and have different names', async () => {
    const files = await open({ 'linux/amd64': ['a-b', 'a/z', 'c'], 'linux/arm64': ['a/b', 'd'] }, false)
    // A directory comes before its content, and that before names that only start like it.
    assert.deepEqual(await listed(files), ['a', 'a/b', 'a/z', 'a-b', 'c', 'd'])
    assert.deepEqual(await packed(files), ['a', 'a-b', 'a/b', 'a/z', 'c', 'd'])
    await files[Symbol.asyncDispose]()
    assert.deepEqual(closed, ['linux/amd64', 'linux/arm64'])
    closed.length = 0
    await assert.rejects(
      open({ 'linux/amd64': ['x/a'], 'linux/arm64': ['x/a'] }, false),
      /cannot overwrite x\/a from linux\/amd64 with linux\/arm64 when split option is disabled/,
    )
    assert.deepEqual(closed, ['linux/amd64', 'linux/arm64'])
  })

  it('can have statements about them, which replace files of their name', async () => {
    const root = join(folder, 'own')
    mkdirSync(root)
    for (const name of ['a', 'provenance.json']) writeFileSync(join(root, name), name)
    const held = { root, [Symbol.asyncDispose]: () => Promise.resolve() }
    const image = new ImageFiles(held, new AbortController().signal)
    const predicates = [
      { type: 'https://slsa.dev/provenance/v1', content: { a: 1 } },
      ...[1, 2].map((n) => ({ type: 'https://spdx.dev/Document', content: Buffer.from(`{"n":${n}}`) })),
    ]
    const fileLocation = { folder: '', prefix: '', modifiedMs: 5000 }
    const added = await StatementFiles.of(image, predicates, fileLocation)
    await using files = await PlatformFiles.open(
      [{ platform: 'linux/amd64', open: () => Promise.resolve({ files: image, added }) }],
      false,
    )
    assert.deepEqual(await listed(files), ['a', 'provenance.json', 'sbom-1.spdx.json', 'sbom.spdx.json'])
    let text = ''
    for await (const chunk of files.read('provenance.json')) text += Buffer.from(chunk).toString()
    const { predicateType, predicate, subject } = JSON.parse(text) as Record<string, object>
    assert.deepEqual([predicateType, predicate], ['https://slsa.dev/provenance/v1', { a: 1 }])
    const sha256 = (data: string): string => createHash('sha256').update(data).digest('hex')
    assert.deepEqual(
      subject,
      ['a', 'provenance.json'].map((name) => ({ name, digest: { sha256: sha256(name) } })),
    )
    const chunks: Uint8Array[] = []
    for await (const chunk of files.archive()) chunks.push(chunk)
    const target = join(folder, 'unpacked')
    mkdirSync(target)
    execFileSync('tar', ['-x', '-C', target], { input: Buffer.concat(chunks) })
    assert.equal(readFileSync(join(target, 'provenance.json'), 'utf8'), text)
    assert.equal(readFileSync(join(target, 'sbom-1.spdx.json'), 'utf8').endsWith('"predicate":{"n":2}}'), true)
  })
})
