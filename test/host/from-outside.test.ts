import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import { currentRelease } from '#model/release.js'
import { execOk } from '#sys/exec.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import { earlierPackage, imagesArchive } from './disks.js'
import { waitFor, type Guest } from './guest.js'
import { Laptop } from './laptop.js'
import { first, onBoth, second, startFrom, waitForTask } from './states.js'

describe('two bare hosts, managed from outside', function () {
  startFrom(this, 'bare')
  let laptop: Laptop
  beforeEach(() => (laptop = new Laptop([first, second])))

  async function requestPage({ httpsPort }: Guest): Promise<true> {
    const route = ['--noproxy', '*', '--connect-to', `::127.0.0.1:${httpsPort}`, 'https://hello.localhost']
    const page = await execOk('curl', ['-fsS', '-m', '300', '--cacert', join(laptop.folder, 'ca.pem'), ...route])
    assert.match(page, /<title>Hello from skep/)
    return true
  }
  const waitForPages = (): Promise<unknown> => onBoth((guest) => waitFor('the route answers', () => requestPage(guest)))

  /** The three commands of the README. */
  async function makeFirstSwarm(user: string, ...flags: string[]): Promise<void> {
    // A guest has two interfaces, and its clock is slow while it is busy.
    await laptop.skep(
      'swarm',
      'init',
      ...flags,
      '--advertise-addr=eth1',
      '--dispatcher-heartbeat=1m',
      `ssh://${user}@skep1`,
    )
    await laptop.skep('node', 'add', ...flags, `ssh://${user}@skep2`)
    // The guests reach no registry for the base image.
    await first.skep('load', '-i', imagesArchive)
    await laptop.skep('stack', 'deploy', '--build', '-c', join(repositoryRoot, 'examples/https/compose.yml'), 'hello')
    writeFileSync(
      join(laptop.folder, 'ca.pem'),
      await waitFor('the swarm has an authority', () => first.skep('http', 'ca')),
    )
    await waitForPages()
  }

  it('serve HTTPS after three commands of a user with sudo, and again after a reboot of both', async () => {
    await onBoth((guest) =>
      guest.output(
        `useradd -m ops && cp -r .ssh ~ops && chown -R ops ~ops && echo 'ops ALL=NOPASSWD: ALL' >/etc/sudoers.d/ops`,
      ),
    )
    await makeFirstSwarm('ops')
    const readBootIds = (): Promise<string[]> => onBoth((guest) => guest.output('cat /proc/sys/kernel/random/boot_id'))
    const before = await readBootIds()
    await laptop.skep('node', 'reboot', '--all', '--timeout=30m')
    for (const id of await readBootIds()) assert.ok(!before.includes(id))
    await waitForPages()
    assert.equal(
      await first.output('skep node ls --format "{{.Status}} {{.Availability}}"'),
      'Ready Active\nReady Active',
    )
  })

  it('lose no request and no container in an upgrade from 0.4.0', async () => {
    await makeFirstSwarm('root', `--package=${await earlierPackage('0.4.0')}`)
    const listReleases = (): Promise<string> => first.skep('node', 'ls', '--format={{.EngineVersion}}')
    const listProcesses = (): Promise<string[]> =>
      onBoth(async (guest) => guest.inspect(await waitForTask(guest, 'hello_web'), '.State.Pid'))
    assert.equal(await listReleases(), '0.4.0\n0.4.0')
    const processes = await listProcesses()
    const passphrase = join(laptop.folder, 'passphrase')
    writeFileSync(passphrase, 'a long passphrase')

    const upgraded = new AbortController()
    const failures: string[] = []
    const clients = onBoth(async (guest) => {
      let count = 0
      for (; !upgraded.signal.aborted; count++) {
        await requestPage(guest).catch((thrown: unknown) => failures.push(`${guest.name}: ${messageOf(thrown)}`))
        // The pause leaves most of the emulated CPU to the upgrade.
        await setTimeout(500)
      }
      return count
    })
    await laptop
      .skep('swarm', 'upgrade', '--timeout=30m', `--passphrase-file=${passphrase}`)
      .finally(() => upgraded.abort())
    console.log(`requests to each host: ${(await clients).join(', ')}`)
    assert.deepEqual(failures, [])
    assert.equal(await listReleases(), `${currentRelease}\n${currentRelease}`)
    assert.deepEqual(await listProcesses(), processes)
    await onBoth(requestPage)
  })
})
