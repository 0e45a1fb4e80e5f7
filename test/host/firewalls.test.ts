import { strict as assert } from 'node:assert'
import { outside, waitFor } from './guest.js'
import { fetchPublished } from './requests.js'
import { apt, first, startFrom } from './states.js'
import { tracesInKernel } from './traces.js'

/** Published ports work, and containers reach the outside. A firewall that was reloaded is opened again soon. */
async function assertReachable(): Promise<void> {
  assert.equal(await fetchPublished(first), 'hello\n')
  await waitFor(
    'the container reaches the outside',
    async () => (await first.skep('exec', 'web', 'nc', '-w', '10', outside, '80')) === 'outside',
  )
}

describe('a host with another firewall', function () {
  startFrom(this, 'running')

  it('reaches containers, and they the outside, behind ufw', async () => {
    await first.output('ufw allow ssh && ufw --force enable')
    await assertReachable()
    assert.match(await first.skep('info'), /Also accepts in: ip6tables-nft, iptables-nft/)
    await first.output('ufw reload')
    await assertReachable()
  })

  it('reaches containers, and they the outside, behind firewalld', async () => {
    await first.output('systemctl start firewalld')
    await assertReachable()
    await first.output('firewall-cmd --reload')
    await assertReachable()
    assert.doesNotMatch(await first.output('journalctl -u skepd'), /a firewall drops packets/)
    await first.output(`${apt} remove skep`)
    assert.equal(await first.output(tracesInKernel), '')
    assert.equal(await first.output('firewall-cmd --zone=trusted --list-interfaces'), '')
  })

  it('runs containers beside those of Docker', async () => {
    await first.output('systemctl start docker && iptables -P FORWARD DROP')
    await assertReachable()
    const docker = 'DOCKER_HOST=unix:///run/docker.sock skep'
    await first.output(`${docker} load -i /mnt/images.tar && ${docker} run -d --name=theirs busybox sleep 1000`)
    assert.equal(await first.output(`${docker} exec theirs nc -w 10 ${outside} 80`), 'outside')
    assert.match(await first.output(`${apt} remove skep`), /IP forwarding \(ipv4\) stays on/)
    assert.equal(await first.output('cat /proc/sys/net/ipv4/ip_forward'), '1')
  })
})
