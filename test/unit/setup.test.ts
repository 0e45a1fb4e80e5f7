import { strict as assert } from 'node:assert'
import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync, copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { repositoryRoot } from '../lab/lab-paths.js'
import { copyForAllUsers } from '../lab/public-copy.js'
import { asRoot } from '../support/skip.js'

const nobody = 65534

asRoot(describe)("the set-up in a user's clone, after a run as root", () => {
  let clone: string
  beforeEach(() => (clone = mkdtempSync(join(tmpdir(), 'skep setup-'))))
  afterEach(() => rmSync(clone, { recursive: true }))

  for (const ofRoot of ['.cache', '.cache/results', 'dist/node_modules', 'dist/dashboard']) {
    it(`says how to get ${ofRoot} back`, () => {
      for (const path of ['scripts', 'bin', ofRoot]) mkdirSync(join(clone, path), { recursive: true })
      execFileSync('chmod', ['-R', 'a+rX', clone])
      for (const path of ['.', dirname(ofRoot)]) chownSync(join(clone, path), nobody, nobody)
      copyForAllUsers(join(repositoryRoot, 'scripts/setup.sh'), join(clone, 'scripts/setup.sh'))
      // The user may be unable to reach root's Node.js, of which the set-up has only checked the version by then.
      copyFileSync('/bin/true', join(clone, 'bin/node'))
      const { status, stderr } = spawnSync('bash', ['scripts/setup.sh'], {
        cwd: clone,
        env: { PATH: `${clone}/bin:/usr/bin:/bin` },
        uid: nobody,
        gid: nobody,
        encoding: 'utf8',
      })
      assert.equal(status, 1)
      assert.match(stderr, new RegExp(`/${ofRoot} belongs to another user.*sudo chown -R`))
    })
  }
})
