import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { examinePaths } from '#agent/data/path-states.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { pathAnswerWithinMs } from '#model/data/path-gap.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe("a node's answer about paths", () => {
  let root: string
  before(() => {
    root = mkdtempSync(join(tmpdir(), 'skep-paths-'))
    mkdirSync(join(root, 'empty/lost+found'), { recursive: true })
    writeFileSync(join(root, 'file'), '')
  })
  after(() => rmSync(root, { recursive: true }))

  it('tells files, empty directories and those with contents apart', async () => {
    const paths = ['file', 'empty', 'none', 'file/below'].map((name) => join(root, name))
    const states = await examinePaths({ files: userFilesHere, clock: new ManualClock() }, [...paths, '/proc'])
    assert.deepEqual(states, ['file', 'empty', 'missing', 'missing', 'share'])
  })

  it('comes although a file server hangs', async () => {
    const clock = new ManualClock()
    const find: typeof userFilesHere.find = (path) =>
      path === '/hangs' ? new Promise(() => undefined) : userFilesHere.find(path)
    const states = examinePaths({ files: { ...userFilesHere, find }, clock }, ['/hangs', join(root, 'file')])
    await new Promise((resolve) => setImmediate(resolve))
    await clock.advance(pathAnswerWithinMs)
    assert.deepEqual(await states, ['unknown', 'file'])
  })
})
