#!/usr/bin/env bash
# Does for a rented server what its kernel and initrd would, and ends when the server is off. Run it in the server's
# network namespace. DIRECTORY has the files meminfo and boot_id, and the directory provider.
#
#   boot.sh DIRECTORY DISK CGROUP...
set -euo pipefail
own=$1
disk=$2
groups=("${@:3}")

if [ $$ != 1 ]; then
  read -r uptime _ </proc/uptime
  exec unshare --pid --fork --mount --uts --ipc --time --boottime "-${uptime%.*}" bash "$0" "$@"
fi

# Only this process joins, because with version 2 systemd could hand down no controller from a group that has another.
for group in "${groups[@]}"; do echo $$ >"$group/cgroup.procs"; done
mount --mkdir "$disk" "$own/root"
cd "$own/root"
mount -t proc proc proc
mount --bind -o ro "$own/meminfo" proc/meminfo
mount --bind -o ro "$own/boot_id" proc/sys/kernel/random/boot_id
for name in sysrq-trigger irq bus; do
  [ ! -e proc/$name ] || mount --bind -o ro proc/$name proc/$name
done
mount -t sysfs -o ro sysfs sys
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  mount --bind "${groups[0]}" sys/fs/cgroup
else
  mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  for group in "${groups[@]}"; do
    hierarchy=$(cut -d/ -f5 <<<"$group")
    mount --mkdir --bind "$group" "sys/fs/cgroup/$hierarchy"
  done
  find /sys/fs/cgroup -maxdepth 1 -type l -exec cp -P -t sys/fs/cgroup {} +
fi

# The usual sizes are shares of the memory.
memory_kb=$(awk '$1 == "MemTotal:" { print $2 }' "$own/meminfo")
mount -t tmpfs -o "mode=755,nosuid,nodev,size=$((memory_kb / 10))k" tmpfs run
# systemd leaves this path mounted at a shutdown.
mount --mkdir --bind "$own/provider" run/host
mount -t tmpfs -o mode=755,nosuid,size=4m tmpfs dev
mount --mkdir -t tmpfs -o "nosuid,nodev,size=$((memory_kb / 2))k" tmpfs dev/shm
mount --mkdir -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx
for device in /dev/{null,zero,full,random,urandom,tty,fuse,net/tun} "$disk"; do
  [ ! -e "$device" ] || cp -a --parents "$device" .
done

pivot_root . mnt
hash -r
umount -l /mnt
mount --make-rshared /
# The variable tells systemd to leave the kernel's settings, devices and clock alone.
exec unshare --cgroup \
  setpriv --bounding-set -sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog,-wake_alarm,-mac_admin,-audit_control,-audit_read \
  env -i container=lab /lib/systemd/systemd
