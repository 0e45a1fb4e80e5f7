import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'
import { hostPrograms } from '#model/hosts/host-programs.js'
import { exec, execOk, type ExecResult } from '#sys/exec.js'
import { programsFolder } from '../lab/lab-paths.js'

const scripts = join(import.meta.dirname, '../../scripts')
const initPrograms = hostPrograms.init.files.flat()

/** Runs a command in a mount namespace in which these programs are not installed. */
function runWithout(programs: readonly string[], command: readonly string[]): Promise<ExecResult> {
  const folders = [...(process.env['PATH'] ?? '').split(':'), '/usr/sbin', '/usr/bin', '/usr/libexec/podman']
  const paths = programs.flatMap((name) => (name.startsWith('/') ? name : folders.map((folder) => join(folder, name))))
  const hide = 'while [ "$1" != -- ]; do mount --bind /dev/null "$1" || exit; shift; done; shift; exec "$@"'
  return exec('unshare', ['--mount', 'sh', '-c', hide, 'sh', ...paths.filter(existsSync), '--', ...command])
}

describe('the check of a host for "skep doctor"', () => {
  async function check(hidden: readonly string[], ...flags: string[]): Promise<Finding[]> {
    const { stdout } = await runWithout(hidden, [
      process.execPath,
      join(programsFolder, 'skepd'),
      'check-host',
      ...flags,
    ])
    return (JSON.parse(stdout) as HostReport).Findings.filter(({ Check }) => Check === 'programs')
  }

  it('only warns of programs that a feature would need, and names their packages', async () => {
    const findings = await check([...initPrograms, 'restic', 'ssh', 'ionice', 'slirp4netns', 'pasta', 'git'])
    assert.deepEqual(
      findings.map(({ Level, Message, Remedy }) => [Level, Message.split('. ')[0], Remedy?.split(/ \(|\.$/)[0]]),
      [
        [
          'warning',
          'Cannot find docker-init or tini-static or catatonit or tini',
          'Install the package catatonit or tini',
        ],
        ['warning', 'Cannot find restic', 'Install the package restic'],
        ['warning', 'Cannot find ssh', 'Install the package openssh-client'],
        ['warning', 'Cannot find ionice', 'Install the package util-linux'],
      ],
    )
  })

  it('looks for the init program of the settings in place of the usual ones', async () => {
    assert.deepEqual(await check(initPrograms, '--init-path=/bin/true'), [])
    assert.match((await check([], '--init-path=/nowhere'))[0]?.Message ?? '', /^Cannot run \/nowhere\. /)
  })
})

describe("the archive's install.sh", () => {
  let folder: string

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-install-'))
    mkdirSync(join(folder, 'files'))
    const checks = await execOk(process.execPath, [join(scripts, 'host-programs.mjs'), 'checks'])
    // The script ends where it would first change this machine.
    const stop = 'mkdir() { echo installs; exit; }'
    const parts = ['downgrade.sh', 'install.sh'].map((name) => readFileSync(join(scripts, 'package', name), 'utf8'))
    writeFileSync(join(folder, 'install.sh'), ['set -e', `DPKG_ROOT=${folder}`, checks, stop, ...parts].join('\n'))
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  it('names all required programs that are missing, and installs nothing', async () => {
    const { code, stdout, stderr } = await runWithout(['conmon', 'nft'], ['sh', join(folder, 'install.sh')])
    assert.deepEqual([code, stdout], [1, ''])
    assert.match(stderr, /^install.sh: conmon is missing: .*\ninstall.sh: nft is missing: .*\n$/)
  })

  it('warns of other programs, and goes on', async () => {
    const { stdout, stderr } = await runWithout([...initPrograms, 'restic'], ['sh', join(folder, 'install.sh')])
    assert.equal(stdout, 'installs\n')
    assert.match(stderr, /^.*warning: catatonit is missing: .*\n.*warning: restic is missing: .* backups of volumes\n$/)
  })
})
