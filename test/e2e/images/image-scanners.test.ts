import { strict as assert } from 'node:assert'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { readlinkSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { hostPlatform } from '#engine/image/descriptor.js'
import { findDatabase } from '#engine/scan/database.js'
import { findProgram } from '#engine/runtime/programs.js'
import { execOk } from '#sys/exec.js'
import { readIfPresent } from '#sys/files.js'
import { eventually } from '../../support/eventually.js'
import { toolEnvironment, toolOrSkip } from '../../support/images/field-tools.js'
import { ociLayout } from '../../support/images/image-archive.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { RegistryHost } from '../../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'
import { zipOf } from '../../support/images/zip.js'
import { skipBecause } from '../../support/skip.js'

describe('scans by grype and Trivy', function () {
  this.timeout(120_000)
  const signal = new AbortController().signal
  const data = join(import.meta.dirname, '../../data/scanners')
  const leftPad = '{"name":"left-pad","version":"1.2.0"}'
  const files = [
    { name: 'etc/os-release', content: 'ID=debian\nVERSION_ID="12"\n' },
    { name: 'etc/debian_version', content: '12.5\n' },
    {
      name: 'var/lib/dpkg/status',
      content: 'Package: libc6\nStatus: install ok installed\nSource: glibc\nVersion: 2.36-9\n',
    },
    { name: 'one/node_modules/left-pad/package.json', content: leftPad },
    { name: 'two/node_modules/left-pad/package.json', content: leftPad },
  ]
  const expected = [
    {
      ID: 'CVE-2026-0003',
      Aliases: ['GHSA-aaaa-bbbb-cccc'],
      Severity: 'high',
      Score: 7.5,
      PackageType: 'npm',
      Package: 'left-pad',
      Version: '1.2.0',
      FixedVersion: '1.3.0',
      Summary: 'Pads too much',
    },
    {
      ID: 'CVE-2026-0001',
      Aliases: [],
      Severity: 'medium',
      PackageType: 'deb',
      Package: 'libc6',
      Version: '2.36-9',
      Summary: 'Overflow in glibc',
    },
  ]

  let folder: string
  let clock: ManualClock
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-scanners-'))
    clock = new ManualClock()
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  async function load(host: RegistryHost, name: string, layer: { name: string; content: string | Buffer }[]) {
    const archive = tarOf(...ociLayout(name, [{ architecture: hostPlatform().architecture, layers: [layer] }]))
    await host.images.load(Readable.from([archive]), { quiet: true }, () => undefined, signal)
  }

  async function hostWith(database: string, environment = toolEnvironment): Promise<RegistryHost> {
    const host = await RegistryHost.open(clock, { scan: { database, environment, limit: 'high' } })
    await load(host, 'app:1', files)
    return host
  }

  async function writeGrypeDatabase(more = ''): Promise<string> {
    const path = join(folder, 'vulnerability.db')
    rmSync(path, { force: true })
    const program = 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.stdin.read())'
    await execOk('python3', ['-c', program, path], { input: readFileSync(join(data, 'grype.sql'), 'utf8') + more })
    return path
  }

  const create = (host: RegistryHost): Promise<void> => host.scans.requireWithinLimit('app:1', undefined, signal)

  it('grype finds vulnerabilities with a downloaded archive, and a damaged database allows nothing', async function () {
    await toolOrSkip(this, 'grype')
    await writeGrypeDatabase()
    const archive = join(folder, 'vulnerability-db_v6.1.4_2026-01-02T03:04:05Z_1767323045.tar.xz')
    const pack = () => execOk('tar', ['--force-local', '-C', folder, '-cJf', archive, 'vulnerability.db'])
    await pack()
    await using host = await hostWith(archive)
    const found = await host.scans.scan('app:1', {}, signal)
    assert.deepEqual([found.Vulnerabilities, found.Unchecked], [expected, undefined])
    assert.deepEqual([found.Scanner, found.Database.ModifiedAt], ['grype', '2026-01-02T03:04:05.000Z'])
    await assert.rejects(create(host), /was refused: it has vulnerabilities \(1 high\)/)

    // grype itself passes over a record that it cannot read.
    await writeGrypeDatabase("UPDATE blobs SET value = '{' WHERE id = 13;")
    await pack()
    await assert.rejects(
      create(host),
      /grype cannot scan the image with the database .*tar\.xz: unable to fetch package records/,
    )
    writeFileSync(archive, 'half a download')
    await assert.rejects(create(host), /the vulnerability database .*tar\.xz cannot be read as one of grype: /)
    assert.deepEqual(readdirSync(join(host.root, 'vulnerabilities')), ['scanner'])
  })

  it('Trivy finds the same, and a damaged or incomplete database allows nothing', async function () {
    await toolOrSkip(this, 'trivy')
    copyFileSync(join(data, 'trivy-db.tar.gz'), join(folder, 'db.tar.gz'))
    await using host = await hostWith(folder)
    const lines: string[] = []
    const found = await host.scans.scan('app:1', { onProgress: (line) => lines.push(line) }, signal)
    assert.deepEqual(found.Vulnerabilities, expected)
    assert.deepEqual([found.Scanner, found.Database.ModifiedAt], ['trivy', '2026-01-02T03:04:05.000Z'])

    await load(host, 'java:1', [{ name: 'a.jar', content: zipOf({ 'A.class': 'a' }) }])
    await assert.rejects(
      host.scans.scan('java:1', { onProgress: (line) => lines.push(line) }, signal),
      /the image has Java archives: name a directory that also has Trivy's javadb.tar.gz/,
    )
    assert.deepEqual(lines, ['Importing the database of trivy'])

    await execOk('tar', ['-C', folder, '-xf', join(folder, 'db.tar.gz')])
    writeFileSync(join(folder, 'trivy.db'), '')
    await assert.rejects(create(host), /cannot be read as one of trivy: trivy.db is missing or empty/)
    writeFileSync(join(folder, 'trivy.db'), 'x'.repeat(50_000))
    await assert.rejects(create(host), /trivy cannot scan the image with the database .*invalid database/)
    assert.ok(existsSync(join(folder, 'trivy.db')))
  })

  for (const name of ['grype', 'trivy'] as const)
    it(`${name} tells which distributions it has not checked, and their images are refused`, async function () {
      await toolOrSkip(this, name)
      await using host = await hostWith(name === 'grype' ? await writeGrypeDatabase() : join(data, 'trivy-db.tar.gz'))
      const packages = files.filter((file) => file.name === 'var/lib/dpkg/status')
      await load(host, 'unknown:1', packages)
      await load(host, 'testing:1', [
        { name: 'etc/os-release', content: 'ID=debian\nVERSION_CODENAME=forky\n' },
        { name: 'etc/debian_version', content: 'forky/sid\n' },
        ...packages,
      ])
      for (const image of ['unknown:1', 'testing:1'])
        await assert.rejects(host.scans.requireWithinLimit(image, undefined, signal), /could not be checked for vuln/)
      await load(host, 'scratch:1', [{ name: 'program', content: 'text' }])
      await host.scans.requireWithinLimit('scratch:1', undefined, signal)
    })

  it('refuse containers while the program is missing', async function () {
    if (await findProgram('grype', {}))
      skipBecause(this, 'grype is installed for the whole machine, so it cannot be hidden')
    await using host = await hostWith(await writeGrypeDatabase(), { PATH: '' })
    await assert.rejects(create(host), /vulnerability.db needs the program grype: install it in \/usr\/local\/bin/)
  })

  it('run without the network of the host, and are ended if they hang', async () => {
    const pidFile = join(folder, 'pid')
    writeFileSync(join(folder, 'grype'), `#!/bin/sh\necho $$ >${pidFile}\nexec /bin/sleep 600\n`, { mode: 0o755 })
    await using host = await hostWith(await writeGrypeDatabase(), { PATH: folder })
    const refused = assert.rejects(create(host), /grype did not finish within 20 minutes with the database/)
    await eventually('the scanner runs', () => readIfPresent(pidFile)?.endsWith('\n') === true)
    const process = `/proc/${readFileSync(pidFile, 'utf8').trim()}`
    assert.notEqual(readlinkSync(`${process}/ns/net`), readlinkSync('/proc/self/ns/net'))
    assert.match(readFileSync(`${process}/limits`, 'utf8'), /Max file size +\d+ .*\nMax data size +\d+/)
    await clock.advance(20 * 60_000)
    await refused
    await eventually('the scanner has ended', () => !existsSync(process))
  })

  it('are chosen by the files of the database', () => {
    const chosen = (...names: string[]): string => {
      const own = mkdtempSync(join(folder, 'database-'))
      for (const name of names) {
        mkdirSync(join(own, name, '..'), { recursive: true })
        writeFileSync(join(own, name), '')
      }
      const { scanner } = findDatabase(own)
      return scanner ? [scanner.name, ...scanner.files.map((file) => file.slice(own.length + 1))].join(' ') : 'OSV'
    }
    assert.equal(chosen('5/vulnerability.db', '6/vulnerability.db', '6/import.json'), 'grype 6/vulnerability.db')
    const [older, newer] = ['vulnerability-db_v6.9.0_2026-01-02.tar.zst', 'vulnerability-db_v6.10.0_2026-02-01.tar.zst']
    assert.equal(chosen(older, newer, 'latest.json'), `grype ${newer}`)
    assert.equal(chosen('db/trivy.db', 'java-db/trivy-java.db'), 'trivy db/trivy.db java-db/trivy-java.db')
    assert.equal(chosen('db.tar.gz', 'javadb.tar.gz'), 'trivy db.tar.gz javadb.tar.gz')
    assert.equal(chosen('Debian.zip', 'db.tar.gz'), 'OSV')
    assert.equal(chosen('own.json', 'backup.tar.gz'), 'OSV')
    assert.throws(() => chosen(), /has no files: download the database of grype or Trivy/)
  })
})
