import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { parse } from 'yaml'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { repositoryRoot } from '../lab/lab-paths.js'

interface Job {
  permissions: Record<string, string>
  steps: { name?: string; uses?: string; run?: string }[]
}

describe('the workflow for a tagged release', () => {
  const text = readFileSync(join(repositoryRoot, '.github/workflows/release.yml'), 'utf8')
  const { jobs } = parse(text) as { jobs: Record<string, Job> }
  let directory: string
  const at = (path: string): string => join(directory, path)
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'skep-workflow-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

  function runStep(name: string, tag: string): Promise<ExecResult> {
    const step = Object.values(jobs)
      .flatMap(({ steps }) => steps)
      .find((one) => one.name === name)
    const env = { PATH: [directory, process.env['PATH']].join(delimiter), GITHUB_REF_NAME: tag }
    return exec('bash', ['-ec', step?.run ?? assert.fail(`no step "${name}"`)], { cwd: directory, env })
  }

  it('refuses a tag that is not the version', async () => {
    writeFileSync(at('package.json'), '{ "version": "1.2.3" }')
    assert.equal((await runStep('Compare the tag with the version', 'v1.2.3')).code, 0)
    const { code, stderr } = await runStep('Compare the tag with the version', 'v1.2.30')
    assert.equal(code, 1)
    assert.match(stderr, /The tag is v1.2.30, but package.json has the version 1.2.3\./)
  })

  it('attaches the files with their checksums, and none if one is damaged', async () => {
    mkdirSync(at('release-1.2.3'))
    await execOk('sh', ['-c', 'echo one >a.deb; sha256sum a.deb >SHA256SUMS'], { cwd: at('release-1.2.3') })
    const attach = async (hasRelease: boolean): Promise<string> => {
      writeFileSync(at('gh'), `#!/bin/sh\n[ "$2" != view ] || exec ${hasRelease}\necho "gh $*"`, { mode: 0o755 })
      const { code, stdout } = await runStep('Attach the files to the release', 'v1.2.3')
      return `${code} ${/^gh .*/m.exec(stdout)?.[0]}`
    }
    assert.equal(await attach(true), '0 gh release upload v1.2.3 ./SHA256SUMS ./a.deb')
    assert.match(await attach(false), /^0 gh release create v1.2.3 --verify-tag .* .\/SHA256SUMS .\/a.deb$/)
    writeFileSync(at('release-1.2.3/a.deb'), 'two')
    assert.equal(await attach(false), '1 undefined')
  })

  it('lets no job write that has the code of the repository', () => {
    const withCode = Object.values(jobs).filter(({ steps }) => steps.some(({ uses }) => uses?.includes('/checkout@')))
    assert.deepEqual(
      withCode.map(({ permissions }) => permissions),
      [{ contents: 'read' }],
    )
  })
})
