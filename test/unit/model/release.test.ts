import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { currentRelease, isAtLeast, releaseBefore } from '#model/release.js'

describe('release numbers', () => {
  it('has the version of package.json as the current release', () => {
    const manifest = readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')
    assert.equal((JSON.parse(manifest) as { version: string }).version, currentRelease)
  })

  for (const [version, wanted, expected] of [
    ['0.1.0', '0.2.0', false],
    ['0.2.0', '0.2.0', true],
    ['0.10.0', '0.2.0', true],
    ['0.1.9', '0.2.0', false],
    ['1.0.0', '0.9.9', true],
    ['0.2.0-rc.1', '0.2.0', true],
    ['dev', currentRelease, true],
    ['dev', '999.0.0', false],
  ] as const) {
    it(`says that ${version} is ${expected ? 'at least' : 'before'} ${wanted}`, () =>
      assert.equal(isAtLeast(version, wanted), expected))
  }

  it('runs beside the minor release before it', () => {
    assert.deepEqual(['0.4.0', '0.4.7', '0.10.0-rc.1'].map(releaseBefore), ['0.3.0', '0.3.0', '0.9.0'])
  })
})
