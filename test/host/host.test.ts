import { strict as assert } from 'node:assert'
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { execOk } from '#sys/exec.js'
import { busyboxArchive } from '../support/busybox-image.js'
import { eventually } from '../support/eventually.js'
import { diskFolder, Guest, outside, writeFilesDisk } from './guest.js'

const root = join(import.meta.dirname, '../..')
const files = join(diskFolder, 'files')
const minuteMs = 60_000
const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends'
const serve = 'trap "exit 3" TERM; mkdir /w; echo hello > /w/index.html; httpd -p 80 -h /w; while :; do sleep 1; done'

/** An administrator's work on ordinary Debian hosts. The first steps save states, from which the others start. */
describe('an ordinary host', function () {
  this.timeout(120 * minuteMs)
  this.bail(true)
  const guest = new Guest()
  const second = new Guest(2)

  before(async () => {
    if (!existsSync(join(diskFolder, 'disk.img')))
      await execOk('bash', [join(import.meta.dirname, 'disk.sh'), diskFolder])
    await guest.kill()
    await makeFiles()
    await guest.startFresh()
  })
  after(async () => {
    await Promise.all([guest.kill(), second.kill()])
    second.removeDisk()
  })

  const inspect = (name: string, field: string): Promise<string> => guest.skep('inspect', '-f', `{{${field}}}`, name)
  /** The answer of a published port to a client outside of the host. */
  const fetched = (host = guest): Promise<string> =>
    eventually('the published port answers', () => fetchText(host.webPort), { timeoutMs: 10 * minuteMs })
  /** Published ports work, and containers reach the outside. A firewall that was reloaded is opened again soon. */
  async function assertReachable(): Promise<void> {
    assert.equal(await fetched(), 'hello\n')
    await eventually(
      'the container reaches the outside',
      async () => (await guest.skep('exec', 'web', 'nc', '-w', '10', outside, '80')) === 'outside',
      { timeoutMs: 5 * minuteMs },
    )
  }

  it('is installed by one command, and confines containers with AppArmor', async () => {
    await guest.output(`${apt} install /mnt/older.deb`)
    await guest.skep('load', '-i', join(files, 'images.tar'))
    await guest.save('installed')
    assert.match(await guest.skep('info'), /Security Options:\n {2}apparmor\n/)
    const profile = ['busybox', 'cat', '/proc/self/attr/current']
    assert.equal(await guest.skep('run', '--rm', ...profile), 'skep-default (enforce)')
    const unconfined = ['--security-opt', 'apparmor=unconfined']
    assert.equal(await guest.skep('run', '--rm', ...unconfined, ...profile), 'unconfined')
  })

  it('lets the processes of a container with no-new-privileges signal and inspect each other', async () => {
    // skepd runs crun from another path, where AppArmor gives it no profile. A wrapper runs it from the package's.
    await guest.output(`printf '#!/bin/sh\\nexec /usr/bin/crun "$@"\\n' > /opt/wrapper && chmod +x /opt/wrapper
      mkdir -p /etc/skep && echo '{"runtimes": {"wrapped": {"path": "/opt/wrapper"}}}' > /etc/skep/daemon.json
      systemctl restart skepd`)
    const script = `sleep 1000 & readlink /proc/$!/cwd; kill $! && { wait $! 2>/dev/null; echo $?; }
      mount -t tmpfs none /tmp 2>/dev/null || echo confined`
    const options = ['--runtime=wrapped', '--security-opt=no-new-privileges', '--cap-add=SYS_ADMIN', 'busybox']
    const label = await guest.skep('run', '--rm', ...options, 'cat', '/proc/self/attr/current')
    assert.equal(label, 'crun//&skep-default (mixed)')
    assert.equal(await guest.skep('run', '--rm', ...options, 'sh', '-c', script), '/\n143\nconfined')
    await guest.skep('run', '-d', '--name=signalled', ...options, 'sh', '-c', serve)
    assert.equal(await guest.skep('exec', 'signalled', 'sh', '-c', script), '/\n143\nconfined')
    await guest.skep('exec', 'signalled', 'kill', '1')
    assert.equal(await guest.skep('wait', 'signalled'), '3')
    await guest.restore('installed')
  })

  it('keeps containers and their ports while skepd restarts and is upgraded, without a warning', async () => {
    await guest.skep('run', '-d', '--name=web', '--restart=unless-stopped', '-p=8080:80', 'busybox', 'sh', '-c', serve)
    const deaf = ['busybox', 'sh', '-c', 'trap "" TERM; while :; do sleep 5; done']
    await guest.skep('run', '-d', '--name=deaf', '--restart=always', '--stop-timeout=5', ...deaf)
    const pid = await inspect('web', '.State.Pid')
    const daemon = (): Promise<string> => guest.output('systemctl show -P MainPID skepd')
    let before = await daemon()
    for (const command of ['systemctl restart skepd', `${apt} install /mnt/skep.deb`]) {
      await guest.output(command)
      const after = await daemon()
      assert.notEqual(after, before, command)
      before = after
      assert.equal(await inspect('web', '.State.Pid'), pid, command)
      assert.equal(await fetched(), 'hello\n', command)
    }
    assert.doesNotMatch(await guest.output('journalctl -u skepd'), /left-over|remains running/)
    await guest.save('running')
  })

  it('reaches containers, and they the outside, behind ufw', async () => {
    await guest.output('ufw allow ssh && ufw --force enable')
    await assertReachable()
    assert.match(await guest.skep('info'), /Also accepts in: ip6tables-nft, iptables-nft/)
    await guest.output('ufw reload')
    await assertReachable()
  })

  it('is as it was before, once skep is removed and purged', async () => {
    const removed = await guest.output(`${apt} remove skep`)
    assert.match(removed, /Until "apt purge skep", containers, images and volumes stay in \/var\/lib\/skep/)
    assert.equal(await guest.output(tracesInKernel), '')
    assert.equal(await guest.output('iptables -S FORWARD | head -1'), '-P FORWARD DROP')
    assert.equal(await guest.output('ls -d /etc/skep /var/lib/skep'), '/etc/skep\n/var/lib/skep')
    // Where Docker is installed, the group stays.
    await guest.output(`mv /usr/sbin/dockerd /root; ${apt} purge skep`)
    assert.equal(await guest.output(tracesInKernel), '')
    assert.equal(
      await guest.output('find / -xdev -iname "*skep*" -not -path "/mnt/*"; getent group docker || true'),
      '',
    )
  })

  it('reaches containers, and they the outside, behind firewalld', async () => {
    await guest.restore('running')
    await guest.output('systemctl start firewalld')
    await assertReachable()
    await guest.output('firewall-cmd --reload')
    await assertReachable()
    assert.doesNotMatch(await guest.output('journalctl -u skepd'), /a firewall drops packets/)
    await guest.output(`${apt} remove skep`)
    assert.equal(await guest.output(tracesInKernel), '')
    assert.equal(await guest.output('firewall-cmd --zone=trusted --list-interfaces'), '')
  })

  it('runs containers beside those of Docker', async () => {
    await guest.restore('running')
    await guest.output('systemctl start docker && iptables -P FORWARD DROP')
    await assertReachable()
    const docker = 'DOCKER_HOST=unix:///run/docker.sock skep'
    await guest.output(`${docker} load -i /mnt/images.tar && ${docker} run -d --name=theirs busybox sleep 1000`)
    assert.equal(await guest.output(`${docker} exec theirs nc -w 10 ${outside} 80`), 'outside')
    assert.match(await guest.output(`${apt} remove skep`), /IP forwarding \(ipv4\) stays on/)
    assert.equal(await guest.output('cat /proc/sys/net/ipv4/ip_forward'), '1')
  })

  it('shares networks and published ports with another', async () => {
    await guest.kill()
    await second.copy(guest)
    const hosts = [guest, second]
    const each = (work: (host: Guest, address: string) => Promise<unknown>): Promise<unknown> =>
      Promise.all(hosts.map((host, index) => work(host, `192.168.77.${index + 1}`)))
    await each((host) => host.restore('installed'))
    await each(async (host, address) => {
      // The copy has the same name and hardware address.
      const name = `skep${address.at(-1)}`
      const device = `ip link set eth1 address 52:54:00:00:02:0${address.at(-1)} up && ip addr add ${address}/24 dev eth1`
      await host.output(`hostname ${name} && ${device}`)
    })
    await guest.skep('swarm', 'init', '--advertise-addr=192.168.77.1')
    const token = await guest.skep('swarm', 'join-token', '-q', 'worker')
    await second.skep('swarm', 'join', '--advertise-addr=192.168.77.2', `--token=${token}`, '192.168.77.1:2377')

    await guest.skep('network', 'create', '--driver=overlay', '--attachable', 'wide')
    const answerName = 'mkdir /w; hostname > /w/index.html; exec httpd -f -p 80 -h /w'
    const service = ['--name=web', '--network=wide', '--mode=global', '--hostname={{.Node.Hostname}}', '-p=8080:80']
    await guest.skep('service', 'create', '--detach', ...service, 'busybox', 'sh', '-c', answerName)
    const both = 'skep1\nskep2\n'
    await each((host) =>
      eventually(
        'both tasks answer at the published port of each host',
        async () =>
          [...new Set([await fetched(host), await fetched(host), await fetched(host)])].sort().join('') === both,
        { timeoutMs: 10 * minuteMs },
      ),
    )
    // Not with wget: that of a static busybox crashes.
    const ask = `address=$(nslookup web | awk '/^Address: / { print $2; exit }')
      for n in 1 2 3 4 5 6 7 8 9 10 11 12; do
        printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 60 $address 80 | tail -n 1
      done | sort -u`
    await each(async (host) =>
      assert.equal(await host.skep('run', '--rm', '--network=wide', 'busybox', 'sh', '-c', ask), both.trim()),
    )

    await second.output('date -s "+1 hour"')
    const input = 'add table inet block; add chain inet block input { type filter hook input priority 0; }'
    await second.output(`nft '${input}; add rule inet block input udp dport { 4789, 7946 } drop'`)
    const found = await eventually(
      'skep doctor finds the firewall between the hosts',
      async () => {
        const { stdout } = await guest.run('skep doctor')
        return stdout.includes('192.168.77.2 is not reachable from skep1') && stdout
      },
      { timeoutMs: 10 * minuteMs, everyMs: 1_000 },
    )
    assert.match(found, /the clock of skep2 is \d+\.\d s ahead of that of skep1/)
  })

  it('gives each container its time when it shuts down, and starts them again after the boot', async () => {
    await second.kill()
    await guest.restore('running')
    const run = (name: string, exitCode: number, ...options: string[]): Promise<string> => {
      const loop = `trap "exit ${exitCode}" TERM; while :; do sleep 1; done`
      return guest.skep('run', '-d', `--name=${name}`, ...options, 'busybox', 'sh', '-c', loop)
    }
    // The folder is on a memory file system: after the boot it is missing at first.
    await guest.output('mkdir /run/late')
    const numbers = [1, 2, 3, 4, 5, 6]
    await Promise.all([
      ...numbers.map((number) => run(`c${number}`, number, '--restart=on-failure')),
      run('late', 0, '--restart=always', '-v=/run/late:/late'),
      run('once', 9),
    ])
    // The connection may end before the command does.
    await guest.run('systemctl poweroff')
    await guest.off()
    await guest.power()

    const journal = await guest.output('journalctl -b -1 -u skepd -o short-unix')
    const [begun = 0, ended = 0] = [...journal.matchAll(/^(\S+) .*(?:with the host and|Stopped skepd\.service)/gm)]
      .map(([, seconds]) => Number(seconds))
      .slice(-2)
    const tookSeconds = ended - begun
    assert(tookSeconds >= 5 && tookSeconds < 8, `the longest stop time-out is 5 s, and skepd took ${tookSeconds} s`)

    const names = async (): Promise<string> =>
      (await guest.skep('ps', '--format', '{{.Names}}', '--filter=status=running')).split('\n').sort().join(' ')
    const back = ['deaf', 'web', ...numbers.map((number) => `c${number}`)].sort().join(' ')
    await eventually('all are back', async () => (await names()) === back, { timeoutMs: 30 * minuteMs, everyMs: 1_000 })
    assert.equal(await fetched(), 'hello\n')
    assert.equal(await inspect('once', '.State.ExitCode'), '9')
    const missing = 'bind source path does not exist: /run/late'
    await eventually('its folder is missing', async () => (await inspect('late', '.State.Error')).includes(missing), {
      timeoutMs: 30 * minuteMs,
      everyMs: 1_000,
    })
    await guest.output('mkdir /run/late')
    await eventually('its folder came', async () => (await inspect('late', '.State.Status')) === 'running', {
      timeoutMs: 30 * minuteMs,
      everyMs: 1_000,
    })
  })
})

/** Lists what skep changes in the running system: nothing, once it is removed. */
const tracesInKernel = `
  ip -br link | grep -E '^(sk|br-)'
  ip rule | grep -vE 'lookup (local|main|default)'
  { nft list ruleset; iptables-save; ip6tables-save; } | grep skep
  cat /proc/self/mountinfo /sys/kernel/security/apparmor/profiles | grep skep
  find /sys/fs/cgroup /run -name '*skep*'
  ps -eo args | grep -E '[c]onmon|[s]kepd'
  grep -H 1 /proc/sys/net/ipv4/ip_forward
  true`

/**
 * The project's package, the same with a lower version, and an image, on a disk for the guests, which reach no network.
 */
async function makeFiles(): Promise<void> {
  const env = { ...process.env, SKEP_DEB_COMPRESSION: 'none' }
  await execOk(process.execPath, [join(root, 'scripts/package.mjs'), 'amd64'], { env })
  const packages = join(root, 'dist/packages')
  const made = readdirSync(packages).find((name) => name.endsWith('_amd64.deb'))
  const current = join(packages, must(made, 'the package was made'))
  rmSync(files, { recursive: true, force: true })
  mkdirSync(files)
  copyFileSync(current, join(files, 'skep.deb'))
  const older = join(diskFolder, 'older')
  rmSync(older, { recursive: true, force: true })
  await execOk('dpkg-deb', ['--raw-extract', current, older])
  const control = readFileSync(join(older, 'DEBIAN/control'), 'utf8')
  writeFileSync(join(older, 'DEBIAN/control'), control.replace(/^Version: /m, 'Version: 0.0.0~'))
  await execOk('dpkg-deb', ['--root-owner-group', '-Znone', '--build', older, join(files, 'older.deb')])
  rmSync(older, { recursive: true })
  writeFileSync(join(files, 'images.tar'), await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
  await writeFilesDisk(files)
}

/** Undefined if nothing answers. */
function fetchText(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const request = get({ port, timeout: minuteMs, agent: false }, (response) => {
      let text = ''
      response.on('data', (data: Buffer) => (text += data.toString('utf8')))
      response.on('end', () => resolve(text))
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(undefined))
  })
}
