import { converged } from '../../../lab/swarm.js'
import { signal } from '../../../lab/lab-paths.js'
import {
  addFirewall,
  bootWithNginx,
  cutPower,
  disableProxyServers,
  failDisk,
  fillDisk,
  inTurn,
  killLeaderBeforeAlert,
  killSupervisor,
  killTask,
  killTaskEvery,
  mountConfig,
  onAllHosts,
  onHost,
  pullCable,
  reboot,
  removePath,
  scheduleBackups,
  signalProxy,
  startNetworkd,
  storeCertificate,
  waitForOutput,
} from './faults.js'
import { halfBrokenBreaks } from './half-broken.js'
import {
  failRequests,
  fillDataDisk,
  mountBreakableConfig,
  mountDataDisk,
  scheduleHangingJob,
  starveChild,
} from './result-faults.js'
import { smallDisk, startDaemon, type SwarmShape } from './swarm.js'
import { managers, type Break, type Lane } from './trial.js'

const fleet: SwarmShape = { hosts: 7, managers: 1, disks: [undefined, undefined, smallDisk] }

const pair: Lane = { swarm: { hosts: 2, managers: 1 }, host: 2 }
const single: Lane = { swarm: { hosts: 1, managers: 1, disks: [smallDisk], hasReceivers: true }, host: 1 }
const disks: Lane = { swarm: fleet, host: 3 }
const firewalls: Lane = { swarm: fleet, host: 4 }
const tunnels: Lane = { swarm: fleet, host: 5 }
const daemons: Lane = { swarm: fleet, host: 6 }
const ports: Lane = { swarm: fleet, host: 7 }
const dataDisks: Lane = { swarm: fleet, host: 2 }
/** For a row that harms only its own service. */
const ownLane = (): Lane => ({ swarm: fleet, host: 2 })

const eachDevice = (kind: string, command: string): string =>
  `for device in $(ip -brief link show type ${kind} | grep -o '^[^@ ]*' | grep -vx eth0); do ${command}; done`
const healthCheck = ['--health-cmd=wget -qO /dev/null 127.0.0.1', '--health-interval=1s', '--health-timeout=2s']
const hostIsDown = 'node-down. node HOST'

const waitForBackup =
  (result: RegExp): Break['cause'] =>
  (site) =>
    waitForOutput(site, ['events', '--since=1h', '--until=0s', '--filter=event=backup'], result)

export const breaks: Break[] = [
  ...halfBrokenBreaks,
  { what: 'nginx is killed', lane: pair, cause: killTask },
  { what: 'nginx is killed with its conmon', lane: pair, cause: inTurn(killSupervisor, killTask) },
  {
    what: 'nginx hangs, and has a health check',
    lane: pair,
    prepare: () => ({ flags: healthCheck }),
    cause: (site) => site.signalTask('SIGSTOP'),
  },
  { what: 'HAProxy is killed', lane: pair, cause: signalProxy('SIGKILL') },
  { what: "HAProxy's worker is killed", lane: pair, cause: signalProxy('SIGKILL', { sparesMaster: true }) },
  { what: 'HAProxy hangs', lane: pair, cause: signalProxy('SIGSTOP') },
  { what: "HAProxy's servers are disabled", lane: pair, cause: disableProxyServers },
  {
    what: "HAProxy's files are removed, and it is killed",
    lane: pair,
    cause: inTurn(signalProxy('SIGKILL'), onHost('find "$RUN/http" ! -type d -delete')),
  },
  { what: 'the nftables ruleset is flushed', lane: pair, cause: onAllHosts('nft flush ruleset') },
  {
    what: 'iptables is reloaded with the forward policy DROP',
    lane: pair,
    cause: onHost('iptables -P FORWARD DROP; iptables -F FORWARD', 'iptables -P FORWARD ACCEPT'),
  },
  { what: 'IP forwarding is turned off', lane: pair, cause: onAllHosts('sysctl -w net.ipv4.ip_forward=0') },
  {
    what: 'strict reverse path filters are turned on',
    lane: pair,
    cause: onAllHosts('for file in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 1 >$file; done'),
  },
  { what: 'systemd-networkd configures a device', lane: pair, cause: startNetworkd, sparesClient: true },
  {
    what: 'the routing rules are flushed',
    lane: pair,
    cause: onAllHosts('ip rule flush; ip rule add priority 32766 table main'),
  },
  {
    what: 'the routes are flushed',
    lane: pair,
    cause: onAllHosts(eachDevice('veth', 'ip route flush table all dev $device')),
  },
  {
    what: 'the addresses of devices are flushed',
    lane: pair,
    cause: onAllHosts(eachDevice('veth', 'ip address flush $device')),
  },
  {
    what: 'the veth devices are set down',
    lane: pair,
    cause: onAllHosts(eachDevice('veth', 'ip link set $device down')),
  },
  {
    what: 'the bridges and veth devices are deleted',
    lane: pair,
    cause: onAllHosts(['bridge', 'veth'].map((kind) => eachDevice(kind, 'ip link del $device')).join('\n')),
  },
  { what: 'a worker reboots', lane: pair, cause: ({ lab, host }) => reboot(lab, host) },
  {
    what: 'all hosts reboot',
    lane: pair,
    cause: ({ lab, host, manager }) => reboot(lab, manager, () => reboot(lab, host)),
  },
  {
    what: 'a worker dies, and its task can move',
    lane: pair,
    prepare: () => ({ canMove: true }),
    cause: inTurn(cutPower, (site) => (site.entries = [site.manager])),
  },

  {
    what: 'a host with three services dies',
    lane: managers,
    prepare: async (site) => {
      await site.createService('database', '--mount', 'source=rows,target=/data', 'site')
      await site.createService('queue', 'site')
      for (const name of ['database', 'queue']) await converged(site.manager, name, 1)
      return {}
    },
    cause: cutPower,
    alerts: [`${hostIsDown}.*Also affected: service database, service queue, service SITE`],
    isOneMessage: true,
  },
  {
    what: 'the leader dies while an alert is due',
    lane: managers,
    prepare: mountConfig,
    cause: inTurn(removePath('etc/nginx.conf'), killTask, killLeaderBeforeAlert),
    alerts: ['service SITE\\n.*exit'],
  },
  {
    what: 'two of three managers die',
    lane: managers,
    cause: async (site) => {
      for (const host of site.lab.hosts) if (host !== site.manager) await cutPower(site, host)
    },
    alerts: ['no-leader.*quorum'],
  },

  {
    what: "the only manager's disk fills",
    lane: single,
    cause: fillDisk,
    alerts: ['node HOST\\n.*(GB free|[Nn]o space left)'],
  },
  {
    what: "the only manager's disk turns read-only",
    lane: single,
    cause: failDisk,
    alerts: ['node HOST\\n.*read-only'],
  },
  { what: "a worker's disk fills", lane: disks, cause: fillDisk, alerts: ['disk-filling. node HOST\\n.*GB free'] },
  {
    what: "a worker's disk runs out of inodes",
    lane: disks,
    cause: onHost('mkdir "$DATA/many"; cd "$DATA/many"; ! seq 33000 | xargs touch', 'rm -r "$DATA/many"'),
    alerts: ['disk-filling. node HOST\\n.*more files'],
  },
  { what: "a worker's disk turns read-only", lane: disks, cause: failDisk, alerts: ['node HOST\\n.*read-only'] },

  {
    what: "a firewall admits only SSH and the swarm's own ports",
    lane: firewalls,
    // The other nodes must have seen the port open, and this swarm may be only seconds old.
    prepare: ({ manager }) => manager.trySkep('doctor').then(() => ({})),
    cause: addFirewall(
      'input',
      'policy drop; ct state established,related accept; iif lo accept; meta l4proto { icmp, icmpv6 } accept; tcp dport { 22, 2377 } accept; udp dport { 4789, 7946, 51820-51839 } accept',
    ),
    alerts: ['port-blocked.*proxy of HOST .*443/tcp'],
  },
  {
    what: 'a firewall drops forwarded packets',
    lane: firewalls,
    cause: addFirewall('forward', 'policy drop'),
    alerts: ['firewall-drops. node HOST\\n.*admin'],
  },
  {
    what: 'a firewall drops WireGuard',
    lane: tunnels,
    cause: addFirewall('input', 'udp dport 51820-51839 drop'),
    alerts: ['tunnel-down. node HOST\\n.*51820/udp'],
  },
  {
    what: "a host's MTU shrinks",
    lane: firewalls,
    cause: onHost('ip link set eth0 mtu 1300', 'ip link set eth0 mtu 1500'),
    alerts: ['mtus-differ.*1300 on HOST'],
  },
  { what: "a worker's cable is pulled", lane: ports, cause: pullCable, alerts: [hostIsDown] },
  {
    what: "a worker's DHCP lease expires",
    lane: daemons,
    cause: (site) =>
      onHost(
        `ip address change ${site.host.ipv4}/24 dev eth0 valid_lft 1 preferred_lft 1`,
        `ip address replace ${site.host.ipv4}/24 dev eth0; ip route replace default via 10.77.0.254`,
      )(site),
    alerts: [hostIsDown],
  },
  {
    what: 'skepd is stopped and forgotten, and nginx is killed',
    lane: daemons,
    cause: inTurn(
      ({ host }) => host.stop(),
      ({ host, remedies }) => remedies.defer(() => startDaemon(host)),
      killTask,
    ),
    alerts: ['node-(down|away). node HOST'],
  },
  {
    what: 'skepd hangs, and nginx is killed',
    lane: daemons,
    cause: inTurn(
      ({ host }) => host.freeze(),
      ({ host, remedies }) => remedies.defer(() => host.thaw()),
      killTask,
    ),
    alerts: [hostIsDown],
  },
  {
    what: "the host's nginx takes a published port",
    lane: ports,
    cause: (site) => bootWithNginx(site, [site.port]),
    alerts: ['port-taken. node HOST\\n.*SITE'],
  },
  {
    what: "the host's nginx takes the ports 80 and 443",
    lane: ports,
    cause: (site) => bootWithNginx(site, [80, 443]),
    alerts: ['proxy-failed. node HOST\\n.*\\b(80|443)\\b'],
  },

  {
    what: "nginx's configuration is removed",
    lane: ownLane(),
    prepare: mountConfig,
    cause: inTurn(removePath('etc/nginx.conf'), killTask),
    alerts: ['service SITE\\n.*exit'],
  },
  {
    what: 'the source of a bind mount is removed',
    lane: ownLane(),
    prepare: mountConfig,
    cause: inTurn(removePath('etc'), killTask),
    alerts: ['service SITE\\n.*SITE/etc'],
  },
  {
    what: 'nginx is killed every 40 s',
    lane: ownLane(),
    cause: killTaskEvery(40_000),
    alerts: ['service-restarting. service SITE\\n.*137'],
  },
  {
    what: 'nginx is killed, and its start script lives on',
    lane: ownLane(),
    prepare: () => ({ command: ['sh', '-c', 'nginx -e stderr & exec sleep 1d'] }),
    cause: (site) => {
      for (const pid of site.listProcesses().slice(1)) signal(pid, 'SIGKILL')
      site.remedies.defer(() => site.manager.skep('service', 'update', '-d', '--force', site.name))
    },
    alerts: ['service SITE\\n.*port 80'],
  },
  {
    what: 'nginx answers every request with 500',
    lane: ownLane(),
    prepare: mountBreakableConfig,
    cause: failRequests,
    alerts: ['route-failing. service SITE\\n.*SITE.test'],
  },
  {
    what: 'a child of the task is killed for memory',
    lane: ownLane(),
    prepare: () => ({ flags: ['--limit-memory', '48m'] }),
    cause: starveChild,
    sparesClient: true,
    alerts: ['task-out-of-memory. service SITE\\n.*48MiB'],
  },
  {
    what: 'the run of a scheduled job hangs',
    lane: ownLane(),
    cause: scheduleHangingJob,
    sparesClient: true,
    alerts: ['job-late. service SITE-job\\n.*Run 1 has not ended'],
  },
  {
    what: "the second disk with a task's data fills",
    lane: dataDisks,
    prepare: mountDataDisk,
    cause: fillDataDisk('for name in a b c; do dd if=/dev/zero of=$name bs=1k || sync -f .; done'),
    alerts: ['data-disk-filling. node HOST\\n.*GB free.*data of SITE'],
  },
  {
    what: "the second disk with a task's data runs out of inodes",
    lane: dataDisks,
    prepare: mountDataDisk,
    cause: fillDataDisk('! seq 5000 | xargs touch'),
    alerts: ['data-disk-filling. node HOST\\n.*more files.*data of SITE'],
  },
  {
    what: 'a certificate expires',
    lane: ownLane(),
    prepare: (site) => storeCertificate(site, 'create').then(() => ({ routeOptions: `cert=${site.name}` })),
    cause: (site) => {
      site.remedies.defer(() => storeCertificate(site, 'update'))
      return storeCertificate(site, 'update', 20_000)
    },
    alerts: ['certificate-late. route SITE.test\\n.*expired on'],
  },
  {
    what: 'the disk for backups is removed',
    // The place for backups is one for the whole swarm.
    lane: { swarm: { hosts: 1, managers: 1 }, host: 1 },
    prepare: scheduleBackups,
    settle: waitForBackup(/result=done/),
    cause: inTurn(removePath('disk'), waitForBackup(/result=failed/)),
    sparesClient: true,
    alerts: ['backup-late'],
  },
]
