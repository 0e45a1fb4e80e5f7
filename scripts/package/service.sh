# Steps of installing, removing and purging skep. maintainer-scripts.mjs makes the scripts of the packages from them.

# These steps inherit the settings of whoever runs apt or install.sh. After "su", PATH lacks nft, groupadd and dockerd.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export LC_ALL=C
unset CDPATH COLUMNS NODE_OPTIONS
umask 022

# The command line for this host's daemon. Root's current context, DOCKER_HOST or SKEP_KEY may lead to another host.
own_skep() { env -i PATH="$PATH" skep --host unix:///run/skep.sock "$@"; }

has_systemd() { [ -d /run/systemd/system ]; }

# Members of this group may use the API, as with Docker.
add_group() { getent group docker >/dev/null || groupadd --system docker; }

# V8's compiled code makes the programs start sooner. It is made here, because only this host's Node.js can make it.
store_code() {
  /usr/lib/skep/node --input-type=module -e "
    import { storeCommandCode, storeDaemonCode } from '/usr/lib/skep/fast-start.mjs'
    storeCommandCode('/usr/lib/skep/skep')
    storeDaemonCode('/usr/lib/skep/skepd')" || echo "skep: warning: cannot store compiled code, so the programs start more slowly" >&2
}

remove_code() {
  rm -f /usr/lib/skep/skep.cache /usr/lib/skep/skepd.cache
}

# Containers keep running while skepd is replaced.
start_service() {
  has_systemd || return 0
  systemctl daemon-reload
  # On an upgrade, the administrator's choice stays.
  [ -n "$1" ] || systemctl enable skepd
  if [ -z "$1" ] || systemctl is-enabled --quiet skepd; then systemctl restart skepd; fi
}

stop_service() {
  # The daemon stops each container with its own signal and timeout.
  running=$(own_skep ps -q 2>/dev/null || true)
  [ -z "$running" ] || own_skep stop $running >/dev/null || true
  # The socket first: it would start skepd again.
  ! has_systemd || systemctl disable --now skepd.socket skepd.service
  stop_daemon
  ! has_systemd || systemctl stop skep-containers.service 2>/dev/null || true
  stop_containers
}

# Ends a daemon that no service manager started.
stop_daemon() {
  pid=$(cat /run/skep.pid 2>/dev/null) || return 0
  # The file outlives a daemon that was killed, and another process may have got its id.
  grep -Eqsz '(^|/)skepd$' "/proc/$pid/cmdline" || return 0
  kill "$pid" 2>/dev/null || return 0
  while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
}

# Containers, their supervisors, the HTTP proxy and the processes that hold sockets or answer names outlive the daemon.
stop_containers() {
  for signal in TERM KILL; do
    pids=$(container_processes)
    [ -n "$pids" ] || return 0
    kill -s "$signal" $pids 2>/dev/null || true
    waited=0
    while [ -n "$(container_processes)" ] && [ $waited -lt 100 ]; do
      sleep 0.1
      waited=$((waited + 1))
    done
  done
}

container_processes() {
  {
    find /sys/fs/cgroup \( -path "*/$CGROUP/*" -o -path "*/$CGROUP-supervisors/*" \) -name cgroup.procs -exec cat {} + 2>/dev/null
    ps -eo pid=,args= | awk '/([c]onmon|[s]kepd-socket-holder|[s]erve-names) .*\/run\/skep\// { print $1 }'
    # The HTTP proxy, but not the host's own HAProxy.
    for pid in $(ps -C haproxy -o pid=); do
      [ "$(readlink "/proc/$pid/cwd")" != /run/skep/http ] || echo "$pid"
    done
  } | sort -u
}

# Takes skep out of the running host: networks, rules, mounts and control groups. Containers have stopped.
clean_kernel() {
  stop_containers
  # The data folder itself may be an administrator's disk.
  awk '$5 ~ "^/run/skep(/|$)" || $5 ~ "^/var/lib/skep/" { print $5 }' /proc/self/mountinfo | sort -r | while read -r path; do
    umount -l "$(printf '%b' "$path")" 2>/dev/null || true
  done
  clean_network
  if [ -e /sys/kernel/security/apparmor/.remove ]; then
    printf skep-default >/sys/kernel/security/apparmor/.remove 2>/dev/null || true
  fi
  find /sys/fs/cgroup -depth -type d \( -path "*/$CGROUP/*" -o -name "$CGROUP" -o -name "$CGROUP-supervisors" \) -exec rmdir {} \; 2>/dev/null || true
  rm -rf /run/skep /run/skep.pid /run/skep.sock
}

clean_network() {
  command -v nft >/dev/null && command -v ip >/dev/null || return 0
  # Bridges of users' networks have names as Docker's: the table tells whose they are.
  devices=$(nft list set inet skep own-bridges 2>/dev/null | grep -o '"[^"]*"' | tr -d '"' || true)
  devices="$devices $(ip -o link show | awk -F': ' '{ print $2 }' | cut -d@ -f1 | grep -E '^(skep0$|sk-)' || true)"
  forwarded=$(nft list chain inet skep closed 2>/dev/null | grep 'IP forwarding' | grep -o 'ipv[46]' || true)
  for device in $devices; do
    if nft list table inet firewalld >/dev/null 2>&1; then
      firewall-cmd --quiet --zone=trusted --remove-interface="$device" 2>/dev/null || true
    fi
    ip link delete "$device" 2>/dev/null || true
  done
  routers=
  for program in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy; do
    command -v $program >/dev/null || continue
    # Asking the old iptables would make its tables.
    case $program in
      ip6*legacy) grep -qs filter /proc/net/ip6_tables_names || continue ;;
      *legacy) grep -qs filter /proc/net/ip_tables_names || continue ;;
    esac
    rules=$($program -S 2>/dev/null || true)
    case $rules in *'"skep: forward what '*) routers="$routers $program" ;; esac
    printf '%s\n' "$rules" | grep -E '^-A FORWARD .*"skep: [a-z ]*" -j [A-Za-z0-9 /-]*$' | sed 's/^-A/-D/' | xargs -r -L 1 $program || true
    # DOCKER-USER stays in force if it has rules, or Docker uses it.
    if ! printf '%s\n' "$rules" | grep -qE '^(-A DOCKER-USER |-N DOCKER$)'; then
      $program -D FORWARD -j DOCKER-USER 2>/dev/null && $program -X DOCKER-USER 2>/dev/null || true
    fi
  done
  # The way back of the routing mesh.
  for family in -4 -6; do
    ip $family rule delete priority 89 fwmark 0x5000000/0x5000000 2>/dev/null || true
    ip $family rule delete priority 90 fwmark 0x1000000/0x1000000 2>/dev/null || true
  done
  # The way from the HTTP proxy to tasks.
  for priority in 88 89; do ip -4 rule delete priority $priority table $((0x8000000)) 2>/dev/null || true; done
  # Without the rules, the host would be a router.
  for family in $forwarded; do stop_forwarding "$family"; done
  nft list tables | awk '$3 ~ /^skep(-|$)/ { print $2, $3 }' | while read -r family table; do
    nft delete table "$family" "$table"
  done
  # The way of an admitted packet back to its device.
  for priority in 29547 29548; do tc filter delete dev lo egress priority $priority 2>/dev/null || true; done
}

# Turns off what skepd turned on, unless another program uses it: virtual machines, a VPN or another engine.
stop_forwarding() {
  case $1:$routers in ipv4:*iptables* | ipv6:*ip6tables*) accepts=yes ;; *) accepts= ;; esac
  if [ -n "$accepts" ] || { nft list ruleset | sed '/^table inet skep/,/^}/d'; iptables-legacy-save; } 2>/dev/null | grep -qi masquerade; then
    echo "IP forwarding ($1) stays on: other programs on this host use it"
    return 0
  fi
  case $1 in
    ipv4) echo 0 >/proc/sys/net/ipv4/ip_forward ;;
    ipv6) echo 0 >/proc/sys/net/ipv6/conf/all/forwarding ;;
  esac
}

say_what_stays() {
  [ ! -d /var/lib/skep ] ||
    echo "Until \"$1\", containers, images and volumes stay in /var/lib/skep, and settings in /etc/skep"
}

# On btrfs, volumes and their snapshots are subvolumes, which "rm --one-file-system" leaves. Each has the inode 256.
remove_subvolumes() {
  [ "$(stat -f -c %T "$1" 2>/dev/null)" = btrfs ] || return 0
  find "$1" -xdev -mindepth 3 -maxdepth 6 -path "$1/volumes/*" -type d -inum 256 -prune \
    ! -exec mountpoint -q {} \; -exec btrfs -q subvolume delete {} \; || true
}

# Removes the data too: containers, images, volumes, settings, and the node's identity.
purge_host() {
  clean_kernel
  rm -rf /etc/skep /var/cache/skep
  remove_subvolumes /var/lib/skep
  # A volume may still be mounted there, with files of another host.
  rm -rf --one-file-system /var/lib/skep || mountpoint -q /var/lib/skep
  # Docker uses the same group.
  command -v dockerd >/dev/null || ! getent group docker >/dev/null || groupdel docker || true
}
