import { strict as assert } from 'node:assert'
import { copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { execOk } from '#sys/exec.js'

const script = resolve(import.meta.dirname, '../../scripts/prepare-packages.mjs')

describe('installing from git with npm', function () {
  this.timeout(300_000)
  let folder: string
  before(() => (folder = realpathSync(mkdtempSync(join(tmpdir(), 'skep-git-install-')))))
  after(() => rmSync(folder, { recursive: true, force: true }))

  it('installs programs that the package builds in "prepare", and replaces an older version', async () => {
    const repository = join(folder, 'repository')
    mkdirSync(join(repository, 'scripts'), { recursive: true })
    copyFileSync(script, join(repository, 'scripts/prepare-packages.mjs'))
    const manifest = {
      name: 'hive',
      version: '1.0.0',
      bin: { hive: 'dist/hive' },
      files: ['dist'],
      scripts: { prepare: 'node scripts/prepare-packages.mjs && sh build.sh' },
    }
    writeFileSync(join(repository, 'package.json'), JSON.stringify(manifest))
    const git = (...words: string[]): Promise<string> =>
      execOk('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...words], { cwd: repository })
    const offline = ['--offline', '--no-audit', '--no-fund', '--no-update-notifier', `--cache=${folder}/cache`]
    const prefix = join(folder, 'prefix')
    await git('init', '-q')
    for (const version of ['one', 'two']) {
      const build = `mkdir -p dist; printf '#!/bin/sh\\necho ${version}\\n' > dist/hive; chmod +x dist/hive`
      writeFileSync(join(repository, 'build.sh'), build)
      await git('add', '.')
      await git('commit', '-qm', version)
      await execOk('npm', ['install', '-g', ...offline, `--prefix=${prefix}`, `git+file://${repository}`])
      assert.equal((await execOk(join(prefix, 'bin/hive'), [])).trim(), version)
    }
  })
})
