#!/usr/bin/env bash
# Installs the programs that skep needs on this machine, and builds it. Running it again installs only what is missing.
#
#   scripts/setup.sh            what skepd itself needs, the npm packages, the build
#   scripts/setup.sh --demo     also what the demo needs, with the shop's images from Debian 13's packages
#   scripts/setup.sh --test     also what `npm test` needs
#   scripts/setup.sh --long     also what the long tests need: Chromium, Docker's engine, clustered software and programs from other sources
#   scripts/setup.sh --host     also what the tests on Debian hosts need: QEMU, mmdebstrap and the shop's images
#   scripts/setup.sh --bench    also what the benchmarks need: iperf3, wrk, Chromium, Patroni and programs from other sources
#   scripts/setup.sh --peer     also Debian's Docker engine, for benchmarks that compare with it
#   scripts/setup.sh --nomad    --bench and --peer, and Nomad from conda-forge. Its licence, the BUSL, is not open source
#   scripts/setup.sh --kubernetes    --bench and --peer, and Kubernetes from conda-forge
#
# It installs Debian or Ubuntu packages with apt-get, runs `npm ci`, and builds dist/. setup-other-sources.sh lists the
# other sources. It changes no configuration of the machine and starts no service. On another distribution it names the
# packages to install, and stops if a required program is missing. Without root, the tests go on with what is there.
set -euo pipefail
cd "$(dirname "$0")/.."

say() { printf '==> %s\n' "$*"; }
fail() { printf 'setup: %s\n' "$*" >&2; exit 1; }

with_lab=0
with_demo=0
with_test=0
with_long=0
with_host=0
with_bench=0
with_peer=0
orchestrators=()
for arg in "$@"; do
  case "$arg" in
    --demo) with_lab=1; with_demo=1 ;;
    --test) with_lab=1; with_test=1 ;;
    --long) with_lab=1; with_test=1; with_long=1; with_peer=1 ;;
    --host) with_lab=1; with_demo=1; with_host=1 ;;
    --bench) with_lab=1; with_test=1; with_bench=1 ;;
    --peer) with_peer=1 ;;
    --nomad|--kubernetes) with_lab=1; with_test=1; with_bench=1; with_peer=1; orchestrators+=("${arg#--}") ;;
    *) fail "unknown option '$arg' (known: --demo, --test, --long, --host, --bench, --peer, --nomad, --kubernetes)" ;;
  esac
done

node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' ||
  fail "Node.js 26 or later is needed; this is $(node --version)"

for directory in . .cache .cache/results dist dist/dashboard dist/node_modules node_modules; do
  [ ! -e $directory ] || [ -w $directory ] ||
    fail "$(realpath $directory) belongs to another user. Use a clone of your own, or run: sudo chown -R $(id -un) '$PWD'"
done

# Defines has_file and each_missing_program, from the list in src/model/hosts/host-programs.json.
checks=$(node scripts/host-programs.mjs checks)
eval "$checks"

# Debian's packages.
missing=()
add_missing() { [[ " ${missing[*]} " == *" $1 "* ]] || missing+=("$1"); }
# need PACKAGE PROBE...: a probe is a program's name or a path pattern
need() { has_file "${@:2}" || add_missing "$1"; }

# An optional program that cannot be installed here does not stop the set-up.
need_for_skepd() {
  if [ "$4" = required ] || { has_file apt-get && [ "$(id -u)" = 0 ]; }; then
    add_missing "$1"
  else
    say "warning: $2 is missing (Debian's package $1): it is needed for $3"
  fi
}
each_missing_program need_for_skepd
# For encrypted overlay networks on kernels without WireGuard. Other kernels do not need it.
if command -v apt-get >/dev/null 2>&1; then need wireguard-go wireguard-go; fi
if [ $with_lab = 1 ]; then
  need busybox busybox
  need curl curl
fi
if [ $with_demo = 1 ]; then
  has_file apt-get || fail "the demo needs Debian or Ubuntu, because it makes its images with apt-get. docs/tutorial.md has the same steps for a real server"
  # Ubuntu lacks the keys with which Debian signs its packages.
  need debian-archive-keyring '/usr/share/keyrings/debian-archive-keyring.*'
fi
if [ $with_test = 1 ]; then
  need bzip2 bzip2
  need xz-utils xz
  need docker-compose docker-compose
  need docker-registry docker-registry
  need python3-docker '/usr/lib/python3/dist-packages/docker/__init__.py'
  need openssl openssl
  need nginx nginx /usr/sbin/nginx
  need postgresql '/usr/lib/postgresql/*/bin/postgres'
  need redis-server redis-server
  need git git
  need openssh-client ssh-agent
  need iptables iptables-nft
  need uidmap newuidmap
  need slirp4netns slirp4netns
  need ethtool ethtool
  need runc runc /usr/sbin/runc
  need passt pasta
  need fuse-overlayfs fuse-overlayfs
  need e2fsprogs mkfs.ext4
  need xfsprogs mkfs.xfs
  need btrfs-progs mkfs.btrfs
  need attr getfattr
  need acl setfacl
  need prometheus-alertmanager prometheus-alertmanager
  need python3-aiosmtpd '/usr/lib/python3/dist-packages/aiosmtpd/__init__.py'
  need pebble pebble "$PWD/.cache/pebble/bin/pebble"
fi
# These would change a machine at its next boot, so only a CI gets them. Elsewhere their tests are skipped.
if [ $with_long = 1 ] && [ "${CI:-}" = true ]; then
  need firewalld /usr/sbin/firewalld
  need ufw /usr/sbin/ufw
  need apparmor apparmor_parser
  need systemd systemd-analyze
fi
if [ $with_long = 1 ] || [ $with_bench = 1 ]; then
  # Ubuntu has Chromium only as a snap, which cannot enter the labs. There the tests use one that is in PATH.
  if ! grep -qsE '^ID(_LIKE)?=.*ubuntu' /etc/os-release; then
    need chromium chromium
    need chromium-headless-shell chromium-headless-shell
  fi
  need jq jq
  need etcd-server etcd
  need etcd-client etcdctl
  need python3-etcd '/usr/lib/python3/dist-packages/etcd/__init__.py'
  need patroni patroni
fi
if [ $with_long = 1 ]; then
  need libnss3-tools certutil
  need sudo sudo
  need mmdebstrap mmdebstrap
  need keepalived /usr/sbin/keepalived
  need unbound /usr/sbin/unbound
  need mariadb-server-core /usr/sbin/mariadbd
  need mariadb-client-core mariadb
  need mariadb-server wsrep_sst_rsync
  need galera-4 /usr/lib/galera/libgalera_smm.so
  need nats-server /usr/sbin/nats-server
  need caddy /usr/bin/caddy
  need libfaketime '/usr/lib/*/faketime/libfaketimeMT.so.1'
fi
if [ $with_host = 1 ]; then
  need qemu-system-x86 qemu-system-x86_64
  need qemu-system-arm qemu-system-aarch64
  need kmod /sbin/depmod
  need qemu-utils qemu-img
  need mmdebstrap mmdebstrap
  need debian-archive-keyring '/usr/share/keyrings/debian-archive-keyring.*'
  need e2fsprogs mkfs.ext4
  need postgresql '/usr/lib/postgresql/*/bin/postgres'
  need redis-server redis-server
fi
if [ $with_bench = 1 ]; then
  need iperf3 iperf3
  need wrk wrk
fi
if [ $with_peer = 1 ]; then
  need docker.io dockerd
  need iptables iptables-nft
fi

if [ ${#missing[@]} -gt 0 ] && [ $with_test = 1 ] && [ "$(id -u)" != 0 ]; then
  say "only root can install these Debian packages, so tests that need them are skipped: ${missing[*]}"
elif [ ${#missing[@]} -gt 0 ]; then
  if command -v apt-get >/dev/null 2>&1; then
    [ "$(id -u)" = 0 ] || fail "root is needed to install: apt-get install ${missing[*]}"
    say "installing with apt-get, which takes a minute or two: ${missing[*]}"
    export DEBIAN_FRONTEND=noninteractive
    # Packages with a service (docker.io, haproxy) must not start it.
    policy=/usr/sbin/policy-rc.d
    made_policy=0
    if [ ! -e $policy ]; then printf '#!/bin/sh\nexit 101\n' >$policy && chmod +x $policy && made_policy=1; fi
    trap '[ $made_policy = 0 ] || rm -f $policy' EXIT
    apt-get update -qq
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
    [ $made_policy = 0 ] || rm -f $policy
    made_policy=0
  else
    fail "missing: ${missing[*]} (Debian's names). Install them and run this again.
What skepd needs, with busybox and curl for the tests:
  Fedora, RHEL:  dnf install $(node scripts/host-programs.mjs fedora) busybox curl
  openSUSE:      zypper install $(node scripts/host-programs.mjs suse) busybox curl
  Arch:          pacman -S $(node scripts/host-programs.mjs arch) busybox curl
  Alpine:        apk add $(node scripts/host-programs.mjs alpine) busybox curl bash gcompat
What the tests need too: git, openssl, nginx, PostgreSQL's and redis' servers, the registry of
the distribution project (docker-registry), docker-compose, the Python package docker, newuidmap, slirp4netns,
ethtool, runc, pasta (passt), fuse-overlayfs, pebble, Alertmanager, aiosmtpd, and mkfs for ext4, xfs and btrfs.
Encrypted networks use the kernel's WireGuard; only kernels without it need the program wireguard-go."
  fi
fi

# The docker client for tests that use it with skepd. Only the program is extracted from Debian's
# package. The engine in the same package is neither installed nor started.
if [ $with_test = 1 ] && [ "$(id -u)" = 0 ] && ! command -v docker >/dev/null 2>&1 && [ ! -x .cache/docker/usr/bin/docker ]; then
  if command -v apt-get >/dev/null 2>&1; then
    say "fetching the docker client into .cache/docker"
    mkdir -p .cache/docker
    package=docker.io
    apt-cache show docker-cli >/dev/null 2>&1 && package=docker-cli
    (cd .cache && rm -f ./docker*.deb && { apt-get download -qq "$package" || { apt-get update -qq && apt-get download -qq "$package"; }; } && dpkg-deb -x ./docker*.deb docker && rm -f ./docker*.deb)
  else
    fail "missing: the docker client program, which the tests drive skepd with"
  fi
fi

# This runs while npm installs and builds.
{
  if [ $with_long = 1 ] || [ $with_bench = 1 ]; then bash scripts/setup-other-sources.sh "${orchestrators[@]}"; fi
  [ $with_demo = 0 ] || bash scripts/fetch-application-images.sh .cache/application-images python postgres redis ||
    fail "cannot make the demo's images. Check that this machine reaches a Debian mirror, by default deb.debian.org"
} &
downloads=$!

if [ ! -e node_modules/.package-lock.json ] || ! cmp -s package-lock.json .cache/package-lock.installed 2>/dev/null; then
  say "installing npm packages: up to a minute"
  mkdir -p .cache
  rm -f .cache/package-lock.installed
  # The build needs the development packages, also with NODE_ENV=production.
  # The project's own scripts would build it before it is known whether that is needed.
  npm ci --include=dev --ignore-scripts --no-fund --no-audit --loglevel=error
  cp package-lock.json .cache/package-lock.installed
fi

node scripts/ensure-built.mjs

wait $downloads
