import { strict as assert } from 'node:assert'
import { existsSync, readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { exec } from '#sys/exec.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import { fromCondaForge, skipWithout } from '../support/skip.js'

describe('the workflows for GitHub', () => {
  it('pass actionlint', async function () {
    const tools = join(repositoryRoot, '.cache/actionlint/bin')
    if (!existsSync(join(tools, 'actionlint'))) skipWithout(this, 'actionlint', fromCondaForge)
    const files = readdirSync(join(repositoryRoot, '.github/workflows')).map((name) => `.github/workflows/${name}`)
    const env = { PATH: [tools, process.env['PATH']].join(delimiter) }
    const { code, stdout, stderr } = await exec(join(tools, 'actionlint'), files, { cwd: repositoryRoot, env })
    assert.equal(code, 0, stdout + stderr)
  })
})
