#!/usr/bin/env bash
# Unpacks from Debian 13 the files of the images that the lab and the demo use instead of Docker Hub's, into
# DIRECTORY/IMAGE. Each has only what its programs need, because every lab loads it.
# test/support/images/application-images.ts adds the entrypoints. A second run does nothing.
#
#   scripts/fetch-application-images.sh DIRECTORY [IMAGE...]    without names, all images
set -euo pipefail
declare -A packages_of=(
  [python]="python3.13-minimal gunicorn $(echo python3-{pip,django,asgiref,sqlparse,gunicorn,packaging,psycopg2,redis})"
  [wordpress]="apache2-bin libapache2-mod-php8.4 $(echo php8.4-{common,mysql,opcache}) php-getid3 wordpress wordpress-theme-twentytwentyfive"
  [mariadb]="mariadb-server-core mariadb-client-core"
  [postgres]="postgresql-17 postgresql-client-17"
  [redis]="redis-server redis-tools"
)
directory=$(realpath -m "$1")
shift
[ $# -gt 0 ] || set -- "${!packages_of[@]}"
stamp=$(sha256sum <"$0")
missing=()
wanted=(busybox media-types tzdata)
for name in "$@"; do
  [ "$(cat "$directory/$name.stamp" 2>/dev/null)" != "$stamp" ] || continue
  missing+=("$name")
  wanted+=(${packages_of[$name]:?there is no image $name})
done
[ ${#missing[@]} -gt 0 ] || exit 0

echo "==> making images from Debian 13's packages, which takes up to a minute: ${missing[*]}"
umask 022
mkdir -p "$directory"
draft=$(mktemp -d "$directory/partial.XXXXXX")
trap 'rm -rf "$draft"' EXIT
root=$draft/root
bash "$(dirname "$0")/unpack-debian.sh" trixie "$root" "${wanted[@]}"

libraries=$(dirname "$root"/usr/lib/*/libc.so.6)
linker=$(echo "$libraries"/ld-linux*.so.*)
run() { "$linker" --library-path "$libraries" "$@"; }

# Absolute links would lead to this machine's files.
find "$root" -type l \( -lname '/*' -o -xtype l \) -delete

# copy_image NAME PATH...: copies the paths, busybox, and the libraries of all programs among them.
copy_image() {
  local image=$draft/$1 file
  mkdir -p "$image"/{bin,lib64,"lib/${libraries##*/}"}
  (cd "$root" && cp -rL --parents "${@:2}" "$image")
  cp "$root/usr/bin/busybox" "$image/bin"
  { find "$image/bin" "$image/usr" -type f \( -name '*.so' -o -path '*bin/*' \) | while read -r file; do
    run --list "$file" 2>/dev/null || true
  done; } | grep -o "$libraries/[^ ]*" | sort -u | xargs cp -t "$image/lib/${libraries##*/}"
  # The C library loads this one when a thread ends.
  cp "$libraries/libgcc_s.so.1" "$image/lib/${libraries##*/}"
  # Programs for amd64 name the first path, and those for arm64 the second.
  cp "$linker" "$image/lib64"
  cp "$linker" "$image/lib"
}

make_python() {
  cd "$root/usr/lib"
  packages=python3/dist-packages
  rm -r python3.13/{EXTERNALLY-MANAGED,pydoc_data,test} $packages/django/contrib
  find $packages/django/conf/locale -mindepth 1 -maxdepth 1 -type d ! -name en -exec rm -r {} +
  # PyPI has the same module with its libraries under this name, which projects on the slim image ask for.
  metadata=$(echo $packages/psycopg2-*.egg-info)
  sed -i 's/^Name: psycopg2$/&-binary/' "$metadata/PKG-INFO"
  mv "$metadata" "${metadata/psycopg2/psycopg2_binary}"
  copy_image python usr/bin/{python3.13,pip,gunicorn} usr/lib/python3.13 usr/lib/$packages usr/share/zoneinfo/UTC etc/mime.types
  mv "$draft"/python/usr/bin/python3{.13,}
  # Each module is replaced by its compiled form, so that Python starts quickly and the image has half as many files.
  PYTHONHOME=$root/usr run "$root/usr/bin/python3.13" -s -m compileall -qb -s "$draft/python" -p / "$draft/python/usr/lib"
  find "$draft/python" -name '*.py' -delete
}

make_wordpress() {
  cd "$root/usr/share/wordpress"
  rm -r wp-config.php wp-content/plugins/akismet wp-{admin,includes}/images wp-admin/css wp-includes/js/tinymce
  # No test opens WordPress in a browser. PHP itself reads the loader of emojis.
  find . -type f \( -name '*.js' -o -name '*-rtl*.css' -o -name '*.woff2' -o -name '*.webp' \) ! -name 'wp-emoji-loader*' -delete
  cd "$root"
  copy_image wordpress usr/sbin/apache2 usr/lib/apache2/modules/{libphp8.4,mod_{mpm_prefork,authz_core,dir,mime}}.so \
    usr/lib/php/*/{ctype,fileinfo,mysqli,mysqlnd,opcache}.so usr/share/wordpress usr/share/zoneinfo/UTC etc/mime.types
}

make_mariadb() {
  cd "$root"
  copy_image mariadb usr/sbin/mariadbd usr/bin/{mariadb-install-db,my_print_defaults} usr/share/mariadb/{english,*.sql}
}

make_postgres() {
  cd "$root"
  copy_image postgres usr/lib/postgresql/17/lib/{plpgsql,dict_snowball}.so usr/share/postgresql/17/{*.*,extension/plpgsql*,timezonesets,tsearch_data} \
    usr/lib/postgresql/17/bin/{postgres,initdb,psql,vacuumdb,pg_{upgrade,ctl,controldata,resetwal,dump,dumpall,restore,isready}} usr/share/zoneinfo/UTC
}

make_redis() {
  copy_image redis usr/bin/redis-{server,cli}
}

for name in "${missing[@]}"; do
  "make_$name"
  rm -rf "${directory:?}/$name"
  mv "$draft/$name" "$directory"
  echo "$stamp" >"$directory/$name.stamp"
done
