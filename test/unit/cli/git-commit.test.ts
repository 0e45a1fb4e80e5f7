import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readGitCommit } from '#cli/stack/git-commit.js'

describe('the git commit of a directory', () => {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1' }
  let folder: string
  const git = (...words: string[]): string =>
    execFileSync('git', ['-C', folder, '-c', 'user.name=a', '-c', 'user.email=a@example.com', ...words], {
      env,
      stdio: 'pipe',
    })
      .toString()
      .trim()

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-git-'))
    mkdirSync(join(folder, 'deploy'))
    writeFileSync(join(folder, 'deploy/compose.yml'), 'one')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  function commitAll(): string {
    git('init')
    git('add', '.')
    git('commit', '-m', 'one')
    return git('rev-parse', 'HEAD')
  }

  it('is marked if a file has changed or is new', async () => {
    const commit = commitAll()
    assert.equal(await readGitCommit(join(folder, 'deploy'), env), commit)
    writeFileSync(join(folder, 'deploy/compose.yml'), 'other')
    assert.equal(await readGitCommit(join(folder, 'deploy'), env), `${commit}-dirty`)
    git('checkout', '.')
    writeFileSync(join(folder, 'new'), '')
    assert.equal(await readGitCommit(join(folder, 'deploy'), env), `${commit}-dirty`)
  })

  it("is absent without a repository, a commit or git, and in another user's repository", async () => {
    assert.equal(await readGitCommit(folder, env), undefined)
    git('init')
    assert.equal(await readGitCommit(folder, env), undefined)
    commitAll()
    assert.equal(await readGitCommit(folder, { PATH: folder }), undefined)
    assert.equal(await readGitCommit(folder, { ...env, GIT_TEST_ASSUME_DIFFERENT_OWNER: '1' }), undefined)
  })
})
