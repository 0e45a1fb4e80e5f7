import { flag, type FlagValues } from '#base/flags.js'
import { swarmFileFlags } from '#model/upgrade/swarm-file-schedule.js'

/** skepd's flags, which are dockerd's as far as they apply here. Lists may be given several times. */
export const daemonFlags = {
  'add-runtime': flag.list('Offer another OCI runtime to containers, as NAME=PATH', { valueName: 'name=path' }),
  'alert-delay': flag.duration('For tests: how long a problem lasts before its alert, instead of a minute', {
    hidden: true,
  }),
  'allow-direct-routing': flag.bool("Let other hosts reach a published port at the container's own address"),
  'authorization-plugin': flag.list('Have this plugin approve every API request'),
  bridge: flag.string('Existing bridge device for the default network, or "none" to have no such network', {
    short: 'b',
    valueName: 'name',
  }),
  bip: flag.string(`The host's IPv4 address and prefix length on the network "bridge"`, { valueName: 'cidr' }),
  bip6: flag.string(`The host's IPv6 address and prefix length on the network "bridge"`, { valueName: 'cidr' }),
  'bridge-accept-fwmark': flag.string('Let packets that carry MARK[/MASK] through to containers on bridges', {
    valueName: 'mark[/mask]',
  }),
  'cdi-spec-dir': flag.list(
    'Where to look for CDI files, which describe devices such as GPUs (default: /etc/cdi and /var/run/cdi)',
  ),
  'cgroup-parent': flag.string('Put the cgroups of containers below this one'),
  'cleanup-interval': flag.duration('How often a swarm node removes the images that services no longer need', {
    default: 24 * 3600e9,
  }),
  'config-file': flag.string('JSON file with further settings', { default: '/etc/skep/daemon.json' }),
  'data-root': flag.string("Where images, containers, volumes and the swarm's state are stored", {
    default: '/var/lib/skep',
  }),
  debug: flag.bool('Same as --log-level debug', { short: 'D' }),
  'default-address-pool': flag.list("Range from which this host's networks get subnets, as base=CIDR,size=LENGTH", {
    valueName: 'base=CIDR,size=BITS',
  }),
  'default-cgroupns-mode': flag.string(
    'The --cgroupns of containers that set none (default: "private" with cgroup v2, otherwise "host")',
  ),
  'default-gateway': flag.string('IPv4 router for containers on the network "bridge"', { valueName: 'ip' }),
  'default-gateway-v6': flag.string('IPv6 router for containers on the network "bridge"', { valueName: 'ip' }),
  'default-ipc-mode': flag.string('The --ipc of containers that set none ("shareable", "private")', {
    default: 'private',
  }),
  'default-network-opt': flag.list('Default options of new networks of a driver', { valueName: 'driver=key=value' }),
  'default-runtime': flag.string(
    'The --runtime of containers that set none (default: crun, or runc if crun does not work)',
  ),
  'default-shm-size': flag.bytes('The --shm-size of containers that set none (default: half of their memory)'),
  'default-stop-timeout': flag.int('Set the default container stop timeout in seconds (0 to terminate immediately)', {
    default: 10,
  }),
  'default-ulimit': flag.list('A --ulimit for containers that do not set it', { valueName: 'name=soft[:hard]' }),
  dns: flag.list("Name server that containers ask in place of the host's"),
  'dns-opt': flag.list('Option for the resolv.conf of containers'),
  'dns-search': flag.list('Domain that containers try for short names'),
  'encryption-key-rotation': flag.duration('Interval between key rotations of encrypted overlay networks', {
    default: 12 * 3600e9,
  }),
  'exec-opt': flag.list('Runtime execution options: native.cgroupdriver is accepted for compatibility'),
  'exec-root': flag.string('Where sockets and other files that last until a reboot are kept', { default: '/run/skep' }),
  experimental: flag.bool('Accepted for compatibility; there are no experimental features'),
  feature: flag.list('Turn a feature on or off (cdi is on by default; other features of dockerd have no effect)', {
    valueName: 'name[=bool]',
  }),
  'firewall-backend': flag.string('Always nftables; accepted for compatibility'),
  'fixed-cidr': flag.string('Range from which containers on the network "bridge" get IPv4 addresses', {
    valueName: 'cidr',
  }),
  'fixed-cidr-v6': flag.string('Range from which containers on the network "bridge" get IPv6 addresses', {
    valueName: 'cidr',
  }),
  group: flag.string('Group whose members may use the socket, which amounts to root access', {
    short: 'G',
    default: 'docker',
  }),
  'http-proxy': flag.string("Send the daemon's HTTP requests through this proxy (default: $HTTP_PROXY)"),
  'https-proxy': flag.string("Send the daemon's HTTPS requests through this proxy (default: $HTTPS_PROXY)"),
  host: flag.list('Address on which to serve the API; repeat it for several', { short: 'H' }),
  'host-gateway-ip': flag.list(
    'IP addresses for host-gateway in --add-host: one IPv4, one IPv6, or both (default: those of the default bridge)',
    { valueName: 'ip' },
  ),
  icc: flag.bool('Let containers on the network "bridge" reach each other', { default: true }),
  init: flag.bool('Turn on --init for containers that do not set it'),
  'init-path': flag.string('Program that --init starts (default: search the standard locations)'),
  'insecure-registry': flag.list('Allow plain HTTP and unverified certificates for this registry or subnet'),
  ip: flag.string('Address on which the network "bridge" publishes ports that name none', {
    valueName: 'ip',
    default: '0.0.0.0',
  }),
  'ip-forward': flag.bool("Turn on the kernel's forwarding of packets", { default: true }),
  'ip-forward-no-drop': flag.bool(
    'Let this host route between its other networks when skepd has to enable IP forwarding',
  ),
  'ip-masq': flag.bool(`Send traffic from the network "bridge" out under the host's address`, { default: true }),
  ip6tables: flag.bool('Let skepd write its firewall rules for IPv6', { default: true }),
  iptables: flag.bool('Let skepd write its firewall rules for IPv4', { default: true }),
  ipv6: flag.bool('Give containers on the network "bridge" IPv6 addresses'),
  'keep-moved-volumes': flag.duration(
    'How long the old copy of a moved volume is kept; 0 keeps it until it is removed',
    {
      default: 7 * 24 * 3600e9,
    },
  ),
  label: flag.list('Describe this host with KEY=VALUE, for constraints on engine.labels'),
  'live-restore': flag.bool('Keep containers alive while the daemon is down (always on; accepted for compatibility)', {
    default: true,
  }),
  'log-driver': flag.string('The --log-driver of containers that set none', { default: 'json-file' }),
  'log-format': flag.string(`Write the daemon's log as "text" or "json"`, { default: 'json' }),
  'log-level': flag.string('Least important messages to log ("debug", "info", "warn", "error", "fatal")', {
    short: 'l',
    default: 'info',
  }),
  'log-opt': flag.list('Setting of that default log driver, as KEY=VALUE', { valueName: 'name=value' }),
  'manager-access': flag.bool("Let the swarm's managers use this node's API, for exec, logs and --node", {
    default: true,
  }),
  'max-concurrent-downloads': flag.int('How many layers a pull fetches at once', { default: 3 }),
  'max-concurrent-uploads': flag.int('How many layers a push sends at once', { default: 5 }),
  'max-download-attempts': flag.int('How often a pull tries to fetch a layer', { default: 5 }),
  'metrics-addr': flag.string('HOST:PORT on which Prometheus can read /metrics', { valueName: 'host:port' }),
  mtu: flag.int('Largest packet on the network "bridge", in bytes', { default: 1500 }),
  'no-new-privileges': flag.bool('Keep setuid programs from gaining rights, unless a container says otherwise'),
  'no-proxy': flag.string(
    'Names and addresses to reach without a proxy, with commas between them (default: $NO_PROXY)',
  ),
  'node-generic-resource': flag.list('Offer a resource that services can reserve, such as gpu=2', {
    valueName: 'kind=value',
  }),
  'notation-config': flag.string(
    'Directory with the Notation trust policy and trust stores, for verifying image signatures',
    { valueName: 'path' },
  ),
  pidfile: flag.string("File that receives the daemon's process ID", { short: 'p', default: '/run/skep.pid' }),
  'raw-logs': flag.bool('No effect, because the log is always plain; accepted for compatibility'),
  'registry-mirror': flag.list('Registry to try before Docker Hub'),
  'seccomp-profile': flag.string('File with the system calls that containers may make, or "unconfined" for all', {
    default: 'builtin',
  }),
  'selinux-enabled': flag.bool('Must be false; accepted for compatibility'),
  'shutdown-timeout': flag.int('Seconds that the daemon may take to stop', { default: 15 }),
  'signature-policy': flag.string('Policy file for verifying image signatures (containers-policy.json)', {
    valueName: 'path',
  }),
  'storage-driver': flag.string('How layers are stored (overlay2)', { short: 's', default: 'overlay2' }),
  'storage-opt': flag.list('Only override_kernel_check of overlay2; accepted for compatibility'),
  ...swarmFileFlags,
  'swarm-default-advertise-addr': flag.string(
    'The --advertise-addr of "swarm init" and "swarm join" if they give none',
  ),
  tls: flag.bool('Encrypt TCP connections; --tlsverify also checks who is at the other end'),
  tlscacert: flag.string('CA that must have signed the certificates of clients', { default: '/etc/skep/ca.pem' }),
  tlscert: flag.string('Certificate that the daemon presents to clients', { default: '/etc/skep/cert.pem' }),
  tlskey: flag.string('Private key for --tlscert', { default: '/etc/skep/key.pem' }),
  tlsverify: flag.bool("Encrypt TCP connections, and check the other side's certificate"),
  'userland-proxy': flag.bool('No effect; accepted for compatibility'),
  'userns-remap': flag.string('Run containers under the subordinate IDs of this USER[:GROUP]', {
    valueName: 'default|user[:group]',
  }),
  validate: flag.bool('Check the flags and daemon.json without starting'),
  'vulnerability-allow-unchecked': flag.bool(
    'With --vulnerability-limit, accept images that the database does not cover',
  ),
  'vulnerability-database': flag.string('Database for image scans (from grype or Trivy, or osv.dev exports)', {
    valueName: 'path',
  }),
  'vulnerability-limit': flag.string(
    'Refuse containers, builds and plugins with vulnerabilities of this severity or higher: low, medium, high or critical',
    { valueName: 'severity' },
  ),
  'wireguard-path': flag.string(
    'Path to the wireguard-go program, for kernels without WireGuard (default: search for it)',
  ),
  version: flag.bool('Show which release this is', { short: 'v' }),
} as const

export type DaemonFlags = FlagValues<typeof daemonFlags>
