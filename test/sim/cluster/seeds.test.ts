import { strict as assert } from 'node:assert'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { loadTypeScript } from '../../support/typescript-loader.js'

describe('npm run sim', function () {
  this.timeout(180_000)

  it('runs a seed in a bundled program', async () => {
    const words = [loadTypeScript, join(import.meta.dirname, 'main.ts'), '--seeds', '1', '--turns', '0']
    const { stdout } = await promisify(execFile)(process.execPath, words)
    assert.match(stdout, /^1 seeds from 1 on, 0 with a broken promise/)
  })
})
