import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { programFindings } from '#daemon/doctor/program-findings.js'
import { checkHost, type HostTools } from '#daemon/host-check.js'
import { readProgramVersion } from '#daemon/program-versions.js'
import { hostVersions } from '#model/hosts/host-versions.js'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { debian11, pathWithDebian11, skipWithoutDebian11 } from '../support/hosts/debian-11.js'
import { skipBecause } from '../support/skip.js'

describe('old programs and libraries', () => {
  let folder: string
  before(function () {
    skipWithoutDebian11(this)
  })
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-old-'))))
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const start = (PATH: string, defaultRuntime = ''): Promise<HostTools> =>
    checkHost({ addedRuntimes: [], defaultRuntime, wireguardPath: '', dataRoot: folder, environment: { PATH } })

  it('are accepted down to the versions with which the tests run on Debian 12', async function () {
    if (!/^VERSION_CODENAME=bookworm$/m.test(readFileSync('/etc/os-release', 'utf8')))
      skipBecause(this, 'only Debian 12 has the lowest accepted versions')
    for (const name of ['crun', 'runc', 'conmon', 'nftables', 'haproxy', 'rsync', 'restic'] as const) {
      const version = await readProgramVersion(name, { PATH: pathWithDebian11('rsync') })
      assert.ok(`${version}.`.startsWith(`${hostVersions[name].min}.`), `${name} is ${version}`)
    }
  })

  it('keep skepd from starting if containers would fail or be unsafe', async () => {
    await assert.rejects(
      start(pathWithDebian11('crun', 'runc', 'nft')),
      /crun 0.17 is too old; install crun 1.8.1 .*\n.*runc 1.0.0 is too old.*\n.*nftables 0.9.8 is too old/,
    )
    await assert.rejects(start(pathWithDebian11('crun'), 'crun'), /crun 0.17 is too old/)
  })

  it('only get a warning from skepd if it can work, with runc in place of crun', async () => {
    const { runtimes, warnings } = await start(pathWithDebian11('crun', 'conmon'))
    assert.deepEqual(
      runtimes.map(({ name }) => name),
      ['runc'],
    )
    assert.match(warnings.join('\n'), /crun 0.17 is too old.*\n.*conmon 2.0.25 is older than skep is tested with/)
  })

  it('are named by doctor until a newer one is installed beside them', async () => {
    const [local, system] = [join(folder, 'local'), join(folder, 'system')]
    for (const directory of [local, system]) mkdirSync(directory)
    writeFileSync(join(system, 'restic'), '#!/bin/sh\necho restic 0.12.1 compiled with go1.18.1', { mode: 0o755 })
    const find = async (): Promise<string[]> =>
      (await programFindings('', { PATH: [local, system].join(delimiter) }))
        .filter(({ Key }) => Key === 'restic')
        .map(({ Message, Remedy }) => `${Message} ${Remedy}`)
    assert.deepEqual(await find(), [
      'restic 0.12.1 is too old. It is needed for backups of volumes. Install restic 0.14.0 or later.',
    ])
    symlinkSync((await execOk('sh', ['-c', 'command -v restic'])).trim(), join(local, 'restic'))
    assert.deepEqual(await find(), [])
  })

  it('end a skepd that cannot load its modules, with the reason', async () => {
    const paths = ['data-root', 'exec-root', 'pidfile'].map((flag) => `--${flag}=${join(folder, flag)}`)
    writeFileSync(join(folder, 'daemon.json'), '{}')
    const skepd = [join(programsFolder, 'skepd'), `--config-file=${folder}/daemon.json`, `-H=unix://${folder}/api`]
    const command = ['--net', join(debian11, 'run'), process.execPath, ...skepd, ...paths]
    const { code, stderr } = await exec('unshare', command, { signal: AbortSignal.timeout(50_000) })
    assert.equal(code, 1)
    assert.match(stderr, /^skepd: cannot load a module: .*version `GLIBC(?:XX)?_[\d.]+' not found/m)
  })

  describe("and the archive's install.sh", () => {
    /** `stubs` keep the script from changing this machine. By default, it ends where it would first do so. */
    async function install(
      PATH: string,
      hasSkep = false,
      stubs = 'mkdir() { echo installs; exit; }',
    ): Promise<ExecResult> {
      const scripts = join(repositoryRoot, 'scripts')
      const checks = await execOk(process.execPath, [join(scripts, 'host-programs.mjs'), 'checks'])
      const installer = readFileSync(join(scripts, 'package/install.sh'), 'utf8').replace(
        '/usr/lib/skep/skepd',
        hasSkep ? '/' : '/nowhere',
      )
      const downgrade = `DPKG_ROOT=${folder}\n${readFileSync(join(scripts, 'package/downgrade.sh'), 'utf8')}`
      mkdirSync(join(folder, 'files'), { recursive: true })
      writeFileSync(join(folder, 'install.sh'), `set -e\n${checks}\n${downgrade}\n${stubs}\n${installer}`)
      return exec('sh', [join(folder, 'install.sh')], { env: { PATH } })
    }

    it('refuses a new host, but only warns one on which skep works', async () => {
      const PATH = pathWithDebian11('crun', 'conmon')
      const refused = await install(PATH)
      assert.deepEqual([refused.code, refused.stdout], [1, ''])
      assert.match(refused.stderr, /has crun 0.17; install crun 1.8.1 .*\n.*conmon 2.0.25.*\n.*supports Debian 12/)
      const warned = await install(PATH, true)
      assert.equal(warned.stdout, 'installs\n')
      assert.match(warned.stderr, /has conmon 2.0.25/)
    })

    it("puts the daemon's launcher in place after its program", async () => {
      const stubs = `find() { printf './usr/lib/skep/%s\\n' skepd skepd.js skepd.cache; }
mkdir() { [ "$2" != /etc/skep ] || exit 0; }
cp() { :; }
mv() { basename "$3"; }`
      const { stdout } = await install(pathWithDebian11(), true, stubs)
      assert.equal(stdout, 'skepd.js\nskepd.cache\nskepd\n')
    })

    it('refuses any host on which containers would fail', async () => {
      for (const PATH of [pathWithDebian11('crun', 'runc'), pathWithDebian11('nft')]) {
        const { code, stdout } = await install(PATH, true)
        assert.deepEqual([code, stdout], [1, ''])
      }
    })

    it('refuses a host whose libraries cannot load the native modules', async () => {
      const home = join(folder, 'files/usr/lib/skep')
      mkdirSync(home, { recursive: true })
      symlinkSync(join(programsFolder, 'node_modules'), join(home, 'node_modules'))
      const useNode = (prefix: string): void =>
        writeFileSync(join(home, 'node'), `#!/bin/sh\nexec ${prefix} '${process.execPath}' "$@"`, { mode: 0o755 })
      useNode('')
      assert.match((await install(pathWithDebian11())).stdout, /^installs\n/)
      useNode(`'${join(debian11, 'run')}'`)
      const { code, stdout, stderr } = await install(pathWithDebian11())
      assert.deepEqual([code, stdout], [1, ''])
      assert.match(stderr, /GLIBC[^]*do not run on this host/)
    })
  })
})
