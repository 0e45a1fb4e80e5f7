import { strict as assert } from 'node:assert'
import { readJar } from '#engine/packages/jar-packages.js'
import { findPackages, type ScannedFiles } from '#engine/packages/package-list.js'
import { spdxDocument } from '#engine/build/attestations/spdx.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import { zipOf } from '#test/support/images/zip.js'

describe('the list of packages of an image', () => {
  const filesOf = (contents: Record<string, string | Buffer>): ScannedFiles => ({
    async *entries() {
      for (const [path, content] of Object.entries(contents)) {
        const file = { path, kind: 'file', mode: path.startsWith('bin/') ? 0o755 : 0o644, size: content.length }
        yield await Promise.resolve(file as BuiltFile)
      }
    },
    async *read(path) {
      const data = Buffer.from(contents[path] ?? '')
      // Small chunks divide what is searched for.
      for (let at = 0; at < data.length; at += 50) yield await Promise.resolve(data.subarray(at, at + 50))
    },
  })
  const text = (content: string): Buffer => {
    const length = Buffer.byteLength(content)
    return Buffer.concat([Buffer.from([(length & 127) | 128, length >> 7]), Buffer.from(content)])
  }
  const modules = `${'-'.repeat(16)}path\tcmd\nmod\texample.test/cmd\tv1.2.3\th1:x\ndep\tgolang.org/x/net\tv0.1.0\n${'-'.repeat(16)}`
  const program = Buffer.concat([
    Buffer.from('\x7fELF', 'latin1'),
    Buffer.alloc(91),
    Buffer.from('\xff Go buildinf:\x08\x02', 'latin1'),
    Buffer.alloc(16),
    text('go1.22.1'),
    text(modules),
  ])

  it('has what Debian, Alpine, npm, PyPI and Go installed', async () => {
    const found = await findPackages(
      filesOf({
        'var/lib/dpkg/status':
          'Package: libc6\nStatus: install ok installed\nSource: glibc\nVersion: 2.36-9\nDescription: x\n Version: 1\n\nPackage: gone\nStatus: deinstall ok config-files\nVersion: 1\n',
        'var/lib/dpkg/status.d/tzdata': 'Package: tzdata\nVersion: 2024a\n',
        'etc/os-release': 'NAME="Debian GNU/Linux"\nVERSION_ID="12"\nID=debian\n',
        'lib/apk/db/installed': 'C:Q1x\nP:musl\nV:1.2.5-r0\nL:MIT\n\nP:zlib\nV:1.3\n',
        'app/node_modules/@a/b/package.json': '{"name":"@a/b","version":"1.0.0","license":"ISC"}',
        'app/node_modules/c/package.json': '{"name":"c","version":"2.0.0"}',
        'app/node_modules/c/test/package.json': '{"name":"not-installed","version":"0"}',
        'app/node_modules/broken/package.json': '{',
        'usr/lib/python3/Zope_Interface-5.dist-info/METADATA': 'Name: Zope.Interface\nVersion: 5.0\n\nVersion: 6\n',
        'bin/go': program,
        'bin/other': Buffer.from('#!/bin/sh\n\xff Go buildinf:', 'latin1'),
      }),
    )
    const { distribution, packages } = found
    assert.deepEqual(distribution, { id: 'debian', version: '12' })
    assert.deepEqual(packages[2]?.source, { name: 'glibc', version: '2.36-9' })
    assert.deepEqual(
      packages.map(({ type, name, version, license = '' }) => `${type} ${name} ${version} ${license}`.trim()),
      [
        'apk musl 1.2.5-r0 MIT',
        'apk zlib 1.3',
        'deb libc6 2.36-9',
        'deb tzdata 2024a',
        'golang example.test/cmd v1.2.3',
        'golang golang.org/x/net v0.1.0',
        'golang stdlib 1.22.1',
        'npm @a/b 1.0.0 ISC',
        'npm c 2.0.0',
        'pypi zope-interface 5.0',
      ],
    )
    const { type, content } = spdxDocument('sbom', 'abc', 0, found)
    assert.equal(type, 'https://spdx.dev/Document')
    const { packages: listed } = content as { packages: { externalRefs?: { referenceLocator: string }[] }[] }
    assert.deepEqual(
      [3, 6, 8].map((at) => listed[at]).map((one) => one?.externalRefs?.[0]?.referenceLocator),
      [
        'pkg:deb/debian/libc6@2.36-9?distro=debian-12&upstream=glibc',
        'pkg:golang/golang.org/x/net@v0.1.0',
        'pkg:npm/%40a/b@1.0.0',
      ],
    )
  })

  const listed = async (files: ScannedFiles): Promise<string[]> =>
    (await findPackages(files)).packages.map(({ name, version }) => `${name} ${version}`)

  it('has packages in less usual forms and places', async () => {
    const replaced = 'dep\ta.test/old\tv1.0.0\n=>\ta.test/new\tv2.0.0\ndep\ta.test/own\tv3.0.0\n=>\t../own\t(devel)\n'
    const files = filesOf({
      'var/lib/dpkg/status':
        'Package: a\nStatus: install ok unpacked\nVersion: 1\n\nPackage: gone\nStatus: purge ok not-installed\n',
      'lib/pip-23.2.1.dist-info/METADATA': 'Name: pip\r\nVersion: 23.2.1\r\n\r\nMade on Windows',
      'lib/six-1.0-py3.egg/EGG-INFO/PKG-INFO': 'Name: six\nVersion: 1.0\n',
      'opt/yarn/package.json': '{"name":"yarn","version":"1.22.22"}',
      'app/package.json': '{"name":"shop","version":"1.0.0","private":true}',
      'bin/reads-go': Buffer.concat([
        Buffer.from('\x7fELF\xff Go buildinf:and the next text of the program', 'latin1'),
        Buffer.from('\xff Go buildinf:\x08\x02', 'latin1'),
        ...[Buffer.alloc(16), text('go1.22.1'), text(`${'-'.repeat(16)}${replaced}${'-'.repeat(16)}`)],
      ]),
    })
    assert.deepEqual(await listed(files), [
      ...['a 1', 'a.test/new v2.0.0', 'a.test/own v3.0.0', 'stdlib 1.22.1'],
      ...['yarn 1.22.22', 'pip 23.2.1', 'six 1.0'],
    ])
  })

  it('has packages whose files are hard links into a cache', async () => {
    const cache = filesOf({ 'a/cache/1f': '{"name":"c","version":"2.0.0"}' })
    async function* entries(): AsyncGenerator<BuiltFile> {
      yield* cache.entries()
      yield { path: 'b/node_modules/c/package.json', kind: 'hardlink', target: 'a/cache/1f', size: 0 } as BuiltFile
    }
    assert.deepEqual(await listed({ entries, read: () => cache.read('a/cache/1f') }), ['c 2.0.0'])
  })

  it('has Java libraries that only the names of their files describe', async () => {
    const classes = (...names: string[]): Buffer => zipOf(Object.fromEntries(names.map((one) => [`${one}.class`, ''])))
    const application = zipOf({
      'BOOT-INF/classes/shop/Main.class': '',
      'BOOT-INF/lib/spring-beans-5.3.17.jar': classes('module-info', 'org/springframework/beans/A'),
      'BOOT-INF/lib/spring-security-core-6.2.2.jar': classes('org/springframework/security/A'),
      'BOOT-INF/lib/lucene-core-9.1.0.jar': classes('org/apache/lucene/a/A', 'org/apache/lucene/b/B'),
      'BOOT-INF/lib/unknown.jar': classes('a/A'),
    })
    assert.deepEqual(await listed(filesOf({ 'app.jar': application })), [
      'org.apache.lucene:lucene-core 9.1.0',
      'org.springframework.security:spring-security-core 6.2.2',
      'org.springframework:spring-beans 5.3.17',
    ])
  })

  it('has the libraries inside Java applications', async () => {
    const properties = (artifact: string): Buffer =>
      Buffer.from(`#Generated\r\ngroupId=org.example\r\nartifactId = ${artifact}\r\nversion=1.2.3\r\n`)
    const library = zipOf({ 'META-INF/maven/org.example/library/pom.properties': properties('library') })
    const application = zipOf({
      'META-INF/maven/org.example/application/pom.properties': properties('application'),
      'BOOT-INF/lib/library-1.2.3.jar': library,
      'BOOT-INF/lib/broken.jar': Buffer.from('PK'),
    })
    const { packages } = await findPackages(filesOf({ 'app/application.JAR': application, 'app/broken.war': 'x' }))
    assert.deepEqual(packages, [
      { type: 'maven', name: 'org.example:application', version: '1.2.3' },
      { type: 'maven', name: 'org.example:library', version: '1.2.3' },
    ])
  })

  it('reads the archives in a Java application up to a limit of their sizes together', async () => {
    const library = (artifact: string): Buffer =>
      zipOf({ [`META-INF/maven/a/${artifact}/pom.properties`]: `groupId=a\nartifactId=${artifact}\nversion=1\n` })
    const application = zipOf({ 'b.jar': library('b'), 'c.jar': library('c') })
    const bytes = library('b').length
    const namesFor = async (limit: number): Promise<string[]> =>
      (await readJar(application, 'a.jar', limit)).map(({ name }) => name)
    assert.deepEqual([await namesFor(bytes * 2), await namesFor(bytes * 2 - 1)], [['a:b', 'a:c'], ['a:b']])
  })
})
