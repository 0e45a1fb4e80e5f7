import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Outcome } from '../../lab/run-program.js'
import { startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('a file that was written for Compose', function () {
  this.bail(true)
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost
  let data: string

  function deploy(version: number): Promise<Outcome> {
    const volumes = [`${data}:/data`]
    const seed = quickService({ command: ['sh', '-c', 'echo seeded >>/data/log'], volumes })
    const app = quickService({
      depends_on: ['seed'],
      environment: { FORMAT: `{{ title }}-{{.Task.Slot}}-${version}` },
      tmpfs: ['/scratch:exec,uid=33,mode=0700'],
      volumes: [...volumes, '/var/run/docker.sock:/var/run/docker.sock'],
    })
    const file = join(lab.folder, 'project', 'compose.yml')
    writeFileSync(file, JSON.stringify({ services: { seed, app } }))
    return host.trySkep('deploy', '-f', file, '--yes', 'homepage')
  }
  const inApp = (line: string): Promise<string> => host.skep('exec', 'homepage_app.1', 'sh', '-c', line)

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    data = join(lab.folder, 'disk', 'data')
    mkdirSync(join(lab.folder, 'project'))
  })
  after(() => lab?.close())

  it('gets its directory, socket, variable and tmpfs, and runs its script once', async () => {
    const { code, stdout, stderr } = await deploy(1)
    assert.equal(code, 0, stdout + stderr)
    assert.match(stdout, /data is missing on \S+, so it is created/)
    assert.equal(await inApp('echo "$FORMAT"; stat -c "%u %a" /scratch'), '{{ title }}-1-1\n33 700')
    assert.doesNotMatch(await inApp('grep /scratch /proc/mounts'), /noexec/)
    const inode = await inApp('stat -c %i /var/run/docker.sock')
    assert.equal(inode, String(statSync(host.socketPath).ino))
    assert.equal((await deploy(1)).code, 0)
    assert.equal(readFileSync(join(data, 'log'), 'utf8'), 'seeded\n')
    assert.doesNotMatch((await host.trySkep('status', 'homepage')).stdout, /PROBLEM/)
  })

  it("can hand the socket to a container by Docker's path, on a host without Docker", async () => {
    const path = '/run/user/64123/docker.sock'
    const inode = await host.docker('run', '--rm', '-v', `${path}:/engine`, 'busybox', 'stat', '-c', '%i', '/engine')
    assert.equal(inode, String(statSync(host.socketPath).ino))
  })

  it('gets no empty directory after its own has vanished', async () => {
    renameSync(data, `${data}.away`)
    const { code, stderr } = await deploy(2)
    assert.equal(code, 1)
    assert.match(stderr, /homepage_app cannot start.* The stack has had that path[^]*Nothing was changed/)
    await host.skep('kill', 'homepage_app.1')
    await eventually('the next task is rejected', async () =>
      (await host.skep('service', 'ps', '--no-trunc', 'homepage_app')).includes('bind source path does not exist'),
    )
    assert.ok(!existsSync(data))
    renameSync(`${data}.away`, data)
    await eventually('the service is back', async () => (await inApp('cat /data/log')) === 'seeded')
  })
})
