import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AppArmor, type AppArmorPaths } from '#engine/runtime/apparmor.js'
import { profileText } from '#engine/runtime/apparmor-profile.js'
import { findProgram } from '#engine/runtime/programs.js'
import { exec } from '#sys/exec.js'
import { skipWithout } from '#test/support/skip.js'

describe('AppArmor', () => {
  let folder: string
  let paths: AppArmorPaths
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'apparmor-'))
    const at = (name: string): string => join(folder, name)
    paths = { loaded: at('profiles'), enabled: at('enabled'), texts: at('texts'), environment: { PATH: at('bin') } }
    writeFileSync(paths.enabled, 'Y\n')
    writeFileSync(paths.loaded, 'web server (enforce)\n')
    mkdirSync(at('bin'))
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  /** A parser that loads the profile on its standard input, as far as the kernel's list shows it. */
  const installParser = (script = `sed -n 's/^profile "\\(.*\\)" .*/\\1 (enforce)/p' >> ${paths.loaded}`): void =>
    writeFileSync(join(folder, 'bin/apparmor_parser'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const option = (value: string) => ({ SecurityOpt: [`apparmor=${value}`] })

  it('confines containers by a profile of skep, by another one, or not at all', async () => {
    installParser()
    const appArmor = await AppArmor.open(paths)
    assert.equal(readFileSync(paths.loaded, 'utf8'), 'web server (enforce)\nskep-default (enforce)\n')
    assert.deepEqual([appArmor.isUsed, appArmor.problem], [true, undefined])
    assert.equal(await appArmor.require({}), 'skep-default')
    assert.equal(await appArmor.require(option('docker-default')), 'skep-default')
    assert.equal(await appArmor.require(option('web server')), 'web server')
    assert.equal(await appArmor.require(option('unconfined')), 'unconfined')
    assert.equal(await appArmor.require({ Privileged: true }), 'unconfined')
    assert.equal(await appArmor.require({ Privileged: true, ...option('web server') }), 'web server')
    appArmor.checkOption(option('web'))
    await assert.rejects(appArmor.require(option('web')), /^StatusError: AppArmor profile "web" is not loaded/)
  })

  it('gets its profile again after an administrator removed it', async () => {
    installParser()
    const appArmor = await AppArmor.open(paths)
    writeFileSync(paths.loaded, '')
    assert.equal(await appArmor.require({}), 'skep-default')
    assert.equal(readFileSync(paths.loaded, 'utf8'), 'skep-default (enforce)\n')
  })

  it('is not used where the kernel lacks it, and a problem is named', async () => {
    installParser('echo "syntax error" >&2; exit 1')
    const broken = await AppArmor.open(paths)
    assert.deepEqual(
      [broken.isUsed, broken.problem],
      [false, 'the profile skep-default cannot be loaded: syntax error'],
    )
    writeFileSync(paths.enabled, 'N\n')
    const off = await AppArmor.open(paths)
    assert.deepEqual(
      [off.isUsed, off.problem, off.profileOf({}), await off.require({})],
      [false, undefined, '', undefined],
    )
    for (const name of ['unconfined', 'docker-default', '']) off.checkOption(option(name))
    assert.throws(() => off.checkOption(option('web')), /"web" cannot be applied: this host runs without AppArmor/)
  })

  it('has a profile that its parser accepts, with and without its own files', async function () {
    const parser = await findProgram('apparmor_parser', process.env)
    if (parser === undefined) skipWithout(this, 'apparmor_parser', 'install apparmor')
    for (const has of [() => true, () => false]) {
      const input = profileText({ daemonProfile: 'unconfined', has })
      const { code, stderr } = await exec(parser, ['--skip-kernel-load', '--skip-cache'], { input })
      assert.equal(code, 0, stderr)
    }
  })
})
