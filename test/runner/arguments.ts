import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { selectJobs, type Selection } from './selection.js'
import { knownNames, root } from './suites.js'

const usage = `Usage: npm test -- [OPTIONS] [GROUP | SUITE | FILE | DIRECTORY]...

Groups:
  quick   Types, lint, format and the lightest unit tests
  short   The default: most unit tests and simulations, and the main path of each feature
  gate    What CI runs: short, the other unit and kernel tests, the tutorial, an undo, a recovery and an upgrade
  long    What short leaves out
  all     The whole suite, but for host and arm64. It resumes, as with --resume .cache/passes.txt
Suites: ${knownNames.join(' ')}

  --parallel N       Run N files at once
  --within SECONDS   End after this time, and fail the files that have not ended
  --continue         Add to the results of the last run, and leave out the files that it has run
  --resume FILE      Note each pass in FILE, and run only the test files that have not passed with the same source
  --record           Write the files' times to test/runner/times.txt`

export interface Arguments extends Selection {
  parallel: number | undefined
  withinSeconds: number | undefined
  continues: boolean
  resumeFile: string | undefined
  records: boolean
}

/** Ends the process with the usage if an argument is wrong. */
export function readArguments(args: string[]): Arguments {
  try {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: {
        parallel: { type: 'string' },
        within: { type: 'string' },
        continue: { type: 'boolean' },
        resume: { type: 'string' },
        record: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    })
    if (values.help) {
      console.log(usage)
      process.exit(0)
    }
    return {
      ...selectJobs(positionals.length > 0 ? positionals : ['short'], { isRoot: process.getuid?.() === 0 }),
      parallel: readCount('--parallel', values.parallel),
      withinSeconds: readCount('--within', values.within),
      continues: values.continue ?? false,
      resumeFile: values.resume ?? (positionals.includes('all') ? join(root, '.cache/passes.txt') : undefined),
      records: values.record ?? false,
    }
  } catch (thrown) {
    console.error(`${(thrown as Error).message}\n\n${usage}`)
    return process.exit(2)
  }
}

function readCount(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (!/^[1-9]\d{0,5}$/.test(text)) throw new Error(`${flag} needs a whole number from 1 to 999999, not '${text}'`)
  return Number(text)
}
