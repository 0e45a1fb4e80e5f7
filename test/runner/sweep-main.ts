// Removes the labs and ends the guests that killed tests have left behind. The arguments are the suites that have run.
import { Guest } from '../host/guest.js'
import { Lab } from '../lab/lab.js'

const suites = process.argv.slice(2)
await Lab.sweep()
// The guests of other suites may belong to a run that goes on.
if (suites.includes('host')) for (const number of [1, 2] as const) await new Guest(number).kill()
if (suites.includes('arm64')) await new Guest(1, 'arm64').kill()
