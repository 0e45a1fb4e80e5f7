#!/usr/bin/env bash
# Makes the files of a rented server for the lab: Debian 12 with systemd, sshd and ufw, as a provider installs it.
# The lab reaches no mirror, so the server's apt finds the packages that skep needs in /srv/mirror.
# Debian 13's systemd would not boot on a machine with cgroup v1. A second run does nothing.
#
#   scripts/fetch-rented-server.sh DIRECTORY
set -euo pipefail
umask 022
directory=$(realpath -m "$1")
offered=$(cd "$(dirname "$0")" && node --input-type=module -e "
  import { debianRelations } from './package/programs.mjs'
  console.log(...debianRelations('required', 'feature', 'someHosts', 'rare').map((one) => one.split(' ')[0]))")
stamp=$({ cat "$0"; echo "$offered"; } | sha256sum)
[ "$(cat "$directory/stamp" 2>/dev/null)" != "$stamp" ] || exit 0

echo "==> making a server from Debian 12's packages, which takes about two minutes"
mkdir -p "$directory"
draft=$(mktemp -d "$directory/partial.XXXXXX")
trap 'rm -rf --one-file-system "$draft"' EXIT
chmod 755 "$draft"
root=$draft/root
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
installed=systemd,systemd-sysv,dbus,openssh-server,ufw,ca-certificates,curl,iproute2,iputils-ping,procps,kmod,less,nano,sudo,tzdata
mmdebstrap --quiet --mode=root --variant=minbase --include="$installed" \
  --hook-dir=/usr/share/mmdebstrap/hooks/eatmydata \
  --customize-hook="mkdir -p \"\$1/srv/mirror/partial\" && APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG \
    apt-get -qq --download-only -o Dir::Cache::Archives=\"\$1/srv/mirror\" install $offered" \
  bookworm "$root" "${mirror:-http://deb.debian.org/debian}" >"$draft/log" 2>&1 || { cat "$draft/log" >&2; exit 1; }

cd "$root"
rm -r srv/mirror/{partial,lock}
for package in srv/mirror/*.deb; do
  # apt would decode the sign for an epoch's colon.
  name=$(dpkg-deb --field "$package" Package).deb
  mv "$package" "srv/mirror/$name"
  dpkg-deb --field "srv/mirror/$name"
  printf 'Filename: ./%s\nSize: %s\n' "$name" "$(stat -c %s "srv/mirror/$name")"
  printf 'SHA256: %s\n\n' "$(sha256sum <"srv/mirror/$name" | cut -d' ' -f1)"
done >srv/mirror/Packages
echo 'deb [trusted=yes] file:/srv/mirror ./' >etc/apt/sources.list
rm -f etc/ssh/ssh_host_* etc/resolv.conf var/lib/dbus/machine-id
echo LANG=C.UTF-8 >etc/default/locale

rm -rf "$directory/root"
mv "$root" "$directory"
echo "$stamp" >"$directory/stamp"
