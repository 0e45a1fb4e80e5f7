import { strict as assert } from 'node:assert'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { exec } from '#sys/exec.js'
import { skipWithout } from '#test/support/skip.js'

const examples = join(import.meta.dirname, '../../../examples')

describe('the units for systemd', () => {
  it('are accepted by it without a warning', async function () {
    this.timeout(60_000)
    const analyze = await findProgram('systemd-analyze', process.env)
    if (analyze === undefined) skipWithout(this, 'systemd-analyze', 'install systemd')
    for (const [units, ...flags] of [['systemd'], ['systemd-user', '--user']] as const) {
      const folder = mkdtempSync(join(tmpdir(), 'units-'))
      try {
        const paths = readdirSync(join(examples, units)).map((name) => {
          const text = readFileSync(join(examples, units, name), 'utf8')
          writeFileSync(join(folder, name), text.replace('/usr/local/bin/skepd', process.execPath))
          return join(folder, name)
        })
        const env = { ...process.env, XDG_RUNTIME_DIR: folder }
        const { code, stderr } = await exec(analyze, ['verify', '--man=no', ...flags, ...paths], { env })
        const ours = stderr.split('\n').filter((line) => line.includes('skep'))
        assert.deepEqual([code, ours], [0, []])
      } finally {
        rmSync(folder, { recursive: true })
      }
    }
  })
})
