# has_file CHOICE...: whether one of them is installed. A choice is a program's name or a path pattern.
has_file() (
  # skepd searches these directories too.
  PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/usr/libexec/podman:/usr/lib/podman
  # Patterns are expanded, but not split at blanks.
  IFS=
  for choice in "$@"; do
    case $choice in
      /*) for path in $choice; do [ ! -f "$path" ] || exit 0; done ;;
      *) [ ! -f "$(command -v "$choice")" ] || exit 0 ;;
    esac
  done
  exit 1
)
