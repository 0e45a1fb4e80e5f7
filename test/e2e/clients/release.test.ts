import { strict as assert } from 'node:assert'
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { currentRelease } from '#model/release.js'
import { exec, execOk } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { ensurePublic } from '../../lab/public-copy.js'
import {
  assertHasNotices,
  listBundledPackages,
  listNativePackages,
  nameOfPackage,
} from '../../support/releases/notices.js'

const arch = process.arch === 'x64' ? 'amd64' : process.arch

// In a copy of the repository whose `npm test` only records its arguments, because this test is a part of the real one.
describe('npm run release', function () {
  this.timeout(900_000)
  let directory: string
  const at = (...path: string[]): string => join(directory, ...path)
  const read = (...path: string[]): string => readFileSync(at(...path), 'utf8')
  const out = `clone/dist/release-${currentRelease}`
  const allSuites = 'all host --resume=.cache/release/passes.txt 1\n'
  const git = (...words: string[]): Promise<string> =>
    execOk('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...words], { cwd: at('clone') })

  /** `during` is a command that the copy's `npm test` ends with. Returns the errors, and the suites that were run. */
  async function release(
    during = 'true',
    node: readonly string[] = [process.execPath],
  ): Promise<{ code: unknown; stderr: string; suites: string }> {
    writeFileSync(at('suites'), '')
    writeFileSync(at('test.sh'), `echo "$* $SKEP_REQUIRE_PROGRAMS$SKEP_DIST" >>../suites\n${during}\n`)
    const PATH = [process.env['PATH'], at('bin')].join(delimiter)
    const env = {
      ...process.env,
      PATH,
      CI: 'true',
      TROUBLE_MINUTES: '5',
      SKEP_REQUIRE_PROGRAMS: '',
      SKEP_DIST: at('another-build'),
    }
    const { code, stderr } = await exec('env', [...node, 'scripts/release.mjs', arch], {
      cwd: at('clone'),
      env,
    })
    return { code, stderr, suites: read('suites') }
  }

  async function assertRefused(result: ReturnType<typeof release>, reason: RegExp, suitesRun = ''): Promise<void> {
    const { code, stderr, suites } = await result
    assert.match(stderr, reason)
    assert.deepEqual([code, suites, existsSync(at(out))], [1, suitesRun, false])
  }

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skep-release-'))
    for (const path of [at('bin'), at('clone/.cache'), join(repositoryRoot, '.cache/package')])
      mkdirSync(path, { recursive: true })
    // Only the real tests need these.
    for (const name of ['micromamba', 'go']) writeFileSync(at('bin', name), '', { mode: 0o755 })
    const files = readdirSync(repositoryRoot).filter(
      (name) => !['.cache', '.git', 'dist', 'node_modules'].includes(name),
    )
    await execOk('cp', ['-R', ...files, at('clone')], { cwd: repositoryRoot })
    for (const path of ['node_modules', '.cache/package']) symlinkSync(join(repositoryRoot, path), at('clone', path))
    const manifest = JSON.parse(read('clone/package.json')) as { scripts: object }
    manifest.scripts = { ...manifest.scripts, setup: 'true', test: 'sh ../test.sh' }
    writeFileSync(at('clone/package.json'), JSON.stringify(manifest))
    await git('init', '-q')
    await git('add', '.')
    await git('commit', '-qm', 'one')
  })
  after(() => rmSync(directory, { recursive: true, force: true }))

  it('refuses to run without root', () =>
    assertRefused(
      release('true', ['unshare', '--map-user=1000', '--map-group=1000', ensurePublic(process.execPath, directory)]),
      /need root/,
    ))

  it('refuses changes that are not committed, also if they appear during the tests', async () => {
    await assertRefused(release('touch stray'), /not committed.*\n\?\? stray/, allSuites)
    await assertRefused(release(), /not committed.*\n\?\? stray/)
    rmSync(at('clone/stray'))
  })

  it('refuses a version whose tag is on another commit', async () => {
    await git('tag', `v${currentRelease}`)
    await git('commit', '-qm', 'two', '--allow-empty')
    await assertRefused(release(), /is on another commit/)
    await git('tag', '-d', `v${currentRelease}`)
  })

  it('stops if a test fails', () => assertRefused(release('false'), /"npm test -- all host .*" failed/, allSuites))

  describe('after the tests have passed', () => {
    const stray = 'not-in-the-commit'
    const linux = { bundles: ['skep', 'skepd', 'dashboard'], hasNode: true }
    const packages = {
      [`skep_${currentRelease}_${arch}.deb`]: { ...linux, notices: 'usr/share/doc/skep/copyright' },
      [`skep-${currentRelease}-linux-${arch}.tar.gz`]: { ...linux, notices: 'files/usr/share/doc/skep/copyright' },
      [`skep-${currentRelease}.tgz`]: {
        bundles: ['skep', 'skepd', 'client', 'dashboard'],
        hasNode: false,
        notices: 'dist/*.LICENSES.txt dist/dashboard/LICENSES.txt',
      },
      [`skep-client-${currentRelease}.tgz`]: {
        bundles: ['skep', 'dashboard'],
        hasNode: false,
        notices: 'skep.LICENSES.txt dashboard/LICENSES.txt',
      },
    }

    before(async () => {
      writeFileSync(at('clone/.git/info/exclude'), 'private.txt\n')
      mkdirSync(at('clone/dist/dashboard'), { recursive: true })
      for (const path of ['docs/private.txt', 'examples/systemd/skepd.log', 'dist/dashboard/old.js'])
        writeFileSync(at('clone', path), stray)
      // git shows no change of such a file.
      await git('update-index', '--assume-unchanged', 'README.md')
      writeFileSync(at('clone/README.md'), stray)
      writeFileSync(
        at('preload.cjs'),
        `require('node:fs').appendFileSync('${at('preloaded')}', process.argv[1] + '\\n')`,
      )
      const variables = [
        `NODE_OPTIONS=--require=${at('preload.cjs')}`,
        'NODE_ENV=production',
        'ESBUILD_BINARY_PATH=/bin/false',
        `SKEP_INTERPRETER=${stray}`,
        'SKEP_DEB_COMPRESSION=none',
      ]
      const { code, stderr } = await release('true', [...variables, process.execPath])
      assert.equal(code, 0, stderr)
      for (const name of Object.keys(packages)) {
        mkdirSync(at(name))
        if (name.endsWith('.deb')) await execOk('dpkg-deb', ['-x', at(out, name), at(name)])
        else await execOk('tar', ['-xzf', at(out, name), '--strip-components=1', '-C', at(name)])
      }
    })

    it('has checksums of all packages and SBOMs', async () => {
      const names = Object.keys(packages)
        .flatMap((name) => [name, `${name}.cdx.json`])
        .sort()
      assert.deepEqual(readdirSync(at(out)).sort(), ['SHA256SUMS', ...names])
      const checked = await execOk('sha256sum', ['-c', 'SHA256SUMS'], {
        cwd: at(out),
        env: { ...process.env, LC_ALL: 'C' },
      })
      assert.equal(checked, names.map((name) => `${name}: OK\n`).join(''))
    })

    it('has nothing of ignored files and exported variables', async () => {
      const found = await exec('grep', ['-rlF', stray, ...Object.keys(packages)], { cwd: directory })
      assert.deepEqual([found.code, found.stdout], [1, ''])
      assert.equal(read('preloaded'), `${at('clone/scripts/release.mjs')}\n`)
      const deb = readFileSync(at(out, `skep_${currentRelease}_${arch}.deb`))
      assert.ok(deb.subarray(0, 64 * 1024).includes('data.tar.gz'), 'the package is compressed')
    })

    it('names its commit in the programs', async () => {
      const commit = (await git('rev-parse', 'HEAD')).slice(0, 7)
      const version = await execOk(process.execPath, [at(`skep-${currentRelease}.tgz`, 'dist/skep'), '--version'])
      assert.equal(version, `skep version ${currentRelease}, build ${commit}\n`)
    })

    for (const [name, { bundles, hasNode, notices }] of Object.entries(packages)) {
      const listPackages = (): string[] => [
        ...listBundledPackages(...bundles),
        ...(hasNode ? listNativePackages().filter((path) => !path.includes('musl')) : []),
      ]

      it(`has the notices of all that ${name} contains`, async () => {
        const text = await execOk('sh', ['-c', `cat ${notices}`], { cwd: at(name) })
        assertHasNotices(text, listPackages())
        for (const part of [
          'Node.js is licensed for use as follows',
          '- OpenSSL, located at',
          'The OpenLDAP Public License',
        ])
          assert.equal(text.includes(part), hasNode, part)
      })

      it(`lists exactly the npm packages of ${name} in its SBOM`, () => {
        const { metadata, components } = JSON.parse(read(out, `${name}.cdx.json`)) as {
          metadata: { component: { hashes: { content: string }[] } }
          components: { name: string; version?: string; purl?: string }[]
        }
        const sha256 = createHash('sha256')
          .update(readFileSync(at(out, name)))
          .digest('hex')
        assert.equal(metadata.component.hashes[0]?.content, sha256)
        const listed = components
          .filter(({ purl }) => purl?.startsWith('pkg:npm/'))
          .map((one) => `${one.name} ${one.version}`)
        assert.deepEqual(listed.sort(), [...new Set(listPackages().map(nameOfPackage))].sort())
        for (const part of ['Node.js', 'LMDB'])
          assert.equal(
            components.some((one) => one.name === part),
            hasNode,
            part,
          )
      })
    }
  })
})
