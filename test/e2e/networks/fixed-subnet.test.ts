import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe("Mailman's bridge with a fixed subnet", function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost

  /** Returns its path. */
  function writeFile(): string {
    const core = quickService({
      command: ['sh', '-c', 'echo delivered > /tmp/lmtp && exec httpd -f -p 8024 -h /tmp'],
      ports: ['127.0.0.1:8001:8024'],
      networks: { mailman: { ipv4_address: '172.19.199.2' } },
    })
    const mailman = {
      driver: 'bridge',
      driver_opts: { encrypted: 'true' },
      ipam: { driver: 'default', config: [{ subnet: '172.19.199.0/24' }] },
    }
    const file = join(host.folder, 'lists', 'compose.yml')
    writeFileSync(file, JSON.stringify({ services: { core }, networks: { mailman } }))
    return file
  }
  const deploy = (): Promise<string> => host.skep('deploy', '--yes', '-f', writeFile())
  const onHost = (...command: string[]): Promise<string> =>
    host.skep('run', '--rm', '--network', 'host', 'busybox', ...command)
  // Mailman's image finds its mail server and its own address like this.
  const inCore = (script: string): Promise<string> => host.skep('service', 'exec', 'lists_core', 'sh', '-c', script)
  const send = (): Promise<string> =>
    inCore(`wget -qO- "http://$(ip route | awk '/default/ { print $3 }'):25/hostname"`)

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    mkdirSync(join(host.folder, 'lists'))
    // The stack takes the subnet over from the bridge of a project.
    await host.skep('compose', '-f', writeFile(), 'up', '-d')
    await deploy()
  })
  after(() => lab?.close())

  it("takes mail to the host's server at the gateway, from the task's own address", async () => {
    const postfix = ['httpd', '-f', '-v', '-p', '172.19.199.1:25', '-h', '/etc']
    await host.skep('run', '-d', '--name', 'postfix', '--network', 'host', '--hostname', 'mx', 'busybox', ...postfix)
    await eventually('the server answers', async () => (await send().catch(() => '')) === 'mx')
    assert.match((await host.trySkep('logs', 'postfix')).stderr, /^172\.19\.199\.2:\d+: response:200/m)
    await host.skep('rm', '-f', 'postfix')
  })

  it('takes mail from the host at the address that the task announces, and at its published port', async () => {
    assert.equal(await inCore('hostname -i'), '172.19.199.2')
    for (const target of ['172.19.199.2:8024', '127.0.0.1:8001'])
      assert.equal(await onHost('wget', '-qO-', `http://${target}/lmtp`), 'delivered')
    assert.match(await deploy(), /Nothing has changed/)
  })

  it('can be deployed again right after its removal, and then leaves nothing on the host', async () => {
    await host.skep('stack', 'rm', 'lists')
    await deploy()
    assert.equal(await onHost('wget', '-qO-', 'http://172.19.199.2:8024/lmtp'), 'delivered')
    await host.skep('stack', 'rm', 'lists')
    await eventually('the address is gone', async () => !(await onHost('ip', 'address')).includes('172.19.199.'))
  })
})
