import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../lab/faults.js'
import { withPort, type LabHost } from '../lab/lab-host.js'
import { Lab } from '../lab/lab.js'
import { vpnInterface } from '../lab/vpn.js'
import { eventually } from '../support/eventually.js'

const page = randomBytes(100_000).toString('hex')

function serve(lab: Lab, host: LabHost): void {
  writeFileSync(join(lab.folder, 'index.html'), page)
  host.spawn('busybox', ['httpd', '-f', '-p', '80', '-h', lab.folder], { stdio: 'ignore' }).unref()
}

const fetchPage = (client: LabHost, address: string): Promise<string> =>
  client.runOk('curl', ['-sS', '--noproxy', '*', '--connect-timeout', '0.5', `http://${withPort(address, 80)}/`])

async function assertServed(client: LabHost, address: string): Promise<void> {
  assert.ok((await eventually(`${client.name} reaches ${address}`, () => fetchPage(client, address))) === page)
}

describe('the networks of the lab', function () {
  this.timeout(120_000)

  it('reaches a host behind NAT only through the VPN, also after an outage and a power cut', async () => {
    await using lab = await Lab.create({ hosts: 2, network: 'vpn' })
    const [rented, home] = [lab.host(1), lab.host(2)]
    for (const host of lab.hosts) serve(lab, host)
    await assertServed(rented, home.address)
    await assertServed(lab.vpn.laptop, home.address)
    await assertServed(home, rented.publicAddress)
    await assert.rejects(fetchPage(lab.outside, home.publicAddress), /exit code 28/)
    assert.match(await home.runOk('ip', ['link', 'show', vpnInterface]), /mtu 1280/)
    assert.doesNotMatch(await home.runOk('ip', ['route']), /100\.64/)

    for (const host of lab.hosts) {
      lab.vpn.down(host)
      assert.doesNotMatch(await host.runOk('ip', ['address']), /100\.64/)
      await assert.rejects(fetchPage(rented, home.address))
      lab.vpn.up(host)
      await assertServed(rented, home.address)
    }
    await powerCut(lab, home)
    await assertServed(rented, home.address)
  })

  it('has hosts with IPv6 alone', async () => {
    await using lab = await Lab.create({ hosts: 1, network: 'ipv6' })
    serve(lab, lab.host(1))
    await assertServed(lab.outside, lab.host(1).address)
    assert.equal(await lab.host(1).runOk('ip', ['-4', 'address', 'show', 'eth0']), '')
    assert.equal(await lab.host(1).runOk('ip', ['-4', 'route']), '')
  })
})
