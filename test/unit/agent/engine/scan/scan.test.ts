import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Distribution, FoundPackage } from '#engine/packages/package-list.js'
import { findGaps } from '#engine/scan/coverage.js'
import { openIndex } from '#engine/scan/index-writer.js'
import { findVulnerabilities } from '#engine/scan/scan.js'
import { zipOf } from '#test/support/images/zip.js'

describe('vulnerabilities of packages', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-scan-'))))
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const critical = { type: 'CVSS_V3', score: 'CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H' }
  const affected = (ecosystem: string, name: string, ...events: Record<string, string>[]) => [
    { package: { ecosystem, name }, ranges: [{ type: 'ECOSYSTEM', events }], versions: ['9.9'] },
  ]
  const record = (id: string, more: object) => ({ id, modified: '2026-01-02T00:00:00Z', ...more })
  const database = [
    record('DEBIAN-CVE-2026-1', {
      upstream: ['CVE-2026-1'],
      details: 'Reads too far.\nMore.',
      affected: affected('Debian:12', 'openssl', { introduced: '0' }, { fixed: '3.0.11-1~deb12u2' }),
    }),
    // Sums up two, one of which has a record of its own.
    record('DSA-1-1', {
      upstream: ['CVE-2026-1', 'CVE-2026-2'],
      affected: affected('Debian:12', 'openssl', { introduced: '0' }, { fixed: '3.0.11-1~deb12u3' }),
    }),
    record('CVE-2026-1', { severity: [critical], affected: [] }),
    record('GHSA-a', {
      aliases: ['CVE-2026-3'],
      summary: 'Runs code',
      database_specific: { severity: 'MODERATE' },
      affected: affected('npm', 'left', { introduced: '1.0.0' }, { fixed: '1.2.0' }, { introduced: '2.0.0' }),
    }),
    record('PYSEC-1', {
      aliases: ['CVE-2026-4'],
      affected: affected('PyPI', 'flask', { introduced: '0' }, { last_affected: '2.0' }),
    }),
    record('GHSA-b', {
      aliases: ['CVE-2026-4'],
      affected: affected('PyPI', 'flask', { introduced: '0' }, { fixed: '2.1' }),
    }),
    record('GHSA-gone', { withdrawn: '2026-01-01T00:00:00Z', affected: affected('npm', 'left', { introduced: '0' }) }),
    record('MAL-1', { affected: [{ package: { ecosystem: 'npm', name: 'right' }, versions: ['6.6.6'] }] }),
    record('GO-1', { affected: affected('Go', 'stdlib', { introduced: '0' }, { fixed: '1.22.2' }) }),
    record('RUSTSEC-1', { affected: affected('crates.io', 'left', { introduced: '0' }) }),
  ]
  const write = (name: string, records: readonly { id: string }[]): string => {
    const path = join(folder, name)
    writeFileSync(path, zipOf(Object.fromEntries(records.map((one) => [`${one.id}.json`, JSON.stringify(one)]))))
    return path
  }
  const indexPath = (): string => join(folder, 'index/advisories')
  const find = async (path: string, packages: FoundPackage[], version = '12') => {
    using index = await openIndex(path, indexPath(), () => undefined)
    return findVulnerabilities({ packages, distribution: { id: 'debian', version } }, index)
  }
  const libssl: FoundPackage = {
    type: 'deb',
    name: 'libssl3',
    version: '3.0.11-1~deb12u1',
    source: { name: 'openssl', version: '3.0.11-1~deb12u1' },
  }

  it('are found by source package, with the severity of the CVE and the version that is mended', async () => {
    const found = await find(write('all.zip', database), [libssl])
    assert.deepEqual(found, [
      {
        ID: 'CVE-2026-1',
        Aliases: ['DEBIAN-CVE-2026-1'],
        Severity: 'critical',
        Score: 9.8,
        PackageType: 'deb',
        Package: 'libssl3',
        Version: '3.0.11-1~deb12u1',
        FixedVersion: '3.0.11-1~deb12u2',
        Summary: 'Reads too far.',
      },
      {
        ID: 'DSA-1-1',
        Aliases: ['CVE-2026-1', 'CVE-2026-2'],
        Severity: 'critical',
        Score: 9.8,
        PackageType: 'deb',
        Package: 'libssl3',
        Version: '3.0.11-1~deb12u1',
        FixedVersion: '3.0.11-1~deb12u3',
        Summary: '',
      },
    ])
    assert.deepEqual(await find(join(folder, 'all.zip'), [libssl], '13'), [], 'another release')
  })

  it('vulnerabilities of languages are reported once, whichever databases know them', async () => {
    const packages: FoundPackage[] = [
      { type: 'npm', name: 'left', version: '1.1.9' },
      { type: 'npm', name: 'left', version: '1.2.0' },
      { type: 'npm', name: 'left', version: '2.5.0' },
      { type: 'npm', name: 'right', version: '6.6.6' },
      { type: 'npm', name: 'right', version: '6.6.7' },
      { type: 'pypi', name: 'flask', version: '2.0' },
      { type: 'golang', name: 'stdlib', version: '1.22.1' },
    ]
    assert.deepEqual(
      (await find(write('all.zip', database), packages)).map(
        ({ ID, Package, Version, Severity, FixedVersion = '' }) =>
          `${ID} ${Package} ${Version} ${Severity} ${FixedVersion}`,
      ),
      [
        'CVE-2026-3 left 1.1.9 medium 1.2.0',
        'CVE-2026-3 left 2.5.0 medium ',
        'CVE-2026-4 flask 2.0 unknown 2.1',
        'MAL-1 right 6.6.6 unknown ',
        'GO-1 stdlib 1.22.1 unknown 1.22.2',
      ],
    )
  })

  it('vulnerabilities of rpm packages are found by the source or the package, for the right product and release', async () => {
    const fixed = [{ introduced: '0' }, { fixed: '1:3.0.7-25.el9' }] as const
    const path = write('rpm.zip', [
      record('RHSA-1', { affected: affected('Red Hat:enterprise_linux:9::baseos', 'openssl-libs', ...fixed) }),
      record('RHSA-2', { affected: affected('Red Hat:rhel_eus:9.2::baseos', 'openssl-libs', ...fixed) }),
      record('RLSA-1', { affected: affected('Rocky Linux:9', 'openssl', ...fixed) }),
      record('ALSA-1', { affected: affected('AlmaLinux:9', 'openssl-libs', ...fixed) }),
      record('SUSE-SU-1', {
        affected: affected('SUSE:Linux Enterprise Module for Basesystem 15 SP5', 'openssl', ...fixed),
      }),
      record('openSUSE-SU-1', { affected: affected('openSUSE:Leap 15.5', 'openssl', ...fixed) }),
      record('OESA-1', { affected: affected('openEuler:24.03-LTS-SP1', 'openssl', ...fixed) }),
      record('AZL-1', { affected: affected('Azure Linux:3', 'openssl', ...fixed) }),
    ])
    using index = await openIndex(path, indexPath(), () => undefined)
    const found = (id: string, version: string, packageVersion = '1:3.0.7-24.el9', pack?: string): string[] => {
      const source = { name: 'openssl', version: packageVersion }
      const packages: FoundPackage[] = [{ type: 'rpm', name: 'openssl-libs', version: packageVersion, source }]
      const distribution = { id, version, ...(pack !== undefined && { pack }) }
      return findVulnerabilities({ packages, distribution }, index).map(({ ID }) => ID)
    }
    assert.deepEqual(found('rhel', '9.4'), ['RHSA-1'])
    assert.deepEqual(found('centos', '9'), ['RHSA-1'])
    assert.deepEqual(found('rhel', '9.4', '1:3.0.7-25.el9'), [])
    assert.deepEqual(found('rhel', '9.4', '4.0-1.el9'), ['RHSA-1'], 'the epoch counts first')
    assert.deepEqual(found('rhel', '8.9'), [])
    assert.deepEqual(found('rocky', '9.3'), ['RLSA-1'])
    assert.deepEqual(found('almalinux', '9.3'), ['ALSA-1'])
    assert.deepEqual(found('sles', '15.5'), ['SUSE-SU-1'])
    assert.deepEqual(found('sles', '15.4'), [])
    assert.deepEqual(found('opensuse-leap', '15.5'), ['openSUSE-SU-1'])
    assert.deepEqual(found('openeuler', '24.03', undefined, 'lts-sp1'), ['OESA-1'])
    assert.deepEqual(found('azurelinux', '3.0'), ['AZL-1'])
  })

  const scanWith = async (records: { id: string }[], packages: FoundPackage[], distribution?: Distribution) => {
    rmSync(indexPath(), { force: true })
    using index = await openIndex(write('all.zip', records), indexPath(), () => undefined)
    const list = { packages, ...(distribution && { distribution }) }
    const found = findVulnerabilities(list, index)
    const rated = found.map(({ ID, Severity }) => `${ID} ${Severity}`)
    return { rated, ...findGaps(list, index.description.ecosystems, found) }
  }
  const always = { introduced: '0' }

  it('are not known for ecosystems that the database lacks, and the scan says so', async () => {
    const gaps = async (packages: FoundPackage[], id?: string, version = ''): Promise<string> => {
      const both = [...affected('Go', 'one', always), ...affected('Maven', 'one', always)]
      const records = [...database, record('GHSA-both', { affected: both })]
      return (await scanWith(records, packages, id === undefined ? undefined : { id, version })).Unchecked?.join() ?? ''
    }
    assert.equal(await gaps([libssl, { type: 'npm', name: 'other', version: '1.0.0' }], 'debian', '12'), '')
    assert.equal(await gaps([]), '')
    const lacks = (name: string): string => `1 packages were not checked: the database has no advisories of ${name}`
    assert.equal(await gaps([libssl], 'debian', '13'), lacks('Debian:13'))
    assert.equal(await gaps([libssl], 'debian'), lacks('Debian:sid'))
    assert.equal(await gaps([libssl]), lacks('an unknown distribution'))
    assert.equal(await gaps([{ ...libssl, type: 'apk' }], 'alpine', '3.20.1'), lacks('Alpine:v3.20'))
    assert.equal(await gaps([{ ...libssl, type: 'rpm' }], 'fedora', '40'), lacks('fedora 40'))
    assert.equal(await gaps([{ type: 'maven', name: 'other', version: '1' }]), lacks('Maven'))
    assert.match(await gaps([], 'arch'), /^the packages of arch were not checked/)
  })

  it('vulnerabilities of Ubuntu are found after the standard support of a release', async () => {
    const records = [
      record('UBUNTU-1', { severity: [critical], affected: affected('Ubuntu:Pro:20.04:LTS', 'openssl', always) }),
      record('UBUNTU-2', { affected: affected('Ubuntu:Pro:FIPS:20.04:LTS', 'openssl', always) }),
    ]
    const found = await scanWith(records, [libssl], { id: 'ubuntu', version: '20.04' })
    assert.deepEqual(found, { rated: ['UBUNTU-1 critical'] })
  })

  it('vulnerabilities of AlmaLinux have the rating in their summary', async () => {
    const alma = record('ALSA-2026:1', {
      summary: 'Important: squid security update',
      related: ['CVE-2026-7'],
      affected: affected('AlmaLinux:9', 'squid', always),
    })
    const squid: FoundPackage = { type: 'rpm', name: 'squid', version: '7:5.5-5.el9' }
    assert.deepEqual(await scanWith([alma], [squid], { id: 'almalinux', version: '9.2' }), {
      rated: ['CVE-2026-7 high'],
    })
  })

  it('vulnerabilities of Go have the ratings of other databases, or count as not checked', async () => {
    const go = [
      record('GO-1', { aliases: ['CVE-2026-8'], affected: affected('Go', 'stdlib', always) }),
      record('GO-2', { aliases: ['GHSA-c'], affected: affected('Go', 'stdlib', always) }),
    ]
    const stdlib: FoundPackage = { type: 'golang', name: 'stdlib', version: '1.19.0' }
    const several = record('DSA-1', { upstream: ['CVE-2026-8', 'CVE-2026-9'], severity: [critical] })
    const alone = await scanWith([...go, several], [stdlib])
    assert.deepEqual(alone.rated, ['CVE-2026-8 unknown', 'GO-2 unknown'])
    assert.match(alone.Unchecked?.join() ?? '', /^2 vulnerabilities were not rated/)
    const others = [
      record('DEBIAN-CVE-2026-8', { upstream: ['CVE-2026-8'], severity: [critical] }),
      record('GHSA-c', { database_specific: { severity: 'LOW' } }),
    ]
    assert.deepEqual(await scanWith([...go, ...others], [stdlib]), { rated: ['CVE-2026-8 critical', 'GO-2 low'] })
  })

  it('are found for a listed version outside of the ranges', async () => {
    const listed = record('PYSEC-2', { affected: affected('PyPI', 'flask', always, { fixed: '2.1' }) })
    const found = await scanWith([listed], [{ type: 'pypi', name: 'flask', version: '9.9' }])
    assert.deepEqual(found, { rated: ['PYSEC-2 unknown'] })
    const [entry] = affected('PyPI', 'flask', always, { fixed: '2.1' })
    const versions = Array.from({ length: 50 }, (_, minor) => (minor === 25 ? '9.9' : `1.${minor}`))
    const long = record('PYSEC-2', { affected: [{ ...entry, versions }] })
    assert.deepEqual(await scanWith([long], [{ type: 'pypi', name: 'flask', version: '9.9' }]), found)
  })

  it('vulnerabilities of Python are found however an advisory spells the name', async () => {
    const spelled = record('GHSA-d', { affected: affected('PyPI', 'PDFMiner.six', always) })
    const found = await scanWith([spelled], [{ type: 'pypi', name: 'pdfminer-six', version: '1.0' }])
    assert.deepEqual(found, { rated: ['GHSA-d unknown'] })
  })

  it('have the higher severity of two advisories, and the fixed version that one of them knows', async () => {
    const rated = (id: string, severity: string, ...fixed: { fixed: string }[]) =>
      record(id, {
        aliases: ['CVE-2026-5'],
        database_specific: { severity },
        affected: affected('npm', 'left', always, ...fixed),
      })
    const path = write('all.zip', [rated('GHSA-e', 'LOW', { fixed: '2.0.0' }), rated('GHSA-f', 'CRITICAL')])
    const found = await find(path, [{ type: 'npm', name: 'left', version: '1.0.0' }])
    assert.deepEqual(
      found.map(({ Severity, FixedVersion }) => [Severity, FixedVersion]),
      [['critical', '2.0.0']],
    )
  })

  it('are looked up in an index, which follows the files of the database', async () => {
    const path = write('all.zip', database)
    let read = 0
    const open = (database: string) => openIndex(database, indexPath(), () => read++)
    ;(await open(path))[Symbol.dispose]()
    assert.equal(read, database.length)
    {
      using index = await open(path)
      assert.equal(read, database.length, 'it was read again')
      assert.deepEqual([index.description.advisories, index.description.modified], [7, '2026-01-02T00:00:00Z'])
    }
    // A directory may have several exports, also as JSON with a byte-order mark, and some records twice.
    writeFileSync(join(folder, 'more.JSON'), `\ufeff${JSON.stringify([database[3], { ...database[8], id: 'GO-2' }])}`)
    {
      using index = await open(folder)
      assert.equal(index.advisories('npm', 'left').length, 1)
      assert.deepEqual(
        index.advisories('Go', 'stdlib').map(({ id }) => id),
        ['GO-1', 'GO-2'],
      )
      assert.deepEqual(index.advisories('Go', 'std'), [])
    }
    // Release 0.1.0 wrote the format 2.
    writeFileSync(indexPath(), readFileSync(indexPath(), 'latin1').replace('{"format":3', '{"format":2'), 'latin1')
    read = 0
    ;(await open(folder))[Symbol.dispose]()
    assert.equal(read, database.length + 2)
    writeFileSync(indexPath(), 'damaged')
    using index = await open(folder)
    assert.equal(index.advisories('npm', 'left').length, 1)
  })

  it('need a database that can be read', async () => {
    const open = (path: string) => openIndex(path, indexPath(), () => undefined)
    await assert.rejects(open(join(folder, 'none')), /the vulnerability database \S+none does not exist/)
    await assert.rejects(open(folder), /has no files: download .* all.zip/)
    writeFileSync(join(folder, 'a.zip'), 'not a zip')
    await assert.rejects(open(folder), /the vulnerability database \S+a.zip cannot be read/)
    writeFileSync(join(folder, 'a.zip'), zipOf({ 'X-1.json': '{' }))
    await assert.rejects(open(folder), /a.zip cannot be read: X-1.json: /)
  })
})
