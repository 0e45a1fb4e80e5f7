import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec, type ExecResult } from '#sys/exec.js'
import { programsFolder } from '../lab/lab-paths.js'

describe('"skepd --validate"', function () {
  this.timeout(120_000)
  let folder: string
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-config-'))
  })
  after(() => rmSync(folder, { recursive: true }))

  function validate(config: object): Promise<ExecResult> {
    const file = join(folder, 'daemon.json')
    writeFileSync(file, JSON.stringify(config))
    return exec(process.execPath, [join(programsFolder, 'skepd'), '--validate', '--config-file', file])
  }

  it('passes a duration with a unit, and fails one that the daemon would only warn of', async () => {
    assert.equal((await validate({ 'keep-moved-volumes': '336h' })).stdout, 'configuration OK\n')
    const { code, stdout, stderr } = await validate({ 'keep-moved-volumes': 14 })
    assert.deepEqual([code, stdout], [1, ''])
    assert.match(stderr, /14 .* would mean nanoseconds/)
  })
})
