import { strict as assert } from 'node:assert'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ignoreRulesOf } from '#cli/build/build-context.js'
import { contextArchive } from '#cli/build/context-archive.js'
import type { ContextPart } from '#cli/build/context-files.js'
import { TarReader } from '#base/tar/reader.js'

describe("the archive of a build's context", () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-context-archive-'))))
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const part = (more: Partial<ContextPart> = {}): ContextPart => ({
    folder,
    prefix: '',
    ignore: '',
    always: [],
    ...more,
  })
  const entries = async (parts: ContextPart[], files = new Map<string, string>()): Promise<string[]> => {
    const reader = new TarReader(contextArchive(parts, files) as AsyncIterable<Buffer>)
    const found: string[] = []
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      const { type, mode, uid, gid, size } = entry
      const linkName = Buffer.from(entry.linkName, 'latin1').toString()
      const name = Buffer.from(entry.name, 'latin1').toString()
      const content = await reader.readAll(10_000_000, name)
      assert.equal(content.length, size)
      assert.deepEqual([uid, gid], [0, 0])
      found.push([type, mode.toString(8), name, size < 20 ? content.toString() : size, linkName].join(' ').trimEnd())
    }
    return found
  }

  it('takes the first line of a .dockerignore for a comment, also after a byte-order mark', async () => {
    writeFileSync(join(folder, '.dockerignore'), '\ufeff#notes\n.dockerignore\n')
    writeFileSync(join(folder, '#notes'), 'kept')
    assert.match((await entries([part({ ignore: ignoreRulesOf(folder, undefined) })])).join('\n'), /^.* #notes kept$/)
  })

  it('has all kinds of files with their modes, and belongs to root', async () => {
    mkdirSync(join(folder, 'd'), { mode: 0o750 })
    writeFileSync(join(folder, 'd/größe'), 'x')
    chmodSync(join(folder, 'd/größe'), 0o4755)
    linkSync(join(folder, 'd/größe'), join(folder, 'd/other'))
    symlinkSync('../gone', join(folder, 'd/link'))
    writeFileSync(join(folder, 'empty'), '')
    // Larger than the chunks of the archive, and just as large as one with its header.
    for (const size of [1_000_000, 262_144, 261_632]) writeFileSync(join(folder, `large-${size}`), Buffer.alloc(size))
    for (const name of ['empty', 'd/other']) utimesSync(join(folder, name), 5, 5)
    assert.deepEqual(await entries([part()], new Map([['extra/Dockerfile', 'FROM x']])), [
      'file 600 extra/Dockerfile FROM x',
      'directory 750 d/',
      'file 4755 d/größe x',
      'symlink 777 d/link  ../gone',
      'link 4755 d/other  d/größe',
      'file 644 empty',
      'file 644 large-1000000 1000000',
      'file 644 large-261632 261632',
      'file 644 large-262144 262144',
    ])
  })

  it('leaves out what is ignored, except the files that are always sent', async () => {
    for (const name of ['a', 'node_modules/kept', 'node_modules/x']) mkdirSync(join(folder, name), { recursive: true })
    for (const name of ['Dockerfile', 'a/b.md', 'a/c', 'node_modules/kept/file', 'node_modules/x/file'])
      writeFileSync(join(folder, name), '')
    const ignore = '# comment\n**/*.md\nnode_modules\n!node_modules/kept\nDockerfile\n'
    assert.deepEqual(await entries([part({ ignore, always: ['Dockerfile'], prefix: 'named' })]), [
      'directory 700 named/',
      'file 644 named/Dockerfile',
      'directory 755 named/a/',
      'file 644 named/a/c',
      'directory 755 named/node_modules/kept/',
      'file 644 named/node_modules/kept/file',
    ])
  })

  it('fails if a file becomes shorter while it is read', async () => {
    const path = join(folder, 'log')
    writeFileSync(path, Buffer.alloc(3_000_000))
    const archive = contextArchive([part()], new Map()) as AsyncIterable<Buffer>
    await assert.rejects(async () => {
      for await (const _ of archive) truncateSync(path, 10)
    }, /log' became shorter while it was read/)
  })
})
