import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import { OrdinaryUser } from '../../lab/ordinary-user.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { LabForge, quickService } from '../../support/sources/lab-forge.js'

describe('following a repository with a daemon without root', function () {
  this.timeout(240_000)

  it('builds and deploys a first commit, whose new volume needs no approval', async () => {
    await using lab = await Lab.create({ hosts: 1 })
    const host = lab.host(1)
    using forge = await LabForge.start(host)
    const log = openSync(host.logPath, 'a')
    const user = await OrdinaryUser.create(host)
    const daemon = await user.startDaemon(log)
    const ended = once(daemon, 'exit')
    try {
      const archive = join(host.folder, 'base.tar')
      writeFileSync(archive, await busyboxArchive([{ name: 'base:1', command: ['true'] }]), { mode: 0o644 })
      await user.skep('load', '-q', '-i', archive)
      await user.skep('swarm', 'init')
      await user.skep('stack', 'grant', 'shop', '--image=base', '--build=shop-web')
      const web = quickService({ image: undefined, build: '.', volumes: ['data:/data'] })
      await forge.push('shop', {
        'compose.yaml': { services: { web }, volumes: { data: {} } },
        Dockerfile: 'FROM base:1\nCOPY page /page\n',
        page: 'one',
      })
      const manager = { runSkep: host.runSkep.bind(host), socketPath: join(user.runtimeFolder, 'skep.sock') }
      const { code, stdout, stderr } = await forge.follow(manager, 'shop', 'shop')
      assert.equal(code, 0, stdout + stderr)
      assert.equal(await user.skep('exec', 'shop_web.1', 'cat', '/page'), 'one')
    } finally {
      daemon.kill('SIGKILL')
      await ended
      closeSync(log)
      await user.remove()
    }
  })
})
