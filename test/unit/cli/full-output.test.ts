import { strict as assert } from 'node:assert'
import { spawnSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { loadTypeScript } from '../../support/typescript-loader.js'

describe('a command whose output goes to a full disk', function () {
  this.timeout(120_000)

  it('fails with the cause', () => {
    const main = join(import.meta.dirname, '../../../src/cli/main.ts')
    const full = openSync('/dev/full', 'w')
    try {
      const { status, stderr } = spawnSync(process.execPath, [loadTypeScript, main, '--version'], {
        stdio: ['ignore', full, 'pipe'],
      })
      assert.match(`${status} ${String(stderr)}`, /^1 skep: cannot write the output: .*no space left on device/)
    } finally {
      closeSync(full)
    }
  })
})
