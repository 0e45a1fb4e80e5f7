import { strict as assert } from 'node:assert'
import { findOutdatedComponents, type HostVersions } from '#daemon/outdated-components.js'
import { hasFileTypes } from '#engine/kernel/file-types.js'

describe('old parts of a host', () => {
  const good: HostVersions = {
    kernel: '6.12.57+deb13-amd64',
    runtime: { name: 'crun', version: '1.8.1' },
    dataRoot: { path: '/var/lib/skep', hasFileTypes: true },
  }
  const runc = (version: string): string =>
    findOutdatedComponents({ ...good, runtime: { name: 'runc', version } }).join()

  it('are named with their remedy', () => {
    assert.deepEqual(findOutdatedComponents(good), [])
    assert.match(
      findOutdatedComponents({ ...good, kernel: '4.18.0-553.el8.x86_64' }).join(),
      /^Linux 4\.18.*install Linux 5\.3/,
    )
    assert.match(
      findOutdatedComponents({ ...good, dataRoot: { path: '/data', hasFileTypes: false } }).join(),
      /^\/data .*mkfs\.xfs -n ftype=1/,
    )
  })

  it('are releases of runc from before the fix of each series', () => {
    for (const version of ['1.1.5+ds1', '1.2.7', '1.3.2', '1.0.0-rc95']) {
      assert.match(runc(version), /install crun, or runc 1\.2\.8, 1\.3\.3 or later$/, version)
    }
    for (const version of ['1.2.8', '1.3.3+ds1', '1.4.0', '2.0.0']) assert.equal(runc(version), '', version)
  })

  it('are not the file systems that tests run on', () => assert(hasFileTypes(import.meta.dirname)))
})
