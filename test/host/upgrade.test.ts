import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import { currentRelease } from '#model/release.js'
import { earlierPackage, imagesArchive } from './disks.js'
import { waitFor, type Guest } from './guest.js'
import { guestInitFlags, Laptop } from './laptop.js'
import {
  addBareGuest,
  createService,
  first,
  onBoth,
  second,
  startBare,
  superviseGuests,
  waitForTask,
} from './states.js'

/** A web server that appends the query of each request for /cgi-bin/add to /lines, and answers once that is on disk. */
const serveJournal = `mkdir -p /data/cgi-bin && cd /data && touch lines && cat > cgi-bin/add <<'END'
#!/bin/sh
echo "$QUERY_STRING" >> /data/lines && sync /data/lines && printf 'Content-Type: text/plain\\r\\n\\r\\nwritten'
END
chmod +x cgi-bin/add && exec httpd -f -p 80`

describe('an upgrade of two hosts from 0.6.0, under a writer', function () {
  superviseGuests(this)
  let laptop: Laptop
  const acknowledged: string[] = []

  async function requestPage(guest: Guest): Promise<true> {
    assert.match(await laptop.curl(guest, 'https://hello.localhost'), /<title>Hello from skep/)
    return true
  }

  async function writeLine(guest: Guest, text: string): Promise<void> {
    const line = `${guest.name}-${text}`
    assert.equal(await laptop.curl(guest, `https://journal.localhost/cgi-bin/add?${line}`, '-d', ''), 'written')
    acknowledged.push(line)
  }

  /** The journal has each acknowledged line once, and no other. */
  async function checkJournal(guest: Guest): Promise<void> {
    const text = await waitFor('the journal answers', () => laptop.curl(guest, 'https://journal.localhost/lines'))
    assert.deepEqual(text.split('\n').slice(0, -1).sort(), acknowledged.toSorted())
  }

  before(async () => {
    const earlier = `--package=${await earlierPackage('0.6.0')}`
    await startBare()
    laptop = new Laptop([first, second], 'https')
    await laptop.earlierSkep('0.6.0', 'swarm', 'init', earlier, ...guestInitFlags, 'ssh://root@skep1')
    await addBareGuest()
    await laptop.earlierSkep('0.6.0', 'node', 'add', earlier, 'ssh://root@skep2')
    // The guests reach no registry.
    await onBoth((guest) => guest.skep('load', '-i', imagesArchive))
    await laptop.earlierSkep('0.6.0', 'stack', 'deploy', '--build', '-c', 'compose.yml', 'hello')
    const options = ['--constraint=node.role==worker', '--mount=src=journal,dst=/data', '--http=journal.localhost=80']
    await createService('journal', options, serveJournal)
    await laptop.trustSwarm(first)
    await onBoth((guest) => waitFor('the route answers', () => requestPage(guest)))
    await onBoth(checkJournal)
  })

  it('loses no acknowledged write, no request and no container', async () => {
    const listReleases = (): Promise<string> => first.skep('node', 'ls', '--format={{.EngineVersion}}')
    const findProcess = async (guest: Guest, service: string): Promise<string> =>
      guest.inspect(await waitForTask(guest, service), '.State.Pid')
    const listProcesses = async (): Promise<string[]> => [
      ...(await onBoth((guest) => findProcess(guest, 'hello_web'))),
      await findProcess(second, 'journal'),
    ]
    assert.equal(await listReleases(), '0.6.0\n0.6.0')
    const processes = await listProcesses()
    const passphrase = join(laptop.folder, 'passphrase')
    writeFileSync(passphrase, 'a long passphrase')

    const upgraded = new AbortController()
    const failures: string[] = []
    const clients = onBoth(async (guest) => {
      for (let count = 0; !upgraded.signal.aborted; count++) {
        const request = count % 2 === 0 ? writeLine(guest, String(count)) : requestPage(guest)
        await request.catch((thrown: unknown) => failures.push(`${guest.name}: ${messageOf(thrown)}`))
        // The pause leaves most of the emulated CPU to the upgrade.
        await setTimeout(500)
      }
    })
    await laptop
      .skep('swarm', 'upgrade', '--timeout=30m', `--passphrase-file=${passphrase}`)
      .finally(() => upgraded.abort())
    await clients
    console.log(`acknowledged writes: ${acknowledged.length}`)
    assert.deepEqual(failures, [])
    assert.equal(await listReleases(), `${currentRelease}\n${currentRelease}`)
    assert.deepEqual(await listProcesses(), processes)
    await onBoth(requestPage)
    await onBoth(checkJournal)
  })

  it('gives those writes to the first task that the new release starts', async () => {
    const earlierTask = await waitForTask(second, 'journal')
    await laptop.skep('service', 'update', '--force', '--quiet', 'journal')
    assert.notEqual(await waitForTask(second, 'journal'), earlierTask)
    await onBoth(checkJournal)
  })
})
