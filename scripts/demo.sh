#!/usr/bin/env bash
# `npm run demo`: follows the tutorial with examples/shop, on two hosts on this machine.
#   npm run demo                install missing programs, start the demo, leave it running
#   npm run demo -- env h1      print how to connect skep or docker to one of its hosts
#   npm run demo -- down        remove everything again
set -euo pipefail
cd "$(dirname "$0")/.."
case "${1:-up}" in
  up|down|env) ;;
  *) echo "usage: npm run demo [-- up | env HOST | down]" >&2; exit 2 ;;
esac
[ "$(id -u)" = 0 ] || { echo "demo: run it as root: it makes network namespaces and containers" >&2; exit 1; }
if [ "${1:-up}" = up ]; then
  . scripts/use-package-node.sh
  bash scripts/setup.sh --demo
fi
exec node --import tsx examples/demo/demo.ts "${@:-up}"
