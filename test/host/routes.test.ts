import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { routeRequest, waitForRoute } from './requests.js'
import { first, second, startFrom } from './states.js'

describe('an HTTPS route under systemd', function () {
  startFrom(this, 'swarm')

  it("leads from each host to the tasks of both, through the kernel's WireGuard, also behind ufw", async () => {
    await waitForRoute(first, second)
    await waitForRoute(second, first)
    assert.match(await first.output('grep ^wireguard /proc/modules'), /^wireguard /)
    await second.output(
      'ufw allow ssh && ufw allow 443,2377/tcp && ufw allow 4789,7946,51820:51839/udp && ufw --force enable',
    )
    await waitForRoute(second, first)
  })

  it('is served by the same proxy while skepd is stopped and after its start, and follows a change then', async () => {
    await waitForRoute(second)
    const findProxy = (): Promise<string> => second.output('pgrep --oldest -f "[h]aproxy -W "')
    const proxy = await findProxy()
    assert.doesNotMatch(await second.output('ps -C haproxy -o cgroup:200='), /skepd\.service/)
    for (const verb of ['stop', 'start']) {
      await second.output(`systemctl ${verb} skepd`)
      assert.match(await first.output(routeRequest(second)), /^skep[12]$/, verb)
      assert.equal(await findProxy(), proxy, verb)
    }
    assert.doesNotMatch(await second.output('journalctl -u skepd'), /left-over|remains running/)
    await first.skep('service', 'update', '--detach', '--http=web.localhost=80 hsts', 'web')
    await waitFor('the proxy has the new option', async () =>
      /^strict-transport-security:/im.test(await second.output(`${routeRequest(second)} -i`)),
    )
  })
})
