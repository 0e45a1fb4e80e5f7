#!/bin/bash
# Makes the disk of a Debian 13 host for arm64, with systemd, AppArmor and the programs that skep needs. No arm64
# program runs for it: the packages are only unpacked, and this script does what the host needs of their scripts.
#   test/arm64/disk.sh FOLDER       writes FOLDER/{disk.img,vmlinuz,initrd,key,busybox,busybox-armhf}
# Needs mmdebstrap, e2fsprogs, kmod, xz, busybox and ssh-keygen.
set -euo pipefail
umask 022

folder=$(mkdir -p "$1" && realpath "$1")
here=$(dirname "$(realpath "$0")")
tree=$folder/tree
packages=(
  mawk passwd linux-image-arm64 systemd systemd-sysv kmod openssh-server
  # What the package skep depends on and recommends.
  $(node "$here/../../scripts/host-programs.mjs" debian) apparmor
  # For the initrd and for test images.
  busybox-static
)

unpack() { # $@: options of mmdebstrap
  rm -rf "$tree"
  mmdebstrap --mode=root --variant=extract --skip=output/dev "$@" trixie "$tree" 'deb http://deb.debian.org/debian trixie main'
}

# Lets the guest's dpkg check the dependencies of a package against the unpacked versions.
record_packages() {
  mkdir -p "$tree"/var/lib/dpkg/{info,updates}
  echo 1 >"$tree/var/lib/dpkg/info/format"
  for package in "$tree"/var/cache/apt/archives/*.deb; do
    dpkg-deb --field "$package"
    printf 'Status: install ok installed\n\n'
  done >"$tree/var/lib/dpkg/status"
}

configure() {
  cp -r --no-preserve=mode "$here/files/." "$tree/"
  cp "$here/../host/files/etc/hosts" "$tree/etc/"
  for name in passwd group; do cp "$tree/usr/share/base-passwd/$name.master" "$tree/etc/$name"; done
  echo 'sshd:*:100:65534::/run/sshd:/usr/sbin/nologin' >>"$tree/etc/passwd"
  ln -s mawk "$tree/usr/bin/awk"
  rm -rf "$tree/var/run"
  ln -s /run "$tree/var/run"
  # Without it, systemd enables every unit at the first start.
  tr -d - </proc/sys/kernel/random/uuid >"$tree/etc/machine-id"
  ssh-keygen -q -t ed25519 -N '' -f "$tree/etc/ssh/ssh_host_ed25519_key"
  install -D -m 600 "$folder/key.pub" "$tree/root/.ssh/authorized_keys"
  units=$tree/etc/systemd/system
  mkdir -p "$units/multi-user.target.wants" "$tree/mnt"
  ln -s /usr/lib/systemd/system/ssh.service ../wired.service "$units/multi-user.target.wants/"
  # These cost an emulated processor minutes, and nothing here needs them.
  for unit in systemd-udevd{.service,-control.socket,-kernel.socket} systemd-udev-trigger.service serial-getty@.service \
    getty@.service systemd-{hwdb,journal-catalog}-update.service; do
    ln -s /dev/null "$units/$unit"
  done
  depmod -b "$tree" "$kernel"
}

# Debian's kernel has the drivers of QEMU's devices as modules, and no udev loads them here.
write_initrd() {
  initrd=$folder/initrd.tree
  rm -rf "$initrd"
  mkdir -p "$initrd"/{dev,root}
  cp "$folder/busybox" "$initrd/"
  {
    echo '#!/busybox sh'
    modprobe -d "$tree" -S "$kernel" --show-depends -a virtio_pci virtio_blk virtio_net virtio_rng crc32c_generic ext4 |
      awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
      name=$(basename "$module" .xz)
      xz -dcf "$module" >"$initrd/$name"
      echo "/busybox insmod /$name"
    done
    echo '/busybox mount -t devtmpfs dev /dev'
    echo '/busybox mount -t ext4 -o noatime /dev/vda /root'
    echo 'exec /busybox switch_root /root /sbin/init'
  } >"$initrd/init"
  chmod +x "$initrd/init"
  (cd "$initrd" && find . | busybox cpio -o -H newc) >"$folder/initrd"
  rm -rf "$initrd"
}

# mmdebstrap calls this file again while it still has the packages.
if [ "${2:-}" = record-packages ]; then
  record_packages
  exit
fi

[ -f "$folder/key" ] || ssh-keygen -q -t ed25519 -N '' -C skep-test-host -f "$folder/key"

unpack --architectures=armhf --include=busybox-static
cp "$tree/usr/bin/busybox" "$folder/busybox-armhf"

unpack --architectures=arm64 --include='?essential' --include="$(IFS=,; echo "${packages[*]}")" \
  --extract-hook="'$here/disk.sh' '$folder' record-packages"
kernel=$(ls "$tree/usr/lib/modules")
cp -L "$tree/boot/vmlinuz-$kernel" "$folder/vmlinuz"
cp "$tree/usr/bin/busybox" "$folder/"
configure
write_initrd
rm -f "$folder/disk.img"
truncate -s 4G "$folder/disk.new"
mkfs.ext4 -q -F -E lazy_itable_init=0 -d "$tree" "$folder/disk.new"
mv "$folder/disk.new" "$folder/disk.img"
rm -rf "$tree"
