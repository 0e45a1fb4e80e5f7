#!/usr/bin/env bash
# Keeps a lab of rented servers for trials by hand. Run it as root, after "npm run build". LAB is a name of your choice.
#
#   lab.sh LAB up [SERVERS [DISK_GB]]   start it, by default with 1 server of 40 GB
#   lab.sh LAB laptop [COMMAND...]      a shell on the laptop, or one command there
#   lab.sh LAB status                   list the servers
#   lab.sh LAB reboot|poweroff HOST     shut a server down in order, such as host1
#   lab.sh LAB cut|boot HOST            cut its power, or turn it on
#   lab.sh LAB fresh|destroy HOST       get an empty server of that name, or lose it for good
#   lab.sh LAB down                     remove everything
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")
if [ $# -lt 2 ] || [[ ! $1 =~ ^[a-z0-9-]+$ ]]; then
  sed -n '2,10s/^# \?//p' "$0" >&2
  exit 2
fi
name=$1
directory=/run/skep-labs/$name
keeper=(node --import "$root/test/runner/loader.mjs" "$root/test/standing-lab/keeper.ts")

fail() { printf 'lab: %s\n' "$*" >&2; exit 1; }
is_kept() { grep -qsFz "$directory" "/proc/$(cat "$directory/pid" 2>/dev/null)/cmdline"; }
ask() { curl -sS --fail-with-body --noproxy '*' --unix-socket "$directory/control" "http://lab/$1/${2:-}"; }

case $2 in
  up)
    [ ! -e "$directory" ] || fail "$name exists already: \"down\" removes it"
    bash "$root/scripts/fetch-rented-server.sh" "$root/.cache/rented-server"
    mkdir -p "$directory"
    (cd "$root" && exec setsid "${keeper[@]}" "$directory" "${4:-40}") </dev/null >"$directory/log" 2>&1 &
    echo $! >"$directory/pid"
    until [ -S "$directory/control" ]; do
      kill -0 $! 2>/dev/null || fail "$(cat "$directory/log")"
      sleep 0.2
    done
    for n in $(seq "${3:-1}"); do servers=$(ask fresh "host$n") || fail "$servers"; done
    ask status
    ;;
  down)
    [ -e "$directory" ] || fail "there is no lab $name"
    ! is_kept || kill "$(cat "$directory/pid")"
    while is_kept; do sleep 0.2; done
    cat "$directory/log"
    (cd "$root" && "${keeper[@]}")
    rm -r "$directory"
    ;;
  *)
    is_kept || fail "the lab $name is not up"
    [ "$2" != laptop ] || { shift 2; exec "$directory/laptop" "${@:-bash}"; }
    ask "$2" "${3:-}"
    ;;
esac
