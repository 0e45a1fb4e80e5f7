import { strict as assert } from 'node:assert'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { updateLines, updateUnedited, writeGenerated } from '#engine/containers/files/generated-file.js'

describe('a generated file of a container', () => {
  let folder: string
  let path: string
  const text = (): string => readFileSync(path, 'utf8')
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-generated-'))
    path = join(folder, 'hosts')
    writeGenerated(path, 'one\ntwo\n')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('keeps the user’s changes when other lines are updated', () => {
    writeFileSync(path, 'two\nmine')
    updateLines(path, 'one\nthree\n')
    assert.equal(text(), 'mine\nthree\n')
    updateLines(path, 'one\nthree\n')
    updateLines(path, 'one\nfour\n')
    assert.equal(text(), 'mine\nfour\n')
    writeGenerated(path, 'one\n')
    assert.equal(text(), 'one\n')
  })

  it('is updated until a user edits it', () => {
    updateUnedited(path, 'three\n')
    assert.equal(text(), 'three\n')
    appendFileSync(path, 'mine\n')
    updateUnedited(path, 'four\n')
    assert.equal(text(), 'three\nmine\n')
  })

  it('is updated if its copy is missing', () => {
    for (const update of [updateLines, updateUnedited]) {
      rmSync(`${path}.generated`, { force: true })
      update(path, 'three\n')
      assert.equal(text(), 'three\n')
    }
  })
})
