#!/usr/bin/env bash
# Unpacks the HAProxy of another Debian release, with its libraries, so that DIRECTORY/bin/haproxy runs it.
# It uses the machine's Debian mirror, with package lists of its own, and installs nothing.
#
#   scripts/fetch-haproxy.sh SUITE DIRECTORY
set -euo pipefail
suite=$1
directory=$2
umask 022

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# apt downloads as a user of its own.
chmod 755 "$work"
mkdir -p "$work"/{lists/partial,archives/partial,root,result/bin,result/lib}
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] ${mirror:-http://deb.debian.org/debian} $suite main" >"$work/sources.list"
touch "$work/status"
cat >"$work/apt.conf" <<END
Dir::Etc::SourceList "$work/sources.list";
Dir::Etc::SourceParts "-";
Dir::State "$work";
Dir::State::status "$work/status";
Dir::Cache "$work";
Dir::Cache::pkgcache "pkgcache.bin";
#clear APT::Update;
END
apt-get -c "$work/apt.conf" -qq --error-on=any update
apt-get -c "$work/apt.conf" -qq install --download-only --no-install-recommends haproxy >/dev/null
for package in "$work"/archives/{haproxy_,lib,zlib}*.deb; do dpkg-deb -x "$package" "$work/root"; done

# The program needs its release's C library, and so its dynamic linker, whose file name becomes the name of the process.
libraries=$(dirname "$work"/root/usr/lib/*/libc.so.6)
cp "$libraries"/ld-*.so.* "$work/result/lib/haproxy"
cp "$work/root/usr/sbin/haproxy" "$work/result/lib/program"
"$work/result/lib/haproxy" --library-path "$libraries" --list "$work/result/lib/program" |
  grep -o "$libraries/[^ ]*" | xargs cp -t "$work/result/lib"
cat >"$work/result/bin/haproxy" <<'END'
#!/bin/bash
# To reload, HAProxy executes its argument 0 again.
lib=${0%/*}/../lib
exec "$lib/haproxy" --library-path "$lib" --argv0 "$0" "$lib/program" "$@"
END
chmod +x "$work/result/bin/haproxy"
"$work/result/bin/haproxy" -v | sed -n 1p
rm -rf "$directory"
mkdir -p "$(dirname "$directory")"
mv "$work/result" "$directory"
