# Sourced in the repository's root. Puts the Node.js that the packages ship first in PATH, so that labs run what users run.
# If .cache belongs to another user, the set-up says what to do.
if [ "$(uname)" = Linux ] && mkdir -p .cache 2>/dev/null && [ -w .cache ]; then
  package_node=$(node --input-type=module -e "
    import { downloadNode, packageNodeVersion } from './scripts/download-node.mjs'
    console.log = console.error
    process.stdout.write(downloadNode(process.cwd() + '/.cache', packageNodeVersion, process.arch))") || {
    echo "Cannot download the Node.js of skep's packages. It comes from npm's registry: check that npm reaches it." >&2
    exit 1
  }
  # That program needs glibc.
  if "$package_node" --version >/dev/null 2>&1; then
    export PATH="$(dirname "$package_node"):$PATH"
  else
    echo "warning: the Node.js of skep's packages does not run on this system, so $(node --version) is used" >&2
  fi
fi
