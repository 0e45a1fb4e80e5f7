import { strict as assert } from 'node:assert'
import { copyFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DoctorReport } from '#model/monitoring/doctor-report.js'
import { execOk } from '#sys/exec.js'
import { ensureSystemDisk, makePackage } from '../host/disks.js'
import { Guest, waitFor, writeFilesDisk } from '../host/guest.js'
import { fetchPublished } from '../host/requests.js'

const guest = new Guest(1, 'arm64')
const files = join(guest.folder, 'files')
const authority = join(guest.folder, 'ca.pem')

const dockerfile = `FROM scratch
COPY busybox /bin/
RUN ["/bin/busybox", "--install", "-s", "/bin"]
RUN mkdir /www && uname -m > /www/index.html
`

async function makeFilesDisk(): Promise<void> {
  rmSync(files, { recursive: true, force: true })
  mkdirSync(files)
  renameSync(await makePackage('arm64'), join(files, 'skep.deb'))
  await writeFilesDisk(files, 'arm64')
}

/** Builds an image in the guest, from one of the two programs that disk.sh provides. */
async function buildImage(program: 'busybox' | 'busybox-armhf', ...flags: string[]): Promise<void> {
  const context = join(guest.folder, 'context')
  mkdirSync(context, { recursive: true })
  copyFileSync(join(guest.folder, program), join(context, 'busybox'))
  writeFileSync(join(context, 'Dockerfile'), dockerfile)
  await guest.skep('build', ...flags, context)
}

/** The answer to a client outside of the guest, which checks the certificate. */
function fetchRoute(): Promise<string> {
  const route = ['--noproxy', '*', '--connect-to', `::127.0.0.1:${guest.httpsPort}`, 'https://web.localhost']
  return waitFor('the route answers', () => execOk('curl', ['-fsS', '-m', '300', '--cacert', authority, ...route]))
}

const waitForHealthyTask = (): Promise<string> =>
  waitFor('the task is healthy', async () => (await guest.skep('ps', '-q', '--filter=health=healthy')) || undefined)

describe('the package for arm64', function () {
  this.timeout(60 * 60_000)

  before(async () => {
    await guest.kill()
    await ensureSystemDisk(guest)
    await makeFilesDisk()
    await guest.startFresh()
    // The client outside checks the dates of the certificate.
    await guest.output(`date -s @${Math.floor(Date.now() / 1000)} && dpkg --install /mnt/skep.deb`)
    await buildImage('busybox', '--tag=web')
    await guest.skep('swarm', 'init', '--advertise-addr=eth0')
    await guest.skep('network', 'create', '--driver=overlay', 'wide')
    const container = ['--init', '--limit-memory=64M', '--mount=source=pages,target=/www']
    const health = ['--health-cmd=wget -qO- 127.0.0.1', '--health-interval=5s']
    const access = ['--network=wide', '-p=8080:80', '--http=web.localhost=80']
    const flags = ['--detach', '--no-resolve-image', '--name=web', ...container, ...health, ...access]
    await guest.skep('service', 'create', ...flags, 'web', 'httpd', '-f', '-p', '80', '-h', '/www')
    writeFileSync(authority, await waitFor('the swarm has an authority for HTTPS', () => guest.skep('http', 'ca')))
  })

  afterEach(async function () {
    if (this.currentTest?.state !== 'passed') console.log((await guest.run('journalctl -u skepd -n 40')).stdout)
  })

  after(() => guest.kill())

  it('runs a service with an HTTPS route, a published port and a name on its network', async () => {
    const task = await waitForHealthyTask()
    assert.equal(await fetchRoute(), 'aarch64\n')
    assert.equal(await fetchPublished(guest), 'aarch64\n')
    assert.equal(await guest.skep('exec', task, 'wget', '-qO-', 'http://web'), 'aarch64')
  })

  it('has a command line that passes input to a container, and its output and exit code back', async () => {
    const { code, stdout } = await guest.run(`echo hello | skep run --rm -i web sh -c 'cat; exit 3'`)
    assert.deepEqual({ code, stdout }, { code: 3, stdout: 'hello\n' })
  })

  it('confines containers with seccomp and AppArmor', async () => {
    const unshare = (...flags: string[]): Promise<string> =>
      guest.skep('run', '--rm', '--network=none', ...flags, 'web', 'unshare', '-U', 'cat', '/proc/self/attr/current')
    await assert.rejects(unshare(), /Operation not permitted/)
    assert.equal(await unshare('--security-opt=seccomp=unconfined'), 'skep-default (enforce)')
  })

  it('builds and runs images for 32-bit ARM', async () => {
    const platform = '--platform=linux/arm/v7'
    await buildImage('busybox-armhf', '--tag=small', platform)
    assert.equal(await guest.skep('run', '--rm', '--network=none', platform, 'small', 'echo', 'hello'), 'hello')
  })

  it('keeps the task and its route while skepd restarts', async () => {
    const task = await waitForHealthyTask()
    const pid = await guest.inspect(task, '.State.Pid')
    await guest.output('systemctl restart skepd')
    assert.equal(await fetchRoute(), 'aarch64\n')
    assert.equal(await guest.inspect(await waitForHealthyTask(), '.State.Pid'), pid)
  })

  it('has nothing on its host that "skep doctor" warns of', async () => {
    const { code, stdout } = await guest.run('skep doctor --format=json')
    assert.equal(code, 0, stdout)
    const { Hosts } = JSON.parse(stdout) as DoctorReport
    const findings = Hosts.flatMap(({ Findings }) => Findings)
    assert.notEqual(findings.length, 0)
    assert.deepEqual(
      findings.filter(({ Level }) => Level !== 'ok'),
      [],
    )
  })

  it('has stored compiled code on its host, which goes with the package', async () => {
    await guest.output('test -s /usr/lib/skep/skep.cache && test -s /usr/lib/skep/skepd.cache')
    await guest.output('dpkg --purge skep && test ! -e /usr/lib/skep')
  })
})
