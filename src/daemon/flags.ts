import { flag, type FlagValues } from '#base/flags.js'

/** skepd's flags, which are dockerd's as far as they apply here. Lists may be given several times. */
export const daemonFlags = {
  'add-runtime': flag.list('Register an additional OCI compatible runtime', { valueName: 'name=path' }),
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
  'cdi-spec-dir': flag.list('CDI specification directories to use (/etc/cdi and /var/run/cdi when not given)'),
  'cgroup-parent': flag.string('Set parent cgroup for all containers'),
  'cleanup-interval': flag.duration('How often a swarm node removes the images that services no longer need', {
    default: 24 * 3600e9,
  }),
  'config-file': flag.string('Daemon configuration file', { default: '/etc/skep/daemon.json' }),
  'data-root': flag.string('Root directory of persistent state', { default: '/var/lib/skep' }),
  debug: flag.bool('Enable debug mode', { short: 'D' }),
  'default-address-pool': flag.list('Default address pools for local networks', { valueName: 'base=CIDR,size=BITS' }),
  'default-cgroupns-mode': flag.string(
    'Default mode for containers cgroup namespace ("host"|"private"; with cgroup v2 "private" when empty, otherwise "host")',
  ),
  'default-gateway': flag.string('Default gateway IPv4 address for the default bridge network', { valueName: 'ip' }),
  'default-gateway-v6': flag.string('Default gateway IPv6 address for the default bridge network', { valueName: 'ip' }),
  'default-ipc-mode': flag.string('Default mode for containers ipc ("shareable"|"private")', { default: 'private' }),
  'default-network-opt': flag.list('Default options of new networks of a driver', { valueName: 'driver=key=value' }),
  'default-runtime': flag.string(
    'Default OCI runtime for containers (the first of crun and runc that works here when empty)',
  ),
  'default-shm-size': flag.bytes('Default shm size for containers (64 MiB when not given)'),
  'default-stop-timeout': flag.int('Set the default container stop timeout in seconds (0 to terminate immediately)', {
    default: 10,
  }),
  'default-ulimit': flag.list('Default ulimits for containers', { valueName: 'name=soft[:hard]' }),
  dns: flag.list('DNS server to use'),
  'dns-opt': flag.list('DNS options to use'),
  'dns-search': flag.list('DNS search domains to use'),
  'encryption-key-rotation': flag.duration('How long a key of encrypted overlay networks is used', {
    default: 12 * 3600e9,
  }),
  'exec-opt': flag.list('Runtime execution options: native.cgroupdriver is accepted for compatibility'),
  'exec-root': flag.string('Root directory for execution state files', { default: '/run/skep' }),
  experimental: flag.bool('Enable experimental features: there are none, accepted for compatibility'),
  feature: flag.list('Enable feature in the daemon: cdi is on by default, others of dockerd have no effect', {
    valueName: 'name[=bool]',
  }),
  'firewall-backend': flag.string('Firewall backend to use: nftables, accepted for compatibility'),
  'fixed-cidr': flag.string('IPv4 subnet for the default bridge', { valueName: 'cidr' }),
  'fixed-cidr-v6': flag.string('IPv6 subnet for the default bridge', { valueName: 'cidr' }),
  group: flag.string('Group for the unix socket', { short: 'G', default: 'docker' }),
  'http-proxy': flag.string('HTTP proxy URL to use for outgoing traffic (HTTP_PROXY when empty)'),
  'https-proxy': flag.string('HTTPS proxy URL to use for outgoing traffic (HTTPS_PROXY when empty)'),
  host: flag.list('Daemon socket(s) to connect to', { short: 'H' }),
  'host-gateway-ip': flag.list(
    'IP addresses that host-gateway stands for in --add-host: one of IPv4, one of IPv6, or both (default: those of the default bridge)',
    { valueName: 'ip' },
  ),
  icc: flag.bool('Enable inter-container communication for the default bridge network', { default: true }),
  init: flag.bool('Run an init in the container to forward signals and reap processes'),
  'init-path': flag.string('Path to the init program (the usual places are searched when empty)'),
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
  'live-restore': flag.bool('Keep containers alive while the daemon is down: always so, accepted for compatibility', {
    default: true,
  }),
  'log-driver': flag.string('Default driver for container logs', { default: 'json-file' }),
  'log-format': flag.string('Set the logging format ("text"|"json")', { default: 'json' }),
  'log-level': flag.string('Set the logging level ("debug"|"info"|"warn"|"error"|"fatal")', {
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
    'Comma-separated list of hosts or IP addresses for which the proxy is skipped (NO_PROXY when empty)',
  ),
  'node-generic-resource': flag.list('Advertise user-defined resource', { valueName: 'kind=value' }),
  'notation-config': flag.string(
    'Directory with the trust policy and trust stores of Notation, for the signatures that images need',
    { valueName: 'path' },
  ),
  pidfile: flag.string('Path to use for daemon PID file', { short: 'p', default: '/run/skep.pid' }),
  'raw-logs': flag.bool('Full timestamps without colours: always so, accepted for compatibility'),
  'registry-mirror': flag.list('Preferred registry mirror'),
  'seccomp-profile': flag.string('Path to seccomp profile ("unconfined" to disable the default seccomp profile)', {
    default: 'builtin',
  }),
  'selinux-enabled': flag.bool('Enable SELinux support: only false, accepted for compatibility'),
  'shutdown-timeout': flag.int('Set the shutdown timeout in seconds', { default: 15 }),
  'signature-policy': flag.string('File with the signatures that images need (containers-policy.json)', {
    valueName: 'path',
  }),
  'storage-driver': flag.string('Storage driver to use (overlay2)', { short: 's', default: 'overlay2' }),
  'storage-opt': flag.list('Storage driver options: overlay2.override_kernel_check is accepted for compatibility'),
  'swarm-backup-dir': flag.string('Directory for the scheduled backups of the swarm', { valueName: 'path' }),
  'swarm-backup-keep': flag.int('How many scheduled backups of the swarm to keep; 0 keeps all', { default: 7 }),
  'swarm-backup-passphrase-file': flag.string('File with the passphrase of the scheduled backups of the swarm', {
    valueName: 'path',
  }),
  'swarm-backup-schedule': flag.string('When a manager backs up the swarm: "30 2 * * *", "@daily" or "@every 6h"', {
    valueName: 'schedule',
  }),
  'swarm-default-advertise-addr': flag.string('Set default address or interface for swarm advertised address'),
  tls: flag.bool('Use TLS; implied by --tlsverify'),
  tlscacert: flag.string('Trust certs signed only by this CA', { default: '/etc/skep/ca.pem' }),
  tlscert: flag.string('Path to TLS certificate file', { default: '/etc/skep/cert.pem' }),
  tlskey: flag.string('Path to TLS key file', { default: '/etc/skep/key.pem' }),
  tlsverify: flag.bool('Use TLS and verify the remote'),
  'userland-proxy': flag.bool('Use userland proxy for loopback traffic: not needed, accepted for compatibility'),
  'userns-remap': flag.string('User/Group setting for user namespaces', { valueName: 'default|user[:group]' }),
  validate: flag.bool('Validate daemon configuration and exit'),
  'vulnerability-allow-unchecked': flag.bool(
    'Under a vulnerability limit, accept images that the database does not cover',
  ),
  'vulnerability-database': flag.string('For image scans: the database of grype or Trivy, or exports of osv.dev', {
    valueName: 'path',
  }),
  'vulnerability-limit': flag.string(
    'Refuse containers, builds and plugins with vulnerabilities this severe: low, medium, high or critical',
    { valueName: 'severity' },
  ),
  'wireguard-path': flag.string(
    'Path to the wireguard-go program, for kernels without WireGuard (looked for when empty)',
  ),
  version: flag.bool('Print version information and quit', { short: 'v' }),
} as const

export type DaemonFlags = FlagValues<typeof daemonFlags>
