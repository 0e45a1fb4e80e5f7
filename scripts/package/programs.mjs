// The list of what skep needs from a host, in the forms that the packages and set-up use. It needs no npm package.
import { readFileSync } from 'node:fs'

/**
 * @type {{
 *   architectures: string[],
 *   systems: { name: string, releases: string[] }[],
 *   programs: Record<string, import('#model/hosts/host-programs.js').HostProgram>,
 *   versions: Record<import('#model/hosts/host-versions.js').VersionName, import('#model/hosts/host-versions.js').HostVersion>,
 * }}
 */
const list = JSON.parse(readFileSync(new URL('../../src/model/hosts/host-programs.json', import.meta.url), 'utf8'))
export const { architectures } = list
const programs = Object.values(list.programs)
const versions = Object.entries(list.versions).map(([name, entry]) => ({ name, ...entry }))
/** The shared libraries that the packaged binaries are linked with. */
export const libraries = versions.filter(({ symbols }) => symbols)
/** @param {string[]} needs */
const withNeed = (...needs) => programs.filter(({ need }) => needs.includes(need))
const usual = withNeed('required', 'feature')
/** @param {string} word */
const quote = (word) => `'${word.replaceAll("'", `'\\''`)}'`
/** @param {string} name */
const readScript = (name) => readFileSync(new URL(name, import.meta.url), 'utf8')

/**
 * A package with its lowest usable version, so that apt still upgrades a host that works. preinst checks new hosts.
 * @param {string} name
 */
function relation(name) {
  const entry = versions.find(({ packages }) => packages.includes(name))
  return entry ? `${name} (>= ${entry.usableMin ?? entry.min})` : name
}

/**
 * Docker's package containerd.io provides runc, without a version, and takes it away when it is removed. So crun is always
 * installed, except on a release that is too old to have a usable one, which its conmon shows.
 */
const runtimeRelations = [`${relation('crun')} | conmon (<< ${list.versions.conmon.min})`, `${relation('crun')} | runc`]

/**
 * Entries for a field of Debian's control file, such as `haproxy (>= 2.6)` and `catatonit | tini`.
 * @param {string[]} needs
 */
export function debianRelations(...needs) {
  const linked = needs.includes('required')
    ? [...libraries.map(({ packages: [debian = ''] }) => relation(debian)), 'libgcc-s1']
    : []
  const others = withNeed(...needs).flatMap((program) =>
    program === list.programs.runtime ? runtimeRelations : program.packages.debian.map(relation).join(' | '),
  )
  return [...linked, ...others]
}

/**
 * The packages that every host of a distribution should have.
 * @param {string} distribution
 */
export function usualPackages(distribution) {
  return [
    ...new Set(
      usual.map(({ packages }) => (new Map(Object.entries(packages)).get(distribution) ?? packages.debian)[0]),
    ),
  ]
}

/**
 * Shell code that defines `has_file` and `each_missing_program COMMAND`. The command gets four arguments: the Debian
 * package, a missing file's name, its purpose, and `required` if nothing can take its place, else `optional`.
 */
export function shellChecks() {
  const lines = usual.flatMap(({ need, purpose, files, setting, packages }) =>
    files.map((choices) => {
      const [debian = ''] = packages.debian
      const names = choices.map((file) => file.replace(/.*\//, ''))
      const level = need === 'required' && !setting ? 'required' : 'optional'
      const words = [debian, names.includes(debian) ? debian : (names[0] ?? ''), purpose, level]
      return `  has_file ${choices.map(quote).join(' ')} || "$1" ${words.map(quote).join(' ')}`
    }),
  )
  return `${readScript('has-file.sh')}\neach_missing_program() {\n${lines.join('\n')}\n}\n`
}

/** Shell code that defines `check_versions`, which check-versions.sh describes. */
export function shellVersionChecks() {
  const lines = versions
    .filter(({ command }) => command)
    .map(({ name, packages: [debian = ''], command = '', min, usableMin = min }) => {
      const program = programs.find(({ packages }) => packages.debian.includes(debian))
      const need = program === list.programs.runtime ? 'runtime' : (program?.need ?? 'required')
      return `  "$1" ${[name, debian, command, min, usableMin, need].map(quote).join(' ')}`
    })
  const systems = list.systems.map(({ name, releases }) => `${name} ${releases.join(' and ')}`).join(', and ')
  return `supported_systems=${quote(systems)}\neach_version() {\n${lines.join('\n')}\n}\n${readScript('check-versions.sh')}`
}

/** It runs before dpkg replaces a file. Its second argument is the version that the host had before (deb-preinst(5)). */
export const preinstScript = () => `#!/bin/sh
set -e
${shellVersionChecks()}
case $1 in
  install | upgrade) if [ -z "$2" ]; then check_versions new; else check_versions installed; fi ;;
esac
`
