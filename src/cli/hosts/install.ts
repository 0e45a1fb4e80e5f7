import type { Context } from '../context.js'
import { keptPackagePath, packageCache } from './host-facts.js'
import { report } from './one-at-a-time.js'
import type { ExaminedHost, Package } from './packages.js'

/**
 * The start of each script. apt writes to a file, so that it runs to its end if the connection breaks, and a repeated
 * command waits for that at the lock. needrestart would restart other services, such as Docker.
 */
const preamble = `set -e
umask 022
mkdir -p ${packageCache}
cd ${packageCache}
exec 9>lock
flock 9
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
# A host often runs apt by itself, and DPkg::Lock::Timeout covers neither the lock of the lists nor that of the downloads.
retried() {
  for attempt in $(seq 150); do
    LC_ALL=C "$@" >>install.log 2>&1 </dev/null 9>&- && return
    tail -n 3 install.log | grep -q 'Unable to lock directory' || break
    sleep 2
  done
  return 1
}
logged() {
  retried "$@" && return
  echo "$1 has failed. ${packageCache}/install.log ends with:" >&2
  tail -n 8 install.log | tail -c 900 >&2
  exit 1
}
is_half_installed() { dpkg-query --status skep 2>/dev/null | grep -Eq '^Status: .* (half-|unpacked)'; }
apt_install() {
  logged apt-get install -qy --install-recommends --no-remove --allow-downgrades -o DPkg::Lock::Timeout=300 \\
    -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"
}
`

const stageScript = `${preamble}
cat >new.deb
echo "$1  new.deb" | sha256sum --check --status || { echo "the package was damaged on its way" >&2; exit 1; }
: >install.log
# A host without a mirror may have all that the package needs.
retried apt-get update -q || true
# apt refuses to work after a power cut in the middle of dpkg.
[ -z "$(ls /var/lib/dpkg/updates)" ] || dpkg --force-confold --configure -a >>install.log 2>&1 || true
is_half_installed || apt_install --download-only ./new.deb`

const installScript = `${preamble}
# The lock was free since the package was staged.
echo "$3  new.deb" | sha256sum --check --status ||
  { echo "another command has replaced the package on this host: wait for its end, and try again" >&2; exit 1; }
before=$(systemctl show -p MainPID skepd)
if is_half_installed; then
  # apt cannot reinstall such a package from a file.
  logged dpkg --unpack new.deb
  apt_install --fix-broken
else
  apt_install --reinstall ./new.deb
fi
# The package does not start a service that was disabled, as it is after "apt remove".
[ -n "$2" ] || logged systemctl enable skepd
[ "$(systemctl show -p MainPID skepd)" != "$before" ] || logged systemctl restart skepd
mv new.deb "skep_$1.deb"
[ "$1" = "$2" ] || find . -name 'skep_*.deb' ! -name "skep_$1.deb" ! -name "skep_$2.deb" -delete`

/** Copies the package to the host, and downloads what it depends on. Nothing is installed yet. */
export async function stagePackage(
  context: Context,
  { name, host }: ExaminedHost,
  { version, content, sha256 }: Package,
): Promise<void> {
  report(context, name, `copying skep ${version} (${Math.ceil(content.length / 1e6)} MB)`)
  await host.run(stageScript, [sha256], content)
}

/** Installs the staged package, which restarts skepd. Containers keep running. The package of `before` is kept. */
export async function installPackage(
  context: Pick<Context, 'stdout'>,
  { name, host, facts }: ExaminedHost,
  { version, sha256 }: Package,
  before = facts.info?.ServerVersion ?? '',
): Promise<void> {
  report(context, name, `installing skep ${version}`)
  await host.run(installScript, [version, before, sha256])
}

/** Whether the host runs this very package. Two builds of a clone may have the same version. */
export async function runsPackage({ host, facts }: ExaminedHost, { version, sha256 }: Package): Promise<boolean> {
  const path = keptPackagePath(version)
  if (facts.packageState !== 'installed' || facts.info?.ServerVersion !== version) return false
  return facts.keptPackages.includes(path) && (await host.run('sha256sum "$1"', [path])).includes(sha256)
}
