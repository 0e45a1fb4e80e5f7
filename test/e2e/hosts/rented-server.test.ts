import { strict as assert } from 'node:assert'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import { RentedServers, skipWithoutRentedServers } from '../../support/hosts/rented-servers.js'

describe("the lab's rented server", function () {
  this.timeout(600_000)
  let lab: Lab
  let rented: RentedServers
  const run = (script: string): Promise<string> => rented.ssh(1, script)

  before(async function () {
    skipWithoutRentedServers(this)
    lab = await Lab.create({ hosts: 2 })
    rented = await RentedServers.create(lab)
    await rented.rent(1)
  })
  after(async () => {
    await using _lab = lab
    await rented?.[Symbol.asyncDispose]()
  })

  it('boots systemd without a failed unit, and with a firewall', async () => {
    assert.equal(await run('cat /proc/1/comm; systemctl is-system-running --wait'), 'systemd\nrunning')
    assert.match(await run('ufw status verbose'), /Status: active.*deny \(incoming\)/s)
  })

  it('has 2 GB of memory', async () => {
    assert.match(await run('free -m'), /^Mem: +1960 /m)
    const hold = (megabytes: number): Promise<string> =>
      run(`dd if=/dev/zero of=/dev/null bs=${megabytes}M count=1 iflag=fullblock 2>/dev/null; echo $?`)
    assert.deepEqual([await hold(1500), await hold(2000)], ['0', '137'])
  })

  it("has a disk that is 70% full, and takes little of the machine's", async () => {
    assert.match(await run('df --output=pcent /'), / 7[01]%/)
    assert.ok(statSync(`${lab.host(1).folder}.disk`).blocks * 512 < 1e9)
  })

  it("sees none of the laptop's files", async () => {
    await assert.rejects(run(`ls ${join(rented.home, '.ssh')}`), /No such file/)
  })

  it("is refused other sysctls than the network's, another server's disk, and the clock", async () => {
    await run('sysctl net.ipv4.ip_forward=1')
    // This one belongs to the server's own namespace, so it is harmless if the guard fails.
    await assert.rejects(run('echo 5000 >/proc/sys/kernel/ns_last_pid'), /not permitted/)
    await rented.rent(2)
    const number = await rented.ssh(2, 'mountpoint -d /')
    await assert.rejects(
      run(`mknod /dev/other b ${number.replace(':', ' ')} && head -c1 /dev/other`),
      /open.*not permitted/,
    )
    assert.doesNotMatch(await run('setpriv --dump | grep bounding'), /sys_time|sys_module|sys_boot/)
  })

  it('keeps its files through a reboot, and only the synced ones through a power cut', async () => {
    await run('echo kept >/orderly; ip link add leftover type bridge')
    await rented.reboot(1)
    assert.doesNotMatch(await run('ip link'), /leftover/)
    await run('echo kept >/synced; sync; echo lost >/unsynced')
    await rented.server(1).cutPower()
    await rented.boot(1)
    assert.equal(await run('cat /orderly /synced /unsynced 2>/dev/null; true'), 'kept\nkept')
  })
})
