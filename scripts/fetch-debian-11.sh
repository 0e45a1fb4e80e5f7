#!/usr/bin/env bash
# Unpacks programs of Debian 11. Each has a directory for PATH: DIRECTORY/NAME/NAME runs it.
# DIRECTORY/run PROGRAM runs any program with the libraries of that release.
#
#   scripts/fetch-debian-11.sh DIRECTORY
set -euo pipefail
draft=$1.partial
umask 022
rm -rf "$draft"
bash "$(dirname "$0")/unpack-debian.sh" bullseye "$draft/root" crun runc conmon nftables rsync libstdc++6

cd "$draft"
libraries=$(dirname root/lib/*/libc.so.6)
cat >run <<END
#!/bin/sh
top=\${0%/*}
exec "\$top/$libraries/ld-2.31.so" --library-path "\$top/$libraries:\$top/root/usr/${libraries#root/}" "\$@"
END
mkdir crun runc conmon nft rsync
for program in bin/crun sbin/runc bin/conmon sbin/nft; do
  cat >"${program#*/}/${program#*/}" <<END
#!/bin/sh
exec "\${0%/*}/../run" "\${0%/*}/../root/usr/$program" "\$@"
END
done
# Tests find rsync's processes by name, which they keep only with the machine's own linker.
cat >rsync/rsync <<END
#!/bin/bash
usr=\${0%/*}/../root/usr
LD_LIBRARY_PATH=\$usr/${libraries#root/} exec -a rsync "\$usr/bin/rsync" "\$@"
END
chmod +x run {crun,runc,conmon,nft,rsync}/*
cd "$OLDPWD"
rm -rf "$1"
mv "$draft" "$1"
