#!/usr/bin/env bash
# `npm test`: installs missing programs and runs the tests. `npm test -- --help` lists the suites and options.
set -uo pipefail
export INIT_CWD=${INIT_CWD:-$PWD}
cd "$(dirname "$0")/.."
# Servers that drop their privileges read the files that tests write.
umask 022
needs=(--test)
case " $* " in *' all '* | *' gate '* | *' long '* | *' haproxy-'* | *' lowest-versions '* | *[\ /]e2e[\ /]*) needs+=(--long) ;; esac
case " $* " in *[\ /]host[\ /]* | *[\ /]arm64[\ /]*) needs+=(--host) ;; esac
# esbuild, the type checker and the linter are written in Go, and would spend a third of their time on its garbage.
export GOGC=${GOGC:-400}
. scripts/use-package-node.sh
bash scripts/setup.sh "${needs[@]}" || exit 1
exec node --import ./test/runner/loader.mjs test/runner/main.ts "$@"
