#!/usr/bin/env bash
# Unpacks two releases of Miniflux, a feed reader that migrates its database when it starts: that of Debian 13 into
# DIRECTORY/miniflux-trixie, and that of Debian's unstable release into DIRECTORY/miniflux-sid. A second run does nothing.
#
#   scripts/fetch-miniflux.sh DIRECTORY
set -euo pipefail
umask 022
mkdir -p "$1"
draft=$(mktemp -d "$1/partial.XXXXXX")
trap 'rm -rf "$draft"' EXIT

for suite in trixie sid; do
  [ ! -d "$1/miniflux-$suite" ] || continue
  root=$draft/$suite
  image=$draft/miniflux-$suite
  bash "$(dirname "$0")/unpack-debian.sh" "$suite" "$root" miniflux
  libraries=$(dirname "$root"/usr/lib/*/libc.so.6)
  mkdir -p "$image"/{usr/bin,lib64,"lib/${libraries##*/}"}
  cp "$root/usr/bin/miniflux" "$image/usr/bin"
  cp "$libraries"/lib{c.so.6,m.so.6,resolv.so.2} "$image/lib/${libraries##*/}"
  # Programs for amd64 name the first path, and those for arm64 the second.
  cp "$libraries"/ld-linux*.so.* "$image/lib64"
  cp "$libraries"/ld-linux*.so.* "$image/lib"
  mv "$image" "$1"
done
