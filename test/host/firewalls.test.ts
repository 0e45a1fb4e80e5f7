import { strict as assert } from 'node:assert'
import { outside, waitFor, type WebPort } from './guest.js'
import { fetchPublished, listAnswering } from './requests.js'
import { apt, first, startFrom, waitForTask } from './states.js'
import { tracesInKernel } from './traces.js'

/** A container's and a service's. The owner opens these two. */
const admitted: readonly WebPort[] = [8080, 8081]
/** With another container's and one more of the service, so that one reboot shows both open and closed ports. */
const published: readonly WebPort[] = [...admitted, 8082, 8083]
/** QEMU gives it to the interface at which the clients outside arrive. */
const ownAddress = '10.0.2.15'

/** A firewall that was reloaded lets containers out again soon. */
async function waitForEgress(container = 'web'): Promise<void> {
  await waitFor(
    `${container} reaches the outside`,
    async () => (await first.skep('exec', container, 'nc', '-w', '10', outside, '80')) === 'outside',
  )
}

/** The host itself reaches every port, so only the firewall can be why a client outside does not. */
async function assertOnlyOpen(open: readonly WebPort[]): Promise<void> {
  for (const port of published) {
    const request = `curl -fsS -m 60 http://${ownAddress}:${port}`
    assert.equal(await waitFor(`the host reaches its port ${port}`, () => first.output(request)), 'hello')
  }
  await waitForEgress()
  await waitForEgress(await waitForTask(first, 'site'))
  for (const port of open) assert.equal(await fetchPublished(first, port), 'hello\n')
  const closed = published.filter((port) => !open.includes(port))
  assert.deepEqual(await listAnswering(first, closed), [])
}

async function reboot(): Promise<void> {
  await first.shutDown()
  await first.power()
}

describe('the published ports of a host with a firewall', function () {
  startFrom(this, 'published')

  it('are open only where ufw admits them, through a reload and a reboot', async () => {
    for (const port of published) await fetchPublished(first, port)
    // Without a firewall, the check for closed ports must find them all.
    assert.deepEqual(await listAnswering(first, published), published)
    await first.output('ufw allow ssh && ufw --force enable && systemctl enable ufw')
    await assertOnlyOpen([])
    assert.match(await first.skep('info'), /Also accepts in: ip6tables-nft, iptables-nft/)
    for (const port of admitted) await first.output(`ufw allow ${port}/tcp`)
    await assertOnlyOpen(admitted)
    await first.output('ufw reload')
    await assertOnlyOpen(admitted)
    await reboot()
    await assertOnlyOpen(admitted)
  })

  it('are open only where firewalld admits them, through a reload and a reboot', async () => {
    const waitForRules = (): Promise<string> => waitFor('firewalld runs', () => first.output('firewall-cmd --state'))
    const additions = admitted.map((port) => `--add-port=${port}/tcp`).join(' ')
    await first.output('systemctl enable --now firewalld')
    await waitForRules()
    await assertOnlyOpen([])
    await first.output(`firewall-cmd ${additions}`)
    await assertOnlyOpen(admitted)
    await first.output(`firewall-cmd --permanent ${additions} && firewall-cmd --reload`)
    await assertOnlyOpen(admitted)
    await reboot()
    await waitForRules()
    await assertOnlyOpen(admitted)
    assert.doesNotMatch(await first.output('journalctl -u skepd'), /a firewall drops packets/)
    await first.output(`${apt} remove skep`)
    assert.equal(await first.output(tracesInKernel), '')
    assert.equal(await first.output('firewall-cmd --zone=trusted --list-interfaces'), '')
  })
})

describe('a host with Docker', function () {
  startFrom(this, 'running')

  it('runs containers beside those of Docker', async () => {
    await first.output('systemctl start docker && iptables -P FORWARD DROP')
    assert.equal(await fetchPublished(first), 'hello\n')
    await waitForEgress()
    const docker = 'DOCKER_HOST=unix:///run/docker.sock skep'
    await first.output(`${docker} load -i /mnt/images.tar && ${docker} run -d --name=theirs busybox sleep 1000`)
    assert.equal(await first.output(`${docker} exec theirs nc -w 10 ${outside} 80`), 'outside')
    assert.match(await first.output(`${apt} remove skep`), /IP forwarding \(ipv4\) stays on/)
    assert.equal(await first.output('cat /proc/sys/net/ipv4/ip_forward'), '1')
  })
})
