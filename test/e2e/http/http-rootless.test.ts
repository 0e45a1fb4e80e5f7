import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import { OrdinaryUser } from '../../lab/ordinary-user.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { waitForRoute } from '../../support/http/http-lab.js'
import { webImage } from '../../support/images/web-image.js'

describe('HTTP routes and the API port of a daemon without root', function () {
  this.timeout(240_000)

  it('answer on ports that the user may open', async () => {
    await using lab = await Lab.create({ hosts: 1 })
    const host = lab.host(1)
    const log = openSync(host.logPath, 'a')
    const user = await OrdinaryUser.create(host)
    const daemon = await user.startDaemon(log)
    const ended = once(daemon, 'exit')
    try {
      const archive = join(host.folder, 'web.tar')
      writeFileSync(archive, await busyboxArchive([webImage('web:1', '1')]), { mode: 0o644 })
      await user.skep('load', '-q', '-i', archive)
      await user.skep('swarm', 'init')
      await user.skep('service', 'create', '-d', '--no-resolve-image', '--http', 'web.internal=80', 'web:1')
      const problems = (): Promise<string> => user.skep('doctor').catch(String)
      await eventually('the doctor names the port', async () => /privileged port 80/.test(await problems()))
      await user.skep('swarm', 'update', '--http-port', '8080', '--https-port', '8443')
      assert.match((await waitForRoute(lab, host, 'https://web.internal:8443/')).body, /^version 1 /)
      await user.skep('swarm', 'update', '--api-port', '2378', '--api-address', host.ipv4)
      await eventually('the API port is open', () => lab.outside.http(`http://${host.ipv4}:2378/`))
      const invitation = await user.skep('user', 'create', 'ada', '--role', 'viewer')
      assert.equal(await lab.outside.skep('context', 'join', 'prod', invitation), 'prod')
    } finally {
      daemon.kill('SIGKILL')
      await ended
      closeSync(log)
      await user.remove()
    }
  })
})
