// Prints the list of programs that skep needs, for shell scripts.
//   node scripts/host-programs.mjs checks     shell functions that find the missing and the old ones
//   node scripts/host-programs.mjs debian     the packages of a distribution: debian, fedora, suse, arch or alpine
import { shellChecks, shellVersionChecks, usualPackages } from './package/programs.mjs'

const [form = 'debian'] = process.argv.slice(2)
console.log(form === 'checks' ? shellChecks() + shellVersionChecks() : usualPackages(form).join(' '))
