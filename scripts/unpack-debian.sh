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
[ "$(id -u)" != 0 ] || chown _apt "$work/archives/partial"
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
# Of the dependencies, only libraries are needed. LLVM and Z3 are very large, and serve only PostgreSQL's optional JIT.
libraries=$(apt-get -c "$work/apt.conf" --simulate install --no-install-recommends "$@" |
  awk '$1 == "Inst" && $2 ~ /^z?lib/ && $2 !~ /^lib(llvm|z3)/ { print $2 }')
(cd "$work/archives/partial" && apt-get -c "$work/apt.conf" -qq download "$@" $libraries)
for package in "$work"/archives/partial/*.deb; do dpkg-deb -x "$package" "$directory"; done
