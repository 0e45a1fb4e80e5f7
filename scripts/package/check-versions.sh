# check_versions new|installed: prints the programs and libraries that are too old, and fails if skep must not be installed.
# A host that already has skep is refused only for versions with which containers fail or are unsafe.
check_versions() (
  PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/usr/libexec/podman:/usr/lib/podman
  state=$1 is_refused='' has_runtime='' has_old_runtime=''
  each_version check_version
  [ -n "$has_runtime" ] || [ -z "$has_old_runtime" ] || is_refused=1
  if ! getconf GNU_LIBC_VERSION >/dev/null 2>&1; then
    echo "skep: glibc is missing; install skep from source" >&2
    is_refused=1
  fi
  [ -n "$is_refused" ] || exit 0
  echo "skep: cannot be installed on this host. It supports $supported_systems." >&2
  exit 1
)

# check_version NAME PACKAGE COMMAND MIN USABLE_MIN NEED
check_version() {
  # apt may be about to install a program that is missing. After "version unknown", other numbers follow in later lines.
  found=$({ $3 || LC_ALL=C apt-cache policy "$2" | grep Candidate:; } 2>/dev/null |
    sed -n 1p | grep -Eo '[0-9]+(\.[0-9]+)+' | sed -n 1p)
  [ -n "$found" ] || return 0
  lowest=$5
  [ "$state" = installed ] || lowest=$4
  if is_older "$found" "$lowest"; then
    [ "$6" != required ] || is_refused=1
    [ "$6" != runtime ] || has_old_runtime=1
  elif [ "$6" = runtime ]; then
    has_runtime=1
  fi
  ! is_older "$found" "$4" || echo "skep: this host has $1 $found; install $1 $4 or later" >&2
}

is_older() { [ "$(printf '%s\n' "$1" "$2" | sort -V | sed -n 1p)" != "$2" ]; }
