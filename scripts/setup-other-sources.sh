#!/usr/bin/env bash
# Called by `setup.sh --long` and `--bench`. Puts programs into .cache that the running distribution lacks: from other
# Debian releases, from conda-forge if micromamba exists, and from a Go module if Go exists. A test whose program is
# missing is skipped. The arguments are the orchestrators to install too: nomad, kubernetes.
set -euo pipefail
cd "$(dirname "$0")/.."

say() { printf '==> %s\n' "$*"; }

from_debian() {
  command -v apt-get >/dev/null 2>&1 && [ "$(id -u)" = 0 ] || return 0
  # The proxy's tests also run with the HAProxy of Debian 13, and with that of Debian's unstable release.
  for pair in trixie:haproxy-3.0 sid:haproxy-newest; do
    [ ! -x ".cache/${pair#*:}/bin/haproxy" ] || continue
    say "unpacking the HAProxy of Debian ${pair%:*} into .cache/${pair#*:}"
    bash scripts/fetch-haproxy.sh "${pair%:*}" ".cache/${pair#*:}" || {
      echo "setup: cannot unpack the HAProxy of Debian ${pair%:*}. It needs a Debian mirror and debian-archive-keyring." >&2
      exit 1
    }
  done
  # Its rsync is the lowest accepted one, and its other programs and libraries must be refused.
  if [ ! -d .cache/debian-11 ]; then
    say "unpacking programs of Debian 11 into .cache/debian-11"
    bash scripts/fetch-debian-11.sh .cache/debian-11 || say "they could not be unpacked"
  fi
  # The images on which examples/shop and examples/wordpress run in the lab.
  bash scripts/fetch-application-images.sh .cache/application-images || say "they could not be unpacked"
  bash scripts/fetch-miniflux.sh .cache/application-images || say "Miniflux could not be unpacked"
}
# Beside the other sources, because each spends much of its time waiting for the network.
from_debian &
debian=$!

# from_conda_forge DIRECTORY PROGRAM PACKAGE...
from_conda_forge() {
  [ ! -x ".cache/$1/bin/$2" ] && command -v micromamba >/dev/null 2>&1 || return 0
  say "installing ${*:3} from conda-forge into .cache/$1"
  micromamba create -y -q -p "$PWD/.cache/$1" -c conda-forge "${@:3}" >/dev/null || say "the installation has failed"
}

# Scanners and signatures of images.
from_conda_forge tools grype grype=0.110.0 trivy=0.70.0 cosign=3.0.4
# Servers for S3 and sftp, and a current restic beside Debian's.
from_conda_forge backup-tools rclone rclone=1.73.3 restic=0.18.1 openssh=10.5p1
# An S3 server with policies, versions and object lock, and its client.
from_conda_forge minio minio minio-server=2025.01.20.14.49.07 minio-client=2025.08.13.08.35.41
# The check of the workflows for GitHub, and of their scripts.
from_conda_forge actionlint actionlint actionlint=1.7.12 shellcheck=0.11.0
# A receiver of alerts.
from_conda_forge alert-tools ntfy ntfy=2.21.0
# A current docker client for the end-to-end tests. Without it they use the machine's, as the other suites do.
from_conda_forge docker-29 docker docker-cli=29.5.2
# The docker compose that `skep compose` is compared with.
from_conda_forge compose-5 docker-compose docker-compose=5.5.1
# For the test of a deployer's build.
from_conda_forge buildx docker-buildx docker-buildx=0.34.1
# A forge, to which a test pushes the commits of an application.
from_conda_forge gitea gitea gitea=1.25.5
# The proxy that skep's is measured beside, and that moves from Docker in a test.
from_conda_forge traefik traefik traefik=3.7.1
for orchestrator in "$@"; do
  case $orchestrator in
    nomad) from_conda_forge nomad nomad nomad=1.11.3 ;;
    kubernetes) from_conda_forge kubernetes kubelet kubernetes-server=1.34.3 kubernetes-node=1.34.3 cni-plugins=1.3.0 ;;
  esac
done

# pebble, an ACME server. Debian's lacks renewal information and profiles.
if [ ! -x .cache/pebble/bin/pebble ] && command -v go >/dev/null 2>&1; then
  say "building pebble from its Go module into .cache/pebble"
  GOBIN="$PWD/.cache/pebble/bin" go install github.com/letsencrypt/pebble/v2/cmd/pebble@v2.10.3 ||
    say "it could not be built: the tests use Debian's"
fi

wait $debian
