#!/bin/bash
# Makes the disk of the suite's host from Debian's packages: Debian 13 with systemd, AppArmor, ufw, firewalld and
# Docker, and the programs that skep needs, because a guest reaches no mirror. About 10 minutes.
#   test/host/disk.sh FOLDER       writes FOLDER/{disk.img,vmlinuz,initrd,key}
# Needs mmdebstrap, e2fsprogs and ssh-keygen.
set -euo pipefail
umask 022

folder=$(mkdir -p "$1" && realpath "$1")
here=$(dirname "$(realpath "$0")")
tree=$folder/tree
packages=(
  # A server as a hoster's image has it.
  linux-image-amd64 initramfs-tools zstd systemd systemd-sysv dbus udev kmod openssh-server systemd-resolved
  libnss-resolve systemd-timesyncd iputils-ping curl less sudo
  # What the package skep depends on and recommends.
  $(node "$here/../../scripts/host-programs.mjs" debian) apparmor
  # Firewalls that administrators use, and the other engine.
  iptables ufw firewalld docker.io
  # The server of the guide to shared files.
  nfs-kernel-server
  # A small root for test images.
  busybox
)

before_packages() { # $1: the root of the new system
  mkdir -p "$1/etc/initramfs-tools/conf.d"
  # Only the drivers of QEMU's devices: the guest unpacks this file at each start.
  printf 'MODULES=list\nCOMPRESS=zstd\n' >"$1/etc/initramfs-tools/conf.d/test-host"
  printf 'virtio_pci\nvirtio_blk\next4\n' >"$1/etc/initramfs-tools/modules"
}

after_packages() {
  cp -r --no-preserve=mode "$here/files/." "$1/"
  install -D -m 600 "$folder/key.pub" "$1/root/.ssh/authorized_keys"
  chmod 700 "$1/root" "$1/root/.ssh"
  ln -sf ../run/systemd/resolve/stub-resolv.conf "$1/etc/resolv.conf"
  chroot "$1" systemctl --quiet enable systemd-networkd systemd-resolved ssh
  chroot "$1" systemctl --quiet disable ufw firewalld nftables docker.service docker.socket containerd
  chroot "$1" systemctl --quiet disable nfs-server nfs-client.target nfs-blkmap rpcbind.service rpcbind.socket
  # The package skep adds it.
  chroot "$1" groupdel docker
  # Timers that would load the emulated processor in the middle of a test.
  chroot "$1" systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    e2scrub_reap.service fstrim.timer getty@tty1.service serial-getty@ttyS0.service systemd-pcrphase.service
  # Profiles for programs that are not installed here take minutes to compile under emulation.
  mkdir "$1/etc/apparmor.d.unused"
  find "$1/etc/apparmor.d" -maxdepth 1 -type f ! -name crun ! -name runc ! -name busybox ! -name unprivileged_userns \
    -exec mv -t "$1/etc/apparmor.d.unused" {} +
  # Later than all files of the packages: the first start rebuilds no catalogues.
  touch -d '+1 day' "$1/etc/.updated" "$1/var/.updated"
}

# mmdebstrap calls this file again for its two hooks.
case "${2:-}" in
  before-packages | after-packages)
    "${2/-/_}" "$3"
    exit
    ;;
esac

# An interrupted run may have left it.
rm -rf "$tree"
[ -f "$folder/key" ] || ssh-keygen -q -t ed25519 -N '' -C skep-test-host -f "$folder/key"

mirror=http://deb.debian.org
hook="'$here/disk.sh' '$folder'"
mmdebstrap --mode=root --variant=minbase --skip=output/dev \
  --hook-dir=/usr/share/mmdebstrap/hooks/eatmydata \
  --include="$(IFS=,; echo "${packages[*]}")" \
  --essential-hook="$hook before-packages \"\$1\"" --customize-hook="$hook after-packages \"\$1\"" \
  trixie "$tree" \
  "deb $mirror/debian trixie main" "deb $mirror/debian trixie-updates main" \
  "deb $mirror/debian-security trixie-security main"

cp -L "$tree"/boot/vmlinuz-* "$folder/vmlinuz"
cp -L "$tree"/boot/initrd.img-* "$folder/initrd"
rm -f "$folder/disk.img"
truncate -s 8G "$folder/disk.new"
mkfs.ext4 -q -F -E lazy_itable_init=0 -d "$tree" "$folder/disk.new"
mv "$folder/disk.new" "$folder/disk.img"
rm -rf "$tree"
