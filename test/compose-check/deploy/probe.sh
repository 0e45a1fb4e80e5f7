#!/bin/sh
# The program in every container of the check. The image has it under several names, and the name says what it does.

# Writes to the journal outside the hosts. That fails at once in a container without a route.
tell() { echo "$PROJECT $SERVICE $*" | nc -w 5 "$JOURNAL" 7000 2>/dev/null; }

# Sets $address to the first address of a name. httpd takes no names, and wget prints "Connecting to NAME:1 (ADDRESS:1)".
resolve() {
  address=$(timeout 2 wget -O /dev/null "http://$1:1/" 2>&1)
  address=${address#*(}
  address=${address%%:1)*}
}

case ${0##*/} in
  run)
    # A CGI program. The request is a script that prints the report.
    printf 'Content-Type: text/plain\r\n\r\n'
    eval "$(head -c "$CONTENT_LENGTH")"
    ;;
  hook)
    tell "runs $1 as $(id -u) in $PWD with '$WORD'"
    exit 0
    ;;
  health)
    # With an argument, the first check of a start fails, as during a migration. /dev/shm is empty at each start.
    state=/dev/shm/$PROJECT-$SERVICE
    if [ "$1" = slow ] && [ ! -e "$state.asked" ]; then : >"$state.asked"; exit 1; fi
    nc -w 5 "${HEALTH_HOST:-127.0.0.1}" "$PORT" </dev/null >/dev/null || exit 1
    [ -e "$state.well" ] || { : >"$state.well"; tell is ready; }
    exit 0
    ;;
  *)
    # The command of a pre_start comes through the entrypoint.
    case $* in */probe/hook*) exec /probe/hook pre_start;; esac
    echo "$SERVICE starts"
    tell starts
    if [ -n "$ONE_SHOT" ]; then tell is ready; exit 0; fi
    for signal in TERM USR1 QUIT; do trap "tell stops by $signal; exit 0" $signal; done
    export PROBE_PID=$$ PROBE_CALL="$0 $*"
    [ "$LISTEN" != hostname ] || LISTEN=$(hostname)
    [ -z "$LISTEN" ] || resolve "$LISTEN"
    # The second server is behind the published ports.
    httpd -h /probe -p "${LISTEN:+$address:}$((PORT + 1))" || exit 1
    httpd -h /probe -p "$PORT" || exit 1
    sleep 2147483 &
    wait
    ;;
esac
