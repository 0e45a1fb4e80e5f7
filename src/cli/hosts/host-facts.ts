import { kindOf } from '#base/errors.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { hostVersions, parseVersion } from '#model/hosts/host-versions.js'
import { innerInterfaces } from '#model/networks/inner-interfaces.js'
import { errorText } from '../errors.js'
import type { RemoteHost } from './remote-host.js'

/** Where a host keeps the installed package, and the one before it as the way back. */
export const packageCache = '/var/cache/skep'

export const keptPackagePath = (version: string): string => `${packageCache}/skep_${version}.deb`

/** The result of a read-only inspection of a host over ssh. */
export interface HostFacts {
  /** Such as `Debian GNU/Linux 13 (trixie)`. */
  system: string
  /** ID and VERSION_ID of os-release(5), such as `debian` and `13`. */
  systemId: string
  release: string
  /** Debian's name of the CPU, or the kernel's on other systems. */
  architecture: string
  /** Which of apt-get, perl, ip, ss, systemd, wireguard and skep it has. */
  programs: ReadonlySet<string>
  /** By the names in `hostVersions`: the installed version, or else the one that apt would install, if it knows one. */
  versions: ReadonlyMap<string, string>
  /** Undefined if `df` does not tell. */
  freeMib: number | undefined
  /** The user who logs in. Empty for root. */
  sudoUser: string
  /** dpkg's word for skep's package, such as `installed` or `half-configured`. Empty without the package. */
  packageState: string
  packageVersion: string
  /** The paths in `packageCache`. */
  keptPackages: readonly string[]
  hasSwarmFiles: boolean
  isInDockerSwarm: boolean
  addresses: readonly { device: string; ip: string }[]
  /** The addresses from which its default routes send. */
  defaultSources: readonly string[]
  /** Such as `22/tcp`. */
  boundPorts: ReadonlySet<string>
  /** The daemon's answer. Undefined if there is none, and `silence` then says why. */
  info: SystemInfo | undefined
  silence: string
}

const versionLines = Object.entries(hostVersions).flatMap(([name, { command, packages }]) =>
  command
    ? `echo "version ${name} $({ ${command} || LC_ALL=C apt-cache policy ${packages[0]} | grep Candidate:; } | sed -n 1p)"`
    : [],
)

const script = `exec 2>/dev/null
echo "system $(. /etc/os-release && echo "$PRETTY_NAME")"
echo "release $(. /etc/os-release && echo "$ID $VERSION_ID")"
echo "architecture $(dpkg --print-architecture || uname -m)"
for program in apt-get perl ip ss skep; do command -v $program >/dev/null && echo "program $program"; done
[ -d /run/systemd/system ] && echo "program systemd"
[ -e /proc/net/if_inet6 ] && { modprobe -nq wireguard || command -v wireguard-go >/dev/null; } && echo "program wireguard"
${versionLines.join('\n')}
# The df of uutils has no -m.
df -Pk /usr /var | awk 'NR > 1 { printf "free %d\\n", $4 / 1024 }'
echo "user $SUDO_USER"
dpkg-query -W -f 'package \${db:Status-Status}\\ninstalled \${Version}\\n' skep
for path in ${packageCache}/skep_*.deb; do [ -f "$path" ] && echo "kept $path"; done
[ -e /var/lib/skep/swarm/state.json ] && echo "swarm skep"
docker=$(sed -n 's/.*"data-root" *: *"\\([^"]*\\)".*/\\1/p' /etc/docker/daemon.json)
[ -e "\${docker:-/var/lib/docker}/swarm/docker-state.json" ] && command -v dockerd >/dev/null && echo "swarm docker"
# A flag or a snap puts Docker's files elsewhere. Each of its nodes listens on this port.
ss -Hlntp 'sport = :7946' | grep -q '"dockerd"' && echo "swarm docker"
ip -o address show up scope global | awk '!/ temporary / { sub("/.*", "", $4); print "address", $2, $4 }'
# This only reads the routing table, for the addresses that RFC 5737 and RFC 3849 reserve for examples.
for ip in 192.0.2.1 2001:db8::1; do ip -o route get $ip | sed -n 's/.* src \\([^ ]*\\).*/source \\1/p'; done
ss -Hlntu | awk '{ sub(".*:", "", $5); print "bound", $5 "/" $1 }'`

/** Throws `unavailable` if the host cannot be reached as root. */
export async function readFacts(host: RemoteHost): Promise<HostFacts> {
  await host.checkLogin()
  const facts = parseFacts(await host.run(script))
  if (!facts.programs.has('skep')) return facts
  try {
    return { ...facts, info: await host.api.system.info() }
  } catch (thrown) {
    if (kindOf(thrown) !== 'unavailable') throw thrown
    return { ...facts, silence: errorText(thrown) }
  }
}

export function parseFacts(output: string): HostFacts {
  const lines = output.split('\n')
  const all = (key: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []))
  const one = (key: string): string => all(key)[0] ?? ''
  const [systemId = '', release = ''] = one('release').split(' ')
  return {
    system: one('system') || 'an unknown system',
    systemId,
    release,
    architecture: one('architecture'),
    programs: new Set(all('program')),
    versions: new Map(
      Object.keys(hostVersions).flatMap((name) => {
        const version = parseVersion(one(`version ${name}`))
        return version === undefined ? [] : [[name, version]]
      }),
    ),
    freeMib: one('free') === '' ? undefined : Math.min(...all('free').map(Number)),
    sudoUser: one('user'),
    packageState: one('package').replace(/^(?:not-installed|config-files)$/, ''),
    packageVersion: one('installed'),
    keptPackages: all('kept'),
    hasSwarmFiles: all('swarm').includes('skep'),
    isInDockerSwarm: all('swarm').includes('docker'),
    addresses: all('address').flatMap((line) => {
      const [device = '', ip = ''] = line.split(' ')
      return innerInterfaces.test(device) ? [] : [{ device, ip }]
    }),
    defaultSources: all('source'),
    boundPorts: new Set(all('bound')),
    info: undefined,
    silence: 'it is not installed',
  }
}
