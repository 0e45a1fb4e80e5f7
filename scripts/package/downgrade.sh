# Keeps a manager from getting a release that is too old for its swarm. It needs own_skep of service.sh.

# The daemon may have got its data root by a flag. If it is stopped, only its settings can tell.
data_root() {
  root=$([ -n "$DPKG_ROOT" ] || own_skep info --format '{{.DockerRootDir}}' 2>/dev/null) || root=
  [ -n "$root" ] ||
    root=$(cat "$DPKG_ROOT/etc/skep/daemon.json" 2>/dev/null | tr -d '\r\n' | sed -n 's/.*"data-root"[[:space:]]*:[[:space:]]*"\([^"]*\)".*/\1/p')
  echo "$DPKG_ROOT${root:-/var/lib/skep}"
}

# Whether version $1 is release $2 or a later one.
is_at_least() { [ "$(printf '%s\n%s\n' "${1%%[!0-9.]*}" "$2" | sort -V | head -n 1)" = "$2" ]; }

# Fails if skep $1 may not manage this host's swarm. src/node/release-record.ts writes the file, on managers only.
check_downgrade() {
  record=$(data_root)/swarm/raft/release-min
  [ -r "$record" ] || return 0
  read -r needed <"$record" || return 0
  ! is_at_least "$1" "$needed" || return 0
  echo "skep $1 cannot be installed: this host is a manager, and its swarm needs $needed or later." >&2
  echo "Nothing was changed. Keep the installed release, or see /usr/share/doc/skep/docs/operate/upgrade.md#go-back." >&2
  return 1
}

# For prerm, with its arguments (deb-prerm(5)). $VERSION is the release of the package that the script belongs to.
check_replacement() {
  case $1 in
    upgrade) is_at_least "$2" "$VERSION" || check_downgrade "$2" ;;
    # After a failed prerm, dpkg asks the prerm of the incoming package, and goes on if that succeeds (Debian Policy, 6.6).
    failed-upgrade) check_downgrade "$VERSION" ;;
  esac
}
