usage() {
  echo "usage: ./install.sh            install skep, or replace an older version
       ./install.sh remove     stop containers and remove the programs
       ./install.sh purge      remove containers, images, volumes and settings too" >&2
  exit 2
}
[ "$(id -u)" = 0 ] || { echo "install.sh: root is needed" >&2; exit 1; }
cd "$(dirname "$0")/files"
files() { find . ! -type d ! -path ./etc/skep/daemon.json | sed 's/^\.//'; }
report_missing() {
  if [ "$4" = required ]; then
    echo "install.sh: $2 is missing: install it first" >&2
    lacks_required=1
  else
    echo "install.sh: warning: $2 is missing: it is needed for $3" >&2
  fi
}
case "${1:-install}" in
  install)
    check_downgrade "$VERSION"
    old=
    [ ! -e /usr/lib/skep/skepd ] || old=older
    lacks_required=
    each_missing_program report_missing
    if [ -z "$old" ]; then check_versions new; else check_versions installed; fi
    [ -z "$lacks_required" ] || exit 1
    # This finds another CPU and an old libstdc++. It is left out on a file system that runs no programs.
    if [ -x usr/lib/skep/node ] && ! (cd usr/lib/skep && ./node -e 'try { require("lmdb") } catch ({ message }) { console.error(message); process.exit(1) }'); then
      echo "install.sh: the programs of this archive do not run on this host. skep supports $supported_systems." >&2
      exit 1
    fi
    # Replaced by renames: the programs may be running. In this order, the launcher skepd comes after skepd.js, so an
    # installation that is cut short leaves no launcher without a program.
    files | sort -r | while read -r path; do
      mkdir -p "$(dirname "$path")"
      cp -P ".$path" "$path.new"
      mv -f "$path.new" "$path"
    done
    mkdir -p /etc/skep
    [ -e /etc/skep/daemon.json ] || cp etc/skep/daemon.json /etc/skep/
    add_group
    store_code
    start_service "$old"
    ;;
  remove | purge)
    stop_service
    files | while read -r path; do rm -f "$path"; done
    rm -rf /usr/lib/skep /usr/share/doc/skep
    ! has_systemd || systemctl daemon-reload
    if [ "$1" = purge ]; then
      purge_host
    else
      clean_kernel
      say_what_stays './install.sh purge'
    fi
    ;;
  *) usage ;;
esac
