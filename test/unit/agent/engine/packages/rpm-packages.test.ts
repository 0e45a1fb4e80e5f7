import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { cycloneDxDocument } from '#engine/build/attestations/cyclonedx.js'
import { findPackages, type ScannedFiles } from '#engine/packages/package-list.js'
import { readRpm } from '#engine/packages/rpm/packages.js'
import type { BuiltFile } from '#model/builds/built-file.js'

/**
 * Databases with `openssl` (of which the header fills several pages), `openssl-libs` and `tzdata`. rpm 4.18 wrote the one
 * of SQLite, and a killed program left the removal of `tzdata` in its log. rpm's library for `ndb` and `db5.3_load`
 * wrote the others.
 */
const data = (name: string): Buffer =>
  gunzipSync(readFileSync(new URL(`../../../../data/rpm/${name}.gz`, import.meta.url)))

describe('packages of rpm', () => {
  const openssl = { version: '1:3.0.7-24.el9', license: 'ASL 2.0', architecture: 'x86_64' }
  const source = { name: 'openssl', version: '1:3.0.7-24.el9' }
  const tzdata = {
    type: 'rpm',
    name: 'tzdata',
    version: '2024a-1.fc40',
    license: 'Public Domain',
    architecture: 'noarch',
    source: { name: 'tzdata', version: '2024a-1.fc40' },
  }
  const all = [
    { type: 'rpm', name: 'openssl', ...openssl, source },
    { type: 'rpm', name: 'openssl-libs', ...openssl, source },
    tzdata,
  ]
  const filesOf = (contents: Record<string, Buffer>, size?: number): ScannedFiles => ({
    async *entries() {
      for (const [path, content] of Object.entries(contents))
        yield await Promise.resolve({ path, kind: 'file', mode: 0o644, size: size ?? content.length } as BuiltFile)
    },
    async *read(path) {
      yield await Promise.resolve(contents[path] ?? Buffer.alloc(0))
    },
  })
  const release = Buffer.from('ID="rhel"\nVERSION_ID="9.4"\n')

  for (const [path, name] of [
    ['usr/lib/sysimage/rpm/rpmdb.sqlite', 'rpmdb.sqlite'],
    ['usr/lib/sysimage/rpm/Packages.db', 'Packages.db'],
    ['var/lib/rpm/Packages', 'Packages'],
  ] as const)
    it(`are read from ${path}`, async () => {
      const { packages, distribution } = await findPackages(filesOf({ [path]: data(name), 'etc/os-release': release }))
      assert.deepEqual(packages, all)
      const { components } = cycloneDxDocument('app', 'id', 0, { packages, ...(distribution && { distribution }) }) as {
        components: { purl?: string }[]
      }
      assert.equal(
        components[2]?.purl,
        'pkg:rpm/rhel/openssl-libs@3.0.7-24.el9?arch=x86_64&distro=rhel-9.4&epoch=1&upstream=openssl-3.0.7-24.el9.src.rpm',
      )
    })

  it('follow the log that a killed program left beside the database', async () => {
    const path = 'var/lib/rpm/rpmdb.sqlite'
    const log = data('rpmdb.sqlite-wal')
    const found = async (content: Buffer): Promise<unknown> =>
      (await findPackages(filesOf({ [path]: data('rpmdb.sqlite'), [`${path}-wal`]: content }))).packages
    assert.deepEqual(await found(log), all.slice(0, 2))
    // A transaction that was not written completely is ignored.
    assert.deepEqual(await found(log.subarray(0, log.length - 1)), all)
    log[200] = 255
    assert.deepEqual(await found(log), all)
  })

  it('are read from the list that images without rpm have', async () => {
    const line = 'openssl\t3.0.7-24.el9\t1\t2\tMicrosoft Corporation\t1\t9\tx86_64\t1\topenssl-3.0.7-24.el9.src.rpm\n'
    const { packages } = await findPackages(filesOf({ 'var/lib/rpmmanifest/container-manifest-2': Buffer.from(line) }))
    const { license: _, ...rest } = openssl
    assert.deepEqual(packages, [{ type: 'rpm', name: 'openssl', ...rest, source }])
  })

  it('are not silently left out if their database cannot be read', async () => {
    const refused = (path: string, content: Buffer, message: RegExp, size?: number) =>
      assert.rejects(findPackages(filesOf({ [path]: content }, size)), { kind: 'invalid', message })
    const errorPrefix = /the image's list of packages var\/lib\/rpm\/Packages cannot be read: /
    await refused(
      'var/lib/rpm/Packages',
      Buffer.from('text'),
      new RegExp(`${errorPrefix.source}it has an unknown format`),
    )
    for (const name of ['rpmdb.sqlite', 'Packages.db', 'Packages'])
      await refused('var/lib/rpm/Packages', data(name).subarray(0, 20_000), errorPrefix)
    await refused(
      'var/lib/dpkg/status',
      Buffer.from(''),
      /dpkg\/status cannot be read: it has over 67108864 bytes/,
      2 ** 30,
    )
    assert.deepEqual(readRpm(Buffer.alloc(0)), [], 'rpm creates an empty file first')
  })

  it('packages of damaged databases end the search, whatever byte is wrong', () => {
    for (const name of ['rpmdb.sqlite', 'Packages.db', 'Packages']) {
      const whole = data(name)
      for (let at = 16; at < whole.length; at += 1501) {
        const damaged = Buffer.from(whole)
        damaged.fill(255, at, at + 4)
        try {
          assert.ok(readRpm(damaged).length <= 10)
        } catch (thrown) {
          assert.ok(thrown instanceof Error)
        }
      }
    }
  })
})
