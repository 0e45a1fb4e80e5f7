import { flag, type FlagValues } from '#base/flags.js'

/** skepd's flags, which are dockerd's as far as they apply here. Lists may be given several times. */
export const daemonFlags = {
  'add-runtime': flag.list('Register an additional OCI compatible runtime', { valueName: 'name=path' }),
  'alert-delay': flag.duration('For tests: how long a problem lasts before its alert, instead of a minute', {
    hidden: true,
  }),
  'allow-direct-routing': flag.bool('Allow remote access to published ports on container IP addresses'),
  'authorization-plugin': flag.list('Authorization plugins to load'),
  bridge: flag.string('Attach containers to a network bridge (none for no default network)', {
    short: 'b',
    valueName: 'name',
  }),
  bip: flag.string('IPv4 address for the default bridge', { valueName: 'cidr' }),
  bip6: flag.string('IPv6 address for the default bridge', { valueName: 'cidr' }),
  'bridge-accept-fwmark': flag.string('In bridge networks, accept packets with this firewall mark/mask', {
    valueName: 'mark[/mask]',
  }),
  'cdi-spec-dir': flag.list('CDI specification directories to use (default: /etc/cdi and /var/run/cdi)'),
  'cgroup-parent': flag.string('Set parent cgroup for all containers'),
  'cleanup-interval': flag.duration('How often a swarm node removes the images that services no longer need', {
    default: 24 * 3600e9,
  }),
  'config-file': flag.string('Daemon configuration file', { default: '/etc/skep/daemon.json' }),
  'data-root': flag.string('Root directory of persistent state', { default: '/var/lib/skep' }),
  debug: flag.bool('Enable debug mode', { short: 'D' }),
  'default-address-pool': flag.list('Default address pools for local networks', { valueName: 'base=CIDR,size=BITS' }),
  'default-cgroupns-mode': flag.string(
    'Default mode for containers cgroup namespace ("host"|"private") (default: "private" with cgroup v2, otherwise "host")',
  ),
  'default-gateway': flag.string('Default gateway IPv4 address for the default bridge network', { valueName: 'ip' }),
  'default-gateway-v6': flag.string('Default gateway IPv6 address for the default bridge network', { valueName: 'ip' }),
  'default-ipc-mode': flag.string('Default mode for containers ipc ("shareable", "private")', { default: 'private' }),
  'default-network-opt': flag.list('Default options of new networks of a driver', { valueName: 'driver=key=value' }),
  'default-runtime': flag.string('Default OCI runtime for containers (default: crun, or runc if crun does not work)'),
  'default-shm-size': flag.bytes('Default shm size for containers (default: 64 MiB)'),
  'default-stop-timeout': flag.int('Set the default container stop timeout in seconds (0 to terminate immediately)', {
    default: 10,
  }),
  'default-ulimit': flag.list('Default ulimits for containers', { valueName: 'name=soft[:hard]' }),
  dns: flag.list('DNS server to use'),
  'dns-opt': flag.list('DNS options to use'),
  'dns-search': flag.list('DNS search domains to use'),
  'encryption-key-rotation': flag.duration('Interval between key rotations of encrypted overlay networks', {
    default: 12 * 3600e9,
  }),
  'exec-opt': flag.list('Runtime execution options: native.cgroupdriver is accepted for compatibility'),
  'exec-root': flag.string('Root directory for execution state files', { default: '/run/skep' }),
  experimental: flag.bool('Accepted for compatibility; there are no experimental features'),
  feature: flag.list('Enable feature in the daemon (cdi is on by default; other features of dockerd have no effect)', {
    valueName: 'name[=bool]',
  }),
  'firewall-backend': flag.string('Firewall backend to use: nftables, accepted for compatibility'),
  'fixed-cidr': flag.string('IPv4 subnet for the default bridge', { valueName: 'cidr' }),
  'fixed-cidr-v6': flag.string('IPv6 subnet for the default bridge', { valueName: 'cidr' }),
  group: flag.string('Group for the unix socket', { short: 'G', default: 'docker' }),
  'http-proxy': flag.string('HTTP proxy URL to use for outgoing traffic (default: $HTTP_PROXY)'),
  'https-proxy': flag.string('HTTPS proxy URL to use for outgoing traffic (default: $HTTPS_PROXY)'),
  host: flag.list('Daemon socket(s) to connect to', { short: 'H' }),
  'host-gateway-ip': flag.list(
    'IP addresses for host-gateway in --add-host: one IPv4, one IPv6, or both (default: those of the default bridge)',
    { valueName: 'ip' },
  ),
  icc: flag.bool('Enable inter-container communication for the default bridge network', { default: true }),
  init: flag.bool('Run an init in the container to forward signals and reap processes'),
  'init-path': flag.string('Path to the init program (default: search the standard locations)'),
  'insecure-registry': flag.list('Enable insecure registry communication'),
  ip: flag.string('Host IP for port publishing from the default bridge network', {
    valueName: 'ip',
    default: '0.0.0.0',
  }),
  'ip-forward': flag.bool('Enable IP forwarding in system configuration', { default: true }),
  'ip-forward-no-drop': flag.bool(
    'Let this host route between its other networks when skepd has to enable IP forwarding',
  ),
  'ip-masq': flag.bool('Enable IP masquerading for the default bridge network', { default: true }),
  ip6tables: flag.bool('Enable addition of firewall rules for IPv6', { default: true }),
  iptables: flag.bool('Enable addition of firewall rules for IPv4', { default: true }),
  ipv6: flag.bool('Enable IPv6 networking for the default bridge network'),
  'keep-moved-volumes': flag.duration(
    'How long the old copy of a moved volume is kept; 0 keeps it until it is removed',
    {
      default: 7 * 24 * 3600e9,
    },
  ),
  label: flag.list('Set key=value labels to the daemon'),
  'live-restore': flag.bool('Keep containers alive while the daemon is down (always on; accepted for compatibility)', {
    default: true,
  }),
  'log-driver': flag.string('Default driver for container logs', { default: 'json-file' }),
  'log-format': flag.string('Set the logging format ("text"|"json")', { default: 'json' }),
  'log-level': flag.string('Set the logging level ("debug", "info", "warn", "error", "fatal")', {
    short: 'l',
    default: 'info',
  }),
  'log-opt': flag.list('Default log driver options for containers', { valueName: 'name=value' }),
  'manager-access': flag.bool("Let the swarm's managers use this node's API, for exec, logs and --node", {
    default: true,
  }),
  'max-concurrent-downloads': flag.int('Set the max concurrent downloads for each pull', { default: 3 }),
  'max-concurrent-uploads': flag.int('Set the max concurrent uploads for each push', { default: 5 }),
  'max-download-attempts': flag.int('Set the max download attempts for each pull', { default: 5 }),
  'metrics-addr': flag.string('Set default address and port to serve the metrics api on', { valueName: 'host:port' }),
  mtu: flag.int('MTU of the default bridge network', { default: 1500 }),
  'no-new-privileges': flag.bool('Set no-new-privileges by default for new containers'),
  'no-proxy': flag.string(
    'Comma-separated list of hosts or IP addresses for which the proxy is skipped (default: $NO_PROXY)',
  ),
  'node-generic-resource': flag.list('Advertise user-defined resource', { valueName: 'kind=value' }),
  'notation-config': flag.string(
    'Directory with the Notation trust policy and trust stores, for verifying image signatures',
    { valueName: 'path' },
  ),
  pidfile: flag.string('Path to use for daemon PID file', { short: 'p', default: '/run/skep.pid' }),
  'raw-logs': flag.bool('Full timestamps without colours (always on; accepted for compatibility)'),
  'registry-mirror': flag.list('Preferred registry mirror'),
  'seccomp-profile': flag.string('Path to seccomp profile ("unconfined" to disable the default seccomp profile)', {
    default: 'builtin',
  }),
  'selinux-enabled': flag.bool('Enable SELinux support (must be false; accepted for compatibility)'),
  'shutdown-timeout': flag.int('Set the shutdown timeout in seconds', { default: 15 }),
  'signature-policy': flag.string('Policy file for verifying image signatures (containers-policy.json)', {
    valueName: 'path',
  }),
  'storage-driver': flag.string('Storage driver to use (overlay2)', { short: 's', default: 'overlay2' }),
  'storage-opt': flag.list(
    'Storage driver options (only override_kernel_check of overlay2, accepted for compatibility)',
  ),
  'swarm-backup-dir': flag.string('Directory for the scheduled backups of the swarm', { valueName: 'path' }),
  'swarm-backup-keep': flag.int('How many scheduled backups of the swarm to keep; 0 keeps all', { default: 7 }),
  'swarm-backup-passphrase-file': flag.string('File with the passphrase of the scheduled backups of the swarm', {
    valueName: 'path',
  }),
  'swarm-backup-schedule': flag.string(
    'Cron schedule on which a manager backs up the swarm: "30 2 * * *", "@daily" or "@every 6h"',
    {
      valueName: 'schedule',
    },
  ),
  'swarm-default-advertise-addr': flag.string('Set default address or interface for swarm advertised address'),
  tls: flag.bool('Use TLS; implied by --tlsverify'),
  tlscacert: flag.string('Trust certs signed only by this CA', { default: '/etc/skep/ca.pem' }),
  tlscert: flag.string('Path to TLS certificate file', { default: '/etc/skep/cert.pem' }),
  tlskey: flag.string('Path to TLS key file', { default: '/etc/skep/key.pem' }),
  tlsverify: flag.bool('Use TLS and verify the remote'),
  'userland-proxy': flag.bool('Use userland proxy for loopback traffic (no effect; accepted for compatibility)'),
  'userns-remap': flag.string('User/Group setting for user namespaces', { valueName: 'default|user[:group]' }),
  validate: flag.bool('Validate daemon configuration and exit'),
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
  version: flag.bool('Print version information and quit', { short: 'v' }),
} as const

export type DaemonFlags = FlagValues<typeof daemonFlags>
