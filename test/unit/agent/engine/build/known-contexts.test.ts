import { strict as assert } from 'node:assert'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ContextIndex } from '#engine/build/context/context-index.js'
import { KnownContexts, type ContextContents } from '#engine/build/context/known-contexts.js'
import { tarEntry } from '#base/tar/writer.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the known contexts', () => {
  const contents = (files: number): ContextContents => {
    const index = new ContextIndex()
    for (let n = 0; n < files; n++) index.add(tarEntry({ name: `file-${n}` }), '')
    return { index, named: new Map(), ignored: '', dockerfile: '', removed: [] }
  }
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-contexts-'))
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('are those that were used last, up to a number of files', () => {
    const known = new KnownContexts(folder, new ManualClock(), { files: 10, archiveBytes: 10 })
    for (const key of ['a', 'b', 'c']) known.add(key, contents(3))
    known.get('a')
    known.add('c', contents(4))
    known.add('d', contents(3))
    assert.deepEqual(
      ['a', 'b', 'c', 'd'].filter((key) => known.get(key)),
      ['a', 'c', 'd'],
    )
    known.add('too large', contents(11))
    assert.deepEqual(
      ['a', 'c', 'd', 'too large'].filter((key) => known.get(key)),
      [],
    )
  })

  it('keep their archives up to a size, also for a build that has begun', async () => {
    const kept = join(folder, 'kept')
    const known = new KnownContexts(kept, new ManualClock(), { files: 10, archiveBytes: 10 })
    const archive = (bytes: number): string[] => {
      writeFileSync(join(folder, `${bytes}`), 'x'.repeat(bytes))
      return [join(folder, `${bytes}`)]
    }
    known.add('a', contents(1), archive(6))
    assert.deepEqual(known.linkArchives('a', join(folder, 'build')), [join(folder, 'build/earlier-0.tar')])
    known.add('b', contents(1), archive(5))
    known.add('too large', contents(1), archive(11))
    assert.deepEqual(
      ['a', 'b', 'too large'].map((key) => [
        known.get(key) !== undefined,
        known.linkArchives(key, join(folder, key)) !== undefined,
      ]),
      [
        [true, false],
        [true, true],
        [true, false],
      ],
    )
    assert.equal(readFileSync(join(folder, 'build/earlier-0.tar'), 'utf8').length, 6)
    assert.deepEqual(
      known.parts().map(({ entry }) => [entry.ID, entry.Type, entry.Size, entry.UsageCount]),
      [['b', 'source.local', 5, 2]],
    )
    for (const part of known.parts()) assert.ok(await part.remove())
    assert.deepEqual([known.parts(), readdirSync(kept)], [[], []])
  })
})
