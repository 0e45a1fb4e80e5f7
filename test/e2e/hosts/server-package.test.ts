import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec, execOk } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'

/** Debian's name, and `e_machine` of elf(5). */
const [architecture, machine] = process.arch === 'x64' ? ['amd64', 62] : ['arm64', 183]

describe("the server's package, from a laptop that has only Node.js and git", function () {
  this.timeout(900_000)
  let folder: string
  const at = (...path: string[]): string => join(folder, ...path)
  const home = 'tree/usr/lib/skep'

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-server-package-'))
    for (const name of ['bin', 'overlay']) mkdirSync(at(name))
    for (const name of ['node', 'npm', 'git'])
      symlinkSync((await execOk('sh', ['-c', `command -v ${name}`])).trim(), at('bin', name))
    const script = `
      const { packLinux } = await import('./scripts/package/linux.mjs')
      const [{ path }] = await packLinux(process.argv[1], process.argv[1], '${architecture}', { isDebOnly: true, isCompressed: false })
      console.log(path)`
    const options = { cwd: repositoryRoot, env: { ...process.env, PATH: at('bin') } }
    const said = await execOk(process.execPath, ['--input-type=module', '-e', script, folder], options)
    await execOk('dpkg-deb', ['--raw-extract', said.trim().split('\n').at(-1) ?? '', at('tree')])
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  it("has only binaries for Linux on the server's CPU", () => {
    const binaries = readdirSync(at(home), { recursive: true, encoding: 'utf8' }).filter((path) =>
      /(^|\.)node$/.test(path),
    )
    assert.ok(binaries.length >= 3, binaries.join())
    for (const path of binaries) {
      const content = readFileSync(at(home, path))
      assert.deepEqual([content.toString('latin1', 1, 4), content.readUInt16LE(18)], ['ELF', machine], path)
    }
  })

  it('has man pages and shell completion', async () => {
    assert.match(await execOk('zcat', [at('tree/usr/share/man/man8/skepd.8.gz')]), /^\.TH .*skep \d+\.\d+/im)
    assert.ok(existsSync(at('tree/usr/share/man/man1/skep.1.gz')))
    assert.match(readFileSync(at('tree/usr/share/bash-completion/completions/skep'), 'utf8'), /complete /)
  })

  it('gets its compiled code from the host that installs it, and loses it when it is removed', async () => {
    const listCode = (): string[] => readdirSync(at(home)).filter((name) => name.endsWith('.cache'))
    // The overlay keeps this machine's /usr/lib as it is.
    const layers = `lowerdir=/usr/lib,upperdir=${at('tree/usr/lib')},workdir=${at('overlay')}`
    const runOnHost = async (commands: string): Promise<void> => {
      const script = `mount -t overlay -o ${layers} overlay /usr/lib; . scripts/package/service.sh; ${commands}`
      const { code, stderr } = await exec('unshare', ['-m', 'sh', '-ec', script], { cwd: repositoryRoot })
      assert.deepEqual([code, stderr], [0, ''])
    }
    assert.deepEqual(listCode(), [])
    await runOnHost('store_code; /usr/lib/skep/skep --help; /usr/lib/skep/skepd --version')
    assert.deepEqual(listCode(), ['skep.cache', 'skepd.cache'])
    await runOnHost('remove_code')
    assert.deepEqual(listCode(), [])
    assert.match(readFileSync(at('tree/DEBIAN/postinst'), 'utf8'), /store_code; start_service/)
    assert.match(readFileSync(at('tree/DEBIAN/prerm'), 'utf8'), /stop_service; remove_code/)
  })
})
