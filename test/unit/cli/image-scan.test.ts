import { strict as assert } from 'node:assert'
import type { ImageScan } from '#model/engine-api/image-scan.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('the exit code of image scan', () => {
  const gap = { Unchecked: ['1 packages were not checked'] }
  const high = { ID: 'CVE-2026-1', Aliases: [], PackageType: 'npm', Package: 'left', Version: '1', Summary: '' }
  const cases: [what: string, flags: string, scan: Partial<ImageScan>, code: number][] = [
    ['an image without vulnerabilities', '--fail-on high', {}, 0],
    ['an unchecked image', '--fail-on high', gap, 1],
    ['an unchecked image that is allowed', '--fail-on high --allow-unchecked', gap, 0],
    ['an unchecked image without --fail-on', '--fixed', gap, 0],
    ['a vulnerability beside a gap', '--fail-on high', { ...gap, Vulnerabilities: [{ ...high, Severity: 'high' }] }, 2],
  ]
  for (const [what, flags, scan, expected] of cases)
    it(`is ${expected} for ${what}`, async () => {
      const aux = { Distribution: '', Packages: 1, Database: { ModifiedAt: '' }, Vulnerabilities: [], ...scan }
      await using daemon = await FakeDaemon.start({ 'POST /skep/v1/images/app/scan': { aux } })
      const { code, stderr } = await runLine(`image scan ${flags} app`, { host: daemon.host })
      assert.equal(code, expected, stderr)
      assert.equal(stderr.includes('or --allow-unchecked'), expected === 1, stderr)
    })
})
