#!/usr/bin/env bash
# Unpacks the buildx of Debian's unstable release as DIRECTORY/bin/docker-buildx. docker compose refuses to build with
# conda-forge's, which calls its version 0.0.0.
#
#   scripts/fetch-buildx.sh DIRECTORY
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
bash "$(dirname "$0")/unpack-debian.sh" sid "$work" docker-buildx
install -D "$work/usr/libexec/docker/cli-plugins/docker-buildx" "$1/bin/docker-buildx"
"$1/bin/docker-buildx" version
