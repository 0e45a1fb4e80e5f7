// The list of programs that skep needs, in the forms that the packages and set-up use. It needs no npm package.
import { readFileSync } from 'node:fs'

/** src/model/hosts/host-programs.ts describes the fields. */
const programs = Object.values(
  JSON.parse(readFileSync(new URL('../../src/model/hosts/host-programs.json', import.meta.url), 'utf8')),
)
const withNeed = (...needs) => programs.filter(({ need }) => needs.includes(need))
const usual = withNeed('required', 'feature')
const quote = (word) => `'${word.replaceAll("'", `'\\''`)}'`

/** Entries for a field of Debian's control file, such as `haproxy (>= 2.6)` and `catatonit | tini`. */
export function debianRelations(...needs) {
  return withNeed(...needs).map(({ packages, versionMin }) =>
    packages.debian.map((name) => (versionMin ? `${name} (>= ${versionMin})` : name)).join(' | '),
  )
}

/** The packages that every host of a distribution should have. */
export function usualPackages(distribution) {
  return [...new Set(usual.map(({ packages }) => (packages[distribution] ?? packages.debian)[0]))]
}

/**
 * Shell code that defines `has_file` and `each_missing_program COMMAND`. The command gets four arguments: the Debian
 * package, a missing file's name, its purpose, and `required` if nothing can take its place, else `optional`.
 */
export function shellChecks() {
  const lines = usual.flatMap(({ need, purpose, files, setting, packages }) =>
    files.map((choices) => {
      const [debian] = packages.debian
      const names = choices.map((file) => file.replace(/.*\//, ''))
      const level = need === 'required' && !setting ? 'required' : 'optional'
      const words = [debian, names.includes(debian) ? debian : names[0], purpose, level]
      return `  has_file ${choices.map(quote).join(' ')} || "$1" ${words.map(quote).join(' ')}`
    }),
  )
  const hasFile = readFileSync(new URL('has-file.sh', import.meta.url), 'utf8')
  return `${hasFile}\neach_missing_program() {\n${lines.join('\n')}\n}\n`
}
