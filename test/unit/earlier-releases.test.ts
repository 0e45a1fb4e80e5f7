import { strict as assert } from 'node:assert'
import { currentRelease, isAtLeast } from '#model/release.js'
import { searchFiles } from '../support/source/printed-commands.js'

/** The last one has the versions of another project's specification. */
const mayNameReleases = /^(src\/model\/upgrade\/|src\/node\/upgrade\/|agent\/engine\/containers\/cdi\/)/

describe('the source', () => {
  it('names an earlier release only in the converters of stored data', () => {
    const found = searchFiles(['agent', 'manager', 'src'], (file, text) =>
      (mayNameReleases.test(file) ? [] : (text.match(/(?<![\d.])0\.[1-9]\d*\.0(?!\.?\d)/g) ?? []))
        .filter((version) => !isAtLeast(version, currentRelease))
        .map((version) => `${file}: ${version}`),
    )
    assert.deepEqual(found, [])
  })
})
