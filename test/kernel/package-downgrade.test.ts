import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { archiveScript, debianScripts } from '../../scripts/package/maintainer-scripts.mjs'

/** Real dpkg, with a root directory and a database of its own. The packages have only their prerm. */
describe('a package that is older than the installed one', () => {
  let folder: string
  const root = (path = ''): string => join(folder, 'root', path)

  function write(path: string, text: string): void {
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 })
    writeFileSync(path, text, { mode: 0o755 })
  }
  async function install(version: string): Promise<ExecResult> {
    const tree = join(folder, version)
    const control = `Package: skep\nVersion: ${version}\nArchitecture: all\nMaintainer: skep\nDescription: skep\n`
    write(join(tree, 'DEBIAN/control'), control)
    write(join(tree, 'DEBIAN/prerm'), debianScripts(version).prerm)
    write(join(tree, 'version'), version)
    await execOk('dpkg-deb', ['-Znone', '--build', tree, `${tree}.deb`])
    const own = [`--root=${root()}`, `--log=${join(folder, 'log')}`, '--force-script-chrootless']
    return exec('dpkg', [...own, '-i', `${tree}.deb`])
  }
  async function assertInstalls(version: string): Promise<void> {
    const { code, stderr } = await install(version)
    assert.equal(code, 0, stderr)
    assert.equal(readFileSync(root('version'), 'utf8'), version)
  }
  async function assertRefused(version: string, message: RegExp): Promise<void> {
    const installed = readFileSync(root('version'), 'utf8')
    const { code, stderr } = await install(version)
    assert.equal(code, 1)
    assert.match(stderr, message)
    assert.equal(readFileSync(root('version'), 'utf8'), installed)
    const query = [`--admindir=${root('var/lib/dpkg')}`, '-W', '-f=${Version} ${Status}', 'skep']
    assert.equal(await execOk('dpkg-query', query), `${installed} install ok installed`)
  }
  const record = (text: string, dataRoot = 'var/lib/skep'): void =>
    write(root(`${dataRoot}/swarm/raft/release-min`), text)

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'package-downgrade-'))
    for (const name of ['updates', 'info']) mkdirSync(root(`var/lib/dpkg/${name}`), { recursive: true })
    write(root('var/lib/dpkg/status'), '')
    await assertInstalls('0.7.0')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('is installed on a host that is no manager', () => assertInstalls('0.5.0'))

  it('is installed on a manager until the last manager is upgraded', async () => {
    record('0.6.0\n\n')
    await assertRefused('0.5.0', /its swarm needs 0\.6\.0 or later/)
    await assertInstalls('0.6.0')
    await assertInstalls('0.7.0')
    record('0.7.0\n\n')
    await assertRefused('0.6.0', /skep 0\.6\.0 cannot be installed: .* needs 0\.7\.0/)
  })

  it('refuses itself in place of a later release', async () => {
    await assertInstalls('0.10.0')
    record('0.10.0\n\n')
    await assertRefused('0.5.0', /needs 0\.10\.0 or later\.\n/)
  })

  it('is refused with a data root in the settings', async () => {
    write(root('etc/skep/daemon.json'), '{\r\n  "data-root":\r\n  "/srv/my skep", "debug": true\r\n}\r\n')
    record('0.7.0\n\n', 'srv/my skep')
    await assertRefused('0.6.0', /needs 0\.7\.0/)
  })

  it("is refused by the archive's installer", async () => {
    record('0.10.0\n\n')
    write(join(folder, 'archive/install.sh'), archiveScript('0.5.0'))
    mkdirSync(join(folder, 'archive/files'))
    // An installer that goes on must reach neither the settings nor the services of this machine.
    const script = 'mount -t tmpfs none /etc; mount -t tmpfs none /run; mount --bind "$0" /var/lib; exec "$1"'
    const words = ['-m', 'sh', '-ec', script, root('var/lib'), join(folder, 'archive/install.sh')]
    const { code, stderr } = await exec('unshare', words)
    assert.equal(code, 1)
    assert.match(stderr, /^skep 0\.5\.0 cannot be installed: .* needs 0\.10\.0/)
  })
})
