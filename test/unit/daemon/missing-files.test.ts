import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findMissingFiles } from '#daemon/missing-files.js'
import { hostPrograms } from '#model/hosts/host-programs.js'

describe('the repeated search for a program', () => {
  let root: string
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'skep-programs-'))
  })
  afterEach(() => rmSync(root, { recursive: true }))

  for (const [kind, entryIn] of Object.entries({
    'a program': (): string => 'some-tool',
    'a file': (folder: string): string => `${folder}/*/some-tool`,
  }))
    it(`notices when ${kind} moves, goes and returns`, async () => {
      const [first, second] = [join(root, 'first'), join(root, 'second')]
      for (const folder of [first, second]) mkdirSync(folder)
      const files = [[entryIn(root)]]
      const findMissing = (): Promise<string[][]> =>
        findMissingFiles({ ...hostPrograms.init, files }, { PATH: `${first}:${second}` })
      const install = (): void => writeFileSync(join(first, 'some-tool'), '', { mode: 0o755 })
      install()
      assert.deepEqual(await findMissing(), [])
      renameSync(join(first, 'some-tool'), join(second, 'some-tool'))
      assert.deepEqual(await findMissing(), [])
      rmSync(join(second, 'some-tool'))
      assert.deepEqual(await findMissing(), files)
      install()
      assert.deepEqual(await findMissing(), [])
    })
})
