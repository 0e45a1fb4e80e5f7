#!/usr/bin/env bash
# Unpacks the HAProxy of another Debian release, with its libraries, so that DIRECTORY/bin/haproxy runs it.
#
#   scripts/fetch-haproxy.sh SUITE DIRECTORY
set -euo pipefail
suite=$1
directory=$2
umask 022

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/result/{bin,lib}
bash "$(dirname "$0")/unpack-debian.sh" "$suite" "$work/root" haproxy

# The program needs its release's C library, and so its dynamic linker, whose file name becomes the name of the process.
libraries=$(dirname "$work"/root/usr/lib/*/libc.so.6)
cp "$libraries"/ld-*.so.* "$work/result/lib/haproxy"
cp "$work/root/usr/sbin/haproxy" "$work/result/lib/program"
"$work/result/lib/haproxy" --library-path "$libraries" --list "$work/result/lib/program" |
  grep -o "$libraries/[^ ]*" | xargs cp -t "$work/result/lib"
cat >"$work/result/bin/haproxy" <<'END'
#!/bin/bash
# To reload, HAProxy executes its argument 0 again. skepd looks for that file, which may be a link, in the command line.
self=$(readlink -f "$0")
lib=${self%/*}/../lib
exec -a "$0" "$lib/haproxy" --library-path "$lib" --argv0 "$0" "$lib/program" "$@"
END
chmod +x "$work/result/bin/haproxy"
"$work/result/bin/haproxy" -v | sed -n 1p
rm -rf "$directory"
mkdir -p "$(dirname "$directory")"
mv "$work/result" "$directory"
