import { strict as assert } from 'node:assert'
import type { DoctorReport } from '#model/monitoring/doctor-report.js'
import { waitFor } from './guest.js'
import { fetchPublished, waitForRoute } from './requests.js'
import { apt, first, second, startFrom } from './states.js'
import { tracesInKernel } from './traces.js'

describe('a host with the package', function () {
  startFrom(this, 'running')

  it('keeps containers and their ports while skepd restarts and is upgraded, without a warning', async () => {
    const pid = await first.inspect('web', '.State.Pid')
    const daemon = (): Promise<string> => first.output('systemctl show -P MainPID skepd')
    let before = await daemon()
    for (const command of ['systemctl restart skepd', `${apt} install /mnt/skep.deb`]) {
      await first.output(command)
      const after = await daemon()
      assert.notEqual(after, before, command)
      before = after
      assert.equal(await first.inspect('web', '.State.Pid'), pid, command)
      assert.equal(await fetchPublished(first), 'hello\n', command)
    }
    assert.doesNotMatch(await first.output('journalctl -u skepd'), /left-over|remains running/)
  })

  it('is as it was before, once skep is removed and purged', async () => {
    await first.output('ufw allow ssh && ufw --force enable')
    await waitFor('skepd has a rule beside those of ufw', () => first.output('iptables -S FORWARD | grep skep'))
    const removed = await first.output(`${apt} remove skep`)
    assert.match(removed, /Until "apt purge skep", containers, images and volumes stay in \/var\/lib\/skep/)
    assert.equal(await first.output(tracesInKernel), '')
    assert.equal(await first.output('iptables -S FORWARD | head -1'), '-P FORWARD DROP')
    assert.equal(await first.output('ls -d /etc/skep /var/lib/skep'), '/etc/skep\n/var/lib/skep')
    // Where Docker is installed, the group stays.
    await first.output(`mv /usr/sbin/dockerd /root; ${apt} purge skep`)
    assert.equal(await first.output(tracesInKernel), '')
    assert.equal(
      await first.output('find / -xdev -iname "*skep*" -not -path "/mnt/*"; getent group docker || true'),
      '',
    )
  })

  it('has the pages of the manual that "skep doctor" names', async () => {
    assert.match(await first.output('cat /usr/share/doc/skep/docs/reference/failover.md'), /^# Failover/)
  })

  it('has nothing that "skep doctor" warns of, until a program is removed', async () => {
    const listFaults = async (): Promise<string[]> => {
      const { Hosts } = JSON.parse(await first.skep('doctor', '--format=json')) as DoctorReport
      return Hosts.flatMap(({ Findings }) => Findings).flatMap(({ Level, Message }) => (Level === 'ok' ? [] : Message))
    }
    assert.deepEqual(await listFaults(), [])
    await first.output('dpkg --remove restic')
    assert.deepEqual(await listFaults(), ['Cannot find restic. It is needed for backups of volumes.'])
    assert.match(await first.output('dpkg -s skep'), /^Recommends: catatonit \| tini, .*restic .*openssh-client/m)
  })
})

describe('a node with the package', function () {
  startFrom(this, 'swarm')

  it("keeps nothing of the swarm's networks and proxy once skep is removed, but the host's own HAProxy", async () => {
    await waitForRoute(second)
    await second.output(`${apt} remove skep`)
    assert.equal(await second.output(tracesInKernel), '')
    assert.equal(await second.output('ps -C haproxy -o unit= | sort -u'), 'haproxy.service')
  })
})
