#!/usr/bin/env bash
# Unpacks packages of another Debian release into a directory, with their libraries.
# It uses the machine's Debian mirror, with package lists of its own, and installs nothing.
#
#   scripts/unpack-debian.sh SUITE DIRECTORY PACKAGE...
set -euo pipefail
suite=$1
directory=$2
shift 2
umask 022

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# apt downloads as a user of its own.
chmod 755 "$work"
mkdir -p "$work"/{lists,archives}/partial "$directory"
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
apt-get -c "$work/apt.conf" -qq install --download-only --no-install-recommends "$@" >/dev/null
shopt -s nullglob
for name in "${@/%/_}" lib zlib; do
  for package in "$work/archives/$name"*.deb; do dpkg-deb -x "$package" "$directory"; done
done
