import { strict as assert } from 'node:assert'
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { contextFiles } from '#cli/build/context-files.js'
import { listContext } from '#cli/build/context-key.js'
import { SentContexts } from '#cli/build/context-listing.js'

describe("the key of a context's content", () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-context-key-'))))
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  /** Long after the last change. */
  const laterMs = Date.now() + 3_600_000
  const key = (nowMs = laterMs): string | undefined =>
    listContext([{ folder, prefix: '', ignore: 'ignored*', always: [] }], nowMs)?.key

  it('changes with every file that is sent, and only then', () => {
    mkdirSync(join(folder, 'a'))
    const file = join(folder, 'a/file')
    writeFileSync(file, 'one')
    const seen = new Set([key()])
    const changes: Record<string, () => void> = {
      'the same size and time': () => {
        const { atime, mtime } = statSync(file)
        writeFileSync(file, 'two')
        utimesSync(file, atime, mtime)
      },
      mode: () => chmodSync(file, 0o600),
      'new file': () => writeFileSync(join(folder, 'b'), ''),
      link: () => symlinkSync('a', join(folder, 'c')),
      'another name': () => linkSync(file, join(folder, 'd')),
      "a folder's mode": () => chmodSync(join(folder, 'a'), 0o700),
      'removed file': () => rmSync(join(folder, 'b')),
    }
    for (const [what, change] of Object.entries(changes)) {
      change()
      const now = key()
      assert.ok(now !== undefined && !seen.has(now), what)
      seen.add(now)
      writeFileSync(join(folder, `ignored ${what}`), '')
      assert.equal(key(), now, `an ignored file after: ${what}`)
    }
  })

  it('is kept with a listing, which tells what has not changed', async () => {
    const sent = new SentContexts(join(folder, 'ignored-sent'))
    const parts = [{ folder, prefix: '', ignore: 'ignored*', always: [] }]
    for (const name of ['same', 'other', 'line\nbreak']) writeFileSync(join(folder, name), 'one')
    const listing = must(listContext(parts, laterMs), 'the files are old')
    await sent.save('here', listing)
    writeFileSync(join(folder, 'other'), 'two')
    writeFileSync(join(folder, 'new'), 'two')
    const earlier = must(sent.find('here'), 'it was saved')
    const files = [...contextFiles(parts)].flat()
    const unchanged = files.filter((file) => earlier.has(file)).map(({ name }) => name)
    assert.deepEqual(unchanged, ['line\nbreak', 'same'])
    assert.deepEqual([earlier.key, sent.keyOf('here'), sent.keyOf('there')], [listing.key, listing.key, undefined])

    const [file = ''] = readdirSync(join(folder, 'ignored-sent'))
    const path = join(folder, 'ignored-sent', file)
    const data = readFileSync(path)
    data.writeUInt8(data.readUInt8(data.length - 20) ^ 1, data.length - 20)
    writeFileSync(path, data)
    assert.equal(sent.find('here'), undefined)
    for (let n = 0; n < 25; n++) await sent.save(String(n), listing)
    assert.equal(readdirSync(join(folder, 'ignored-sent')).length, 20)
  })

  it('is missing if a file has just changed, because its next change could get the same time', () => {
    const file = join(folder, 'file')
    writeFileSync(file, '')
    const { ctimeMs } = statSync(file)
    assert.equal(key(ctimeMs + 10), undefined)
    assert.match(key(ctimeMs + 3_000) ?? '', /^[0-9a-f]{64}$/)
  })
})
