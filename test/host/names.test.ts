import { strict as assert } from 'node:assert'
import { waitFor } from './guest.js'
import { noRestart, second, startFrom, waitForTask } from './states.js'

describe('the name of a service under systemd', function () {
  startFrom(this, 'swarm')

  it('resolves in a task while skepd is stopped, restarts or is killed', async () => {
    const task = await waitForTask(second, 'web')
    const pid = await second.inspect(task, '.State.Pid')
    // "skep exec" would need the daemon.
    const lookUp = `nsenter -t ${pid} -n busybox nslookup -type=a -timeout=60 web. 127.0.0.11 | grep '^Address: '`
    const address = await waitFor('the name resolves', () => second.output(lookUp))

    const duringRestart = await second.output(`(systemctl restart skepd; touch /run/restarted) &
      until [ -e /run/restarted ]; do ${lookUp} || echo failed; sleep 0.2; done | sort -u`)
    assert.equal(duringRestart, address)

    await second.output(noRestart)
    for (const end of ['stop', 'kill --signal=KILL']) {
      await second.output(`systemctl ${end} skepd`)
      await waitFor('skepd has ended', async () => (await second.output('systemctl show -P MainPID skepd')) === '0')
      assert.equal(await second.output(lookUp), address, end)
      await second.output('systemctl start skepd')
      assert.equal(await second.output(lookUp), address, end)
    }
    assert.equal(await second.inspect(task, '.State.Pid'), pid)
    assert.doesNotMatch(await second.output('journalctl -u skepd'), /left-over|remains running/)
  })
})
