// The shell scripts that install, replace and remove the packages.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { preinstScript, shellChecks, shellVersionChecks } from './programs.mjs'

/** The control group above the containers of a daemon with the default exec root. */
const cgroup = `skep-${createHash('sha256').update('/run/skep').digest('hex').slice(0, 8)}`

/** @param {string} name */
const read = (name) => readFileSync(join(import.meta.dirname, name), 'utf8')

/**
 * @param {string} version
 * @param {string} body
 */
const script = (version, body) =>
  `#!/bin/sh\nset -e\nCGROUP=${cgroup}\nVERSION=${version}\n${read('service.sh')}\n${read('downgrade.sh')}\n${body}\n`

/** @param {string} version */
export const debianScripts = (version) => ({
  preinst: preinstScript(),
  postinst: script(version, 'if [ "$1" = configure ]; then add_group; store_code; start_service "$2"; fi'),
  prerm: script(version, 'if [ "$1" = remove ]; then stop_service; remove_code; else check_replacement "$@"; fi'),
  postrm: script(
    version,
    'case "$1" in\n  remove)\n    ! has_systemd || systemctl daemon-reload\n    clean_kernel\n    say_what_stays "apt purge skep"\n    ;;\n  purge) purge_host ;;\nesac',
  ),
})

/**
 * `install.sh` of the tar archive.
 * @param {string} version
 */
export const archiveScript = (version) =>
  script(version, `${shellChecks()}\n${shellVersionChecks()}\n${read('install.sh')}`)
