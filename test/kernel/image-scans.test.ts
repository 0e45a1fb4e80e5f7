import { strict as assert } from 'node:assert'
import { upgradeScanSummary } from '#node/upgrade/small-records.js'
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { RecentEntries } from '#base/recent-entries.js'
import { hostPlatform } from '#engine/image/descriptor.js'
import { findDatabase } from '#engine/scan/database.js'
import type { ScanSummary } from '#engine/scan/image-scans.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { ociLayout } from '../support/images/image-archive.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

describe('scans of images', () => {
  const signal = new AbortController().signal
  const { architecture } = hostPlatform()
  const folders = ['etc', 'var', 'var/lib', 'var/lib/dpkg'].map((name) => ({ name, type: 'directory' as const }))
  const layers = [
    [
      ...folders,
      { name: 'etc/os-release', content: 'ID=debian\nVERSION_ID="12"\n' },
      { name: 'var/lib/dpkg/status', content: 'Package: libc6\nSource: glibc\nVersion: 2.36-9\n' },
    ],
  ]
  const advisory = (severity: string): string =>
    JSON.stringify({
      id: 'CVE-2026-1',
      modified: '2026-01-02T00:00:00Z',
      affected: [
        {
          package: { ecosystem: 'Debian:12', name: 'glibc' },
          ranges: [{ type: 'ECOSYSTEM', events: [{ introduced: '0' }] }],
          ecosystem_specific: { urgency: severity },
        },
      ],
    })

  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-scans-'))))
  afterEach(() => rmSync(folder, { recursive: true }))

  it('find the vulnerabilities of packages, and refuse containers above a limit', async () => {
    const database = join(folder, 'advisories.json')
    writeFileSync(database, advisory('medium'))
    await using host = await RegistryHost.open(new QuickClock(), { scan: { database, limit: 'high' } })
    const { images, scans, store } = host
    const archive = tarOf(...ociLayout('app:1', [{ architecture, layers }]))
    await images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
    const { id } = store.find('app:1')
    assert.equal(scans.countsOf(id), undefined)
    await scans.requireWithinLimit('app:1', undefined, signal)
    assert.deepEqual(scans.countsOf(id), { medium: 1 })

    // A container may ask for a lower limit than the host's, but not for a higher one.
    const labelled = (limit: string) =>
      scans.requireWithinLimit('app:1', undefined, signal, { 'skep.vulnerability-limit': limit })
    await assert.rejects(labelled('medium'), /\(1 medium\), and the label skep.vulnerability-limit is medium/)
    await assert.rejects(labelled('hi'), /invalid severity "hi" in the label skep.vulnerability-limit/)

    // A container created after a change of the database is checked with the new one.
    writeFileSync(database, advisory('high'))
    utimesSync(database, 1, 1)
    await assert.rejects(
      scans.requireWithinLimit('app:1', undefined, signal),
      /image app:1 was refused: it has vulnerabilities \(1 high\), and vulnerability-limit is high/,
    )
    await assert.rejects(labelled('critical'), /and vulnerability-limit is high/)
    const found = await scans.scan('app:1', {}, signal)
    assert.deepEqual(
      [found.Id, found.Distribution, found.Packages, found.Database.Advisories, found.Vulnerabilities[0]?.ID],
      [id, 'debian 12', 1, 1, 'CVE-2026-1'],
    )
    writeFileSync(database, '{')
    await assert.rejects(scans.requireWithinLimit('app:1', undefined, signal), /advisories.json cannot be read/)
    assert.deepEqual(host.snapshots.writables(), [])
  })

  it('refuse an image that the database does not cover, also after a scan by 0.1.0, unless that is allowed', async () => {
    const database = join(folder, 'advisories.json')
    writeFileSync(database, advisory('critical').replace('Debian:12', 'Debian:11'))
    const open = async (allowUnchecked: boolean, kv = new MemoryKeyValue()): Promise<RegistryHost> => {
      const host = await RegistryHost.open(new QuickClock(), { kv, scan: { database, limit: 'low', allowUnchecked } })
      const archive = tarOf(...ociLayout('app:1', [{ architecture, layers }]))
      await host.images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
      return host
    }
    await using lenient = await open(true)
    await lenient.scans.requireWithinLimit('app:1', undefined, signal)
    const { Id: id, Unchecked, Uncovered } = await lenient.scans.scan('app:1', {}, signal)
    const gap = '1 packages were not checked: the database has no advisories of Debian:12'
    assert.deepEqual([Unchecked, Uncovered, lenient.scans.uncheckedOf(id)], [[gap], 1, [gap]])

    const kv = new MemoryKeyValue()
    const earlier = new RecentEntries<ScanSummary>(kv.bucket('image-scans'), 1)
    await earlier.put(id, upgradeScanSummary({ source: findDatabase(database).source, counts: {} }))
    await using strict = await open(false, kv)
    assert.deepEqual(strict.scans.countsOf(id), {})
    await assert.rejects(strict.scans.requireWithinLimit('app:1', undefined, signal), {
      kind: 'forbidden',
      message:
        /could not be checked for vulnerabilities \(1 packages .* Debian:12\).* set "vulnerability-allow-unchecked"/,
    })
  })
})
