/** Finds the scheduled jobs that call Docker. It reads their words, and runs nothing. */
import { posix } from 'node:path'
import { listSome } from '#base/list-some.js'
import { plainLine } from '#base/plain-line.js'
import type { RemovalFacts } from '#model/hosts/docker-removal.js'
import type { JobFiles } from './job-files.js'
import { listScheduledJobs } from './scheduled-jobs.js'
import { listCommands } from './shell-commands.js'

const sentencesMax = 50
const usualPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
const dockerProgram = /^(?:\S*bin\/)?(docker(?:-compose)?)$/
/** In other languages than the shell's, a command is a string that begins with the program. */
const dockerInString = /["'`](?:[\w/]*bin\/)?(docker(?:-compose)?)["'`\s]/

/** The state of the search through one job. */
interface Search {
  files: JobFiles
  directory: string
  variables: Map<string, string>
  seen: Set<string>
  /** Whether the job's own line runs a program that cannot be found. */
  lacksProgram: boolean
}

export async function findDockerCalls(files: JobFiles): Promise<NonNullable<RemovalFacts['Jobs']>> {
  const [Breaks, Unknown]: [string[], string[]] = [[], []]
  for (const { name, command, directory, variables } of await listScheduledJobs(files)) {
    const known = new Map(Object.entries(variables))
    const search = { files, directory, variables: known, seen: new Set<string>(), lacksProgram: false }
    const call = await searchShell(search, command.split('\n'))
    if (call !== undefined) Breaks.push(`${name} calls ${call}. Change it to use skep, or remove it.`)
    else if (search.lacksProgram)
      Unknown.push(`${name} runs a script that was not found. Give it the script's full path, or remove it.`)
  }
  const unread = [...files.unread].map(([path, reason]) => `${path} (${reason})`)
  if (unread.length > 0) Unknown.unshift(`Could not search ${listSome(unread)} for scheduled calls of docker.`)
  return { Breaks: limitSentences(Breaks), Unknown: limitSentences(Unknown) }
}

function limitSentences(all: readonly string[]): string[] {
  const more = all.length - sentencesMax
  return [...all.slice(0, sentencesMax).map(plainLine), ...(more > 0 ? [`The same applies to ${more} more.`] : [])]
}

/** Returns the first call, such as `docker in /opt/dump.sh:3`. Without `script`, the lines are the job's own. */
async function searchShell(search: Search, lines: readonly string[], script?: string): Promise<string | undefined> {
  for (const [index, line] of lines.entries())
    for (const [program = '', ...args] of listCommands(line, search.variables)) {
      const docker = dockerProgram.exec(program)?.[1]
      if (docker !== undefined) return script === undefined ? docker : `${docker} in ${script}:${index + 1}`
      if (program === 'cd') search.directory = posix.resolve(search.directory, args[0] ?? '.')
      const paths = await locate(search, program, args, script)
      // A missing program with a full path is common, because the jobs of removed packages stay.
      if (paths.length === 0 && script === undefined && /^\.\.?\/|\$.*\//.test(program)) search.lacksProgram = true
      for (const path of paths) {
        const call = await searchScript(search, path)
        if (call !== undefined) return call
      }
    }
  return undefined
}

async function searchScript(search: Search, path: string): Promise<string | undefined> {
  if (search.seen.has(path)) return undefined
  search.seen.add(path)
  const lines = await search.files.readLines(path)
  const [first = ''] = lines
  const isShell = first.startsWith('#!') ? /sh\b/.test(first) : !/\.(py|pl|rb|php|m?js)$/.test(path)
  if (isShell) return searchShell({ ...search }, lines, path)
  // The programs of packages often name Docker only to find out whether they run in a container.
  if (/^(\/usr)?\/(s?bin|lib\w*|share)\//.test(path)) return undefined
  const calls = lines.map((line) => (/^(#|\/\/)/.test(line) ? undefined : dockerInString.exec(line)?.[1]))
  const index = calls.findIndex(Boolean)
  return index < 0 ? undefined : `${calls[index]} in ${path}:${index + 1}`
}

/** The files that a command runs. */
async function locate(search: Search, program: string, args: string[], script?: string): Promise<string[]> {
  const { files, directory, variables } = search
  // The directories of cron itself are listed as jobs.
  if (posix.basename(program) === 'run-parts')
    return files.listAll(args.filter((one) => /^\/(?!etc\/(cron\.\w+ly|periodic)\b)/.test(one)))
  // An unknown variable at the start of a path mostly stands for the script's own directory.
  const path = script === undefined ? program : program.replace(/^\$[^/]*\//, './')
  if (!/^[\p{L}\d_./][^$*]*$/u.test(path)) return []
  const onPath = path.includes('/') ? [] : `${variables.get('PATH') ?? ''}:${usualPath}`.split(':')
  const folders = [...onPath.filter(posix.isAbsolute), directory, ...(script ? [posix.dirname(script)] : [])]
  for (const candidate of new Set(folders.map((folder) => posix.resolve(folder, path))))
    if (await files.isFile(candidate)) return [candidate]
  return []
}
