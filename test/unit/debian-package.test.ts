import { strict as assert } from 'node:assert'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { build } from 'esbuild'
import { exec, execOk } from '#sys/exec.js'
import { withPrograms } from '../support/skip.js'

interface Scripts {
  writeDeb(path: string, folder: string, options: object): Promise<void>
  checkLinkedVersions(folder: string): void
  debianRelations(need: string): string[]
  preinstScript(): string
  copyNativePackages(from: string, to: string): void
  listPackagesWithoutBinary(project: string, cpu: string): string[]
}
const root = join(import.meta.dirname, '../..')
const load = (name: string): Promise<Scripts> => import(join(root, `scripts/package/${name}.mjs`)) as Promise<Scripts>

withPrograms(
  describe,
  'dpkg',
  'apt-get',
  'git',
)('the Debian package', () => {
  let folder: string
  const at = (...path: string[]): string => join(folder, ...path)
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-deb-'))
    mkdirSync(at('tree'))
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  const fields = { Package: 'skep', Version: '1', Architecture: 'all', Maintainer: 'skep', Description: 'skep' }

  for (const isCompressed of [true, false])
    it(`is written ${isCompressed ? 'with' : 'without'} compression so that dpkg installs it`, async () => {
      const deep = `${'d'.repeat(70)}/${'e'.repeat(70)}`
      mkdirSync(at('tree', deep), { recursive: true })
      writeFileSync(at('tree', deep, 'odd'), 'odd', { mode: 0o600 })
      writeFileSync(at('tree/program'), '#!/bin/sh\n', { mode: 0o600 })
      symlinkSync('program', at('tree/link'))
      const files = { postinst: `#!/bin/sh\necho "$1" >${at('ran')}\n` }
      await (await load('archives')).writeDeb(at('a.deb'), at('tree'), { fields, files, isCompressed })

      const listing = await execOk('dpkg-deb', ['--contents', at('a.deb')])
      assert.match(
        listing,
        /^-rw-r--r-- root\/root .*\/odd\nlrwxrwxrwx .*link -> program\n-rwxr-xr-x root\/root .*program$/m,
      )
      mkdirSync(at('root/var/lib/dpkg'), { recursive: true })
      const flags = [`--root=${at('root')}`, '--log=/dev/null', '--force-not-root,script-chrootless,bad-path']
      await execOk('dpkg', [...flags, '--install', at('a.deb')])
      assert.equal(readFileSync(at('root', deep, 'odd'), 'utf8'), 'odd')
      assert.equal(readFileSync(at('ran'), 'utf8'), 'configure\n')
    })

  it('is not written with a name that dpkg could not read', async () => {
    writeFileSync(at('tree', 'n'.repeat(101)), '')
    const { writeDeb } = await load('archives')
    await assert.rejects(writeDeb(at('a.deb'), at('tree'), { fields, files: {} }), /cannot hold .\/n{101}/)
  })

  it('has no binary that needs a newer library than it asks for', async () => {
    const { checkLinkedVersions } = await load('linked-versions')
    checkLinkedVersions(join(root, 'node_modules/@lmdb'))
    for (const symbol of ['GLIBC_2.38', 'GLIBCXX_3.4.100']) {
      writeFileSync(at('tree/a.node'), `\x7fELF\0GLIBC_2.4\0${symbol}\0`)
      assert.throws(() => checkLinkedVersions(at('tree')), new RegExp(`a.node needs ${symbol}`))
    }
  })

  it('is not made with the binaries of another CPU', async () => {
    const { listPackagesWithoutBinary } = await load('../native-packages')
    assert.deepEqual(listPackagesWithoutBinary(root, process.arch), [])
    assert.equal(listPackagesWithoutBinary(root, process.arch === 'x64' ? 'arm64' : 'x64').length, 2)
  })

  it('takes no binary from the clone around the project that was downloaded for it', async () => {
    const { copyNativePackages } = await load('../native-packages')
    const install = (directory: string, name: string, more = {}): void => {
      mkdirSync(at(directory, 'node_modules', name), { recursive: true })
      const manifest = { name, version: '3.3.4', license: 'MIT', ...more }
      writeFileSync(at(directory, 'node_modules', name, 'package.json'), JSON.stringify(manifest))
      writeFileSync(at(directory, 'node_modules', name, 'LICENSE'), 'MIT')
    }
    install('.', 'koffi-darwin-arm64')
    install('project', 'koffi', { optionalDependencies: { 'koffi-darwin-arm64': '1' } })
    copyNativePackages(at('project'), at('tree'))
    assert.deepEqual(readdirSync(at('tree/node_modules')), ['LICENSES.txt', 'koffi'])
  })

  it("is made by scripts that import none of the server's code", async function () {
    this.timeout(120_000)
    const { metafile } = await build({
      absWorkingDir: root,
      entryPoints: ['scripts/package.mjs', 'scripts/build.mjs', 'scripts/package/write-man-pages.ts'],
      outdir: folder,
      bundle: true,
      platform: 'node',
      format: 'esm',
      packages: 'external',
      write: false,
      metafile: true,
    })
    const ofServer = Object.keys(metafile.inputs).filter((path) =>
      /^(agent|manager|src\/(api|daemon|node))\//.test(path),
    )
    assert.deepEqual(ofServer, ['src/daemon/flags.ts'])
  })

  it('gets the line endings of Linux from a clone on Windows', async () => {
    const git = (...words: string[]): Promise<string> =>
      execOk('git', ['-c', 'core.autocrlf=true', ...words], { cwd: folder })
    cpSync(join(root, '.gitattributes'), at('.gitattributes'))
    writeFileSync(at('a.service'), 'line\n')
    await git('init', '-q')
    await git('add', '.')
    assert.equal(await git('cat-file', '--filters', ':a.service'), 'line\n')
  })

  it('is released by a script that starts in a fresh clone', async () => {
    for (const path of ['package.json', 'scripts', 'src/model/hosts/host-programs.json'])
      cpSync(join(root, path), at(path), { recursive: true })
    assert.match((await exec(process.execPath, [at('scripts/release.mjs'), 'z80'])).stderr, /^Unknown architecture/)
  })

  /** The exit code and messages of preinst. `answers` are the versions that programs print. The others tell none. */
  async function runPreinst(words: string[], answers: Record<string, string>): Promise<string> {
    for (const name of ['crun', 'runc', 'conmon', 'nft', 'haproxy', 'rsync', 'restic'])
      writeFileSync(at('tree', name), `#!/bin/sh\necho '${answers[name] ?? ''}'`, { mode: 0o755 })
    writeFileSync(at('preinst'), (await load('programs')).preinstScript())
    const env = { PATH: [at('tree'), process.env['PATH']].join(delimiter) }
    const { code, stderr } = await exec('sh', [at('preinst'), ...words], { env })
    return `${code} ${stderr}`
  }

  it('refuses an upgrade after which skepd would not start, and only warns a host that works', async () => {
    const jammy = { crun: 'crun version 0.17', conmon: 'conmon version 2.0.25', runc: 'runc version 1.1.0-0ubuntu1' }
    assert.match(await runPreinst(['install'], jammy), /^1 /)
    assert.match(await runPreinst(['upgrade', '0.3.0'], jammy), /^0 /)
    const withOldRunc = { ...jammy, runc: 'runc version 1.0.3' }
    assert.match(await runPreinst(['upgrade', '0.3.0'], withOldRunc), /^1 [^]*has runc 1.0.3; install runc 1.1.5/)
    assert.equal(await runPreinst(['abort-upgrade', '0.5.0'], withOldRunc), '0 ')
  })

  it('does not take the version of the OCI specification for that of a runtime', async () => {
    const answers = { crun: 'crun version UNKNOWN\nspec: 1.0.0', runc: 'runc version unknown\nspec: 1.0.2-dev' }
    assert.equal(await runPreinst(['install'], answers), '0 ')
  })

  /** Simulates apt on a host with Docker's runc, whose mirror has these versions. Other packages get a high version. */
  async function simulate(versions: Record<string, string>): Promise<string> {
    const relations = (await load('programs')).debianRelations('required').join(', ')
    const entry = (name: string, more: string): string =>
      `Package: ${name}\nVersion: ${versions[name] ?? 99}\nArchitecture: all\n${more}\n\n`
    const offered = [...new Set(relations.match(/(?<=^|[,|] )[\w+-]+/g))].map((name) =>
      entry(name, 'Filename: a\nSize: 1'),
    )
    writeFileSync(at('Packages'), [...offered, entry('skep', `Depends: ${relations}\nFilename: a\nSize: 1`)].join(''))
    writeFileSync(at('status'), entry('containerd.io', 'Status: install ok installed\nProvides: runc\nConflicts: runc'))
    writeFileSync(at('apt.conf'), `Dir "${folder}";\nDir::State::status "${at('status')}";\nDir::Cache "";\n`)
    const words = ['--simulate', `--with-source=${at('Packages')}`, 'install', 'skep']
    const { stdout } = await exec('apt-get', words, {
      env: { ...process.env, APT_CONFIG: at('apt.conf'), LC_ALL: 'C' },
    })
    return stdout
  }

  it("brings crun also beside Docker's runc, which stays", async () => {
    const said = await simulate({ crun: '1.8.1-1', conmon: '2.1.6+ds1-1' })
    assert.match(said, /^Inst crun [^]*^Inst skep /m)
    assert.doesNotMatch(said, /^Remv /m)
  })

  it("still upgrades an Ubuntu 22.04 that works with Docker's runc, without its crun", async () => {
    const said = await simulate({ crun: '0.17+dfsg-1.1', conmon: '2.0.25+ds1-1.1', nftables: '1.0.2', libc6: '2.35' })
    assert.match(said, /^Inst skep /m)
    assert.doesNotMatch(said, /^Inst crun |^Remv /m)
  })

  it('is refused by apt on Debian 11', async () => {
    assert.match(await simulate({ libc6: '2.31-13' }), /Depends: libc6 \(>= 2.34\) but /)
  })
})
