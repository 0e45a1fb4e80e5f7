/** Lists the cron jobs and systemd timers of a host. The formats are those of crontab(5) and systemd.timer(5). */
import { posix } from 'node:path'
import type { JobFiles } from './job-files.js'

export interface ScheduledJob {
  /** Begins a sentence. It never quotes the command, which may hold a password. */
  name: string
  command: string
  /** Where the command starts. */
  directory: string
  variables: Record<string, string>
}

/** Debian, SUSE, Red Hat and Alpine each keep the crontabs of users elsewhere. */
const userTableFolders = ['/var/spool/cron/crontabs', '/var/spool/cron/tabs', '/var/spool/cron', '/etc/crontabs']
const scriptFolders = [
  ...['hourly', 'daily', 'weekly', 'monthly', 'yearly'].map((period) => `/etc/cron.${period}`),
  ...['15min', 'hourly', 'daily', 'weekly', 'monthly'].map((period) => `/etc/periodic/${period}`),
]
/** An earlier directory overrides a later one. */
const unitRoots = ['/etc/systemd', '/run/systemd', '/usr/local/lib/systemd', '/usr/lib/systemd', '/lib/systemd']
const transientUnits = '/run/systemd/transient'
/** No cron runs hidden files, or the leftovers of editors and package managers. */
const ignoredName = /^\.|~$|\.(dpkg-\w+|rpm\w+|swp)$/

const fieldsBeforeCommand = {
  system: /^(?:@\w+|(?:\S+\s+){4}\S+)\s+(?<user>\S+)\s+/,
  user: /^(?:@\w+|(?:\S+\s+){4}\S+)\s+/,
  anacron: /^(?:\S+\s+){3}/,
}

type Homes = ReadonlyMap<string, string>

export async function listScheduledJobs(files: JobFiles): Promise<ScheduledJob[]> {
  const accounts = (await files.readLines('/etc/passwd')).map((line) => line.split(':'))
  const homes = new Map(accounts.map((fields) => [fields[0] ?? '', fields[5] || '/']))
  const listIn = async (folders: readonly string[]): Promise<string[]> =>
    (await files.listAll(folders)).filter((path) => !ignoredName.test(posix.basename(path)))
  const jobs = await readTable(files, '/etc/anacrontab', 'anacron', homes)
  for (const path of ['/etc/crontab', ...(await listIn(['/etc/cron.d']))])
    jobs.push(...(await readTable(files, path, 'system', homes)))
  for (const path of await listIn(userTableFolders)) jobs.push(...(await readTable(files, path, 'user', homes)))
  const variables = { HOME: homes.get('root') ?? '/root' }
  for (const path of await listIn(scriptFolders))
    jobs.push({ name: `A cron job in ${posix.dirname(path)}`, command: `'${path}'`, directory: '/', variables })

  const foldersOf = (kind: string): string[] => unitRoots.map((root) => `${root}/${kind}`)
  jobs.push(...(await listTimers(files, [transientUnits, ...foldersOf('system')], variables.HOME, '')))
  for (const home of new Set(homes.values())) {
    const own = posix.join(home, '.config/systemd/user')
    if ((await files.listAll([own])).length > 0)
      jobs.push(...(await listTimers(files, [own, ...foldersOf('user')], home, ` of ${home}`)))
  }
  return jobs
}

async function readTable(
  files: JobFiles,
  path: string,
  format: keyof typeof fieldsBeforeCommand,
  homes: Homes,
): Promise<ScheduledJob[]> {
  const assigned: Record<string, string> = {}
  return (await files.readLines(path)).flatMap((line, index) => {
    const [, key, value = ''] = /^(\w+)\s*=\s*["']?([^"']*)/.exec(line) ?? []
    if (key !== undefined) assigned[key] = value
    const fields = key === undefined && !line.startsWith('#') && fieldsBeforeCommand[format].exec(line)
    if (!fields) return []
    const user = fields.groups?.user ?? (format === 'user' ? posix.basename(path) : 'root')
    const variables = { HOME: homes.get(user) ?? '/', ...assigned }
    const command = line.slice(fields[0].length)
    return { name: `The cron job at ${path}:${index + 1}`, command, directory: variables.HOME, variables }
  })
}

/** Lists the timers that are enabled, or that `systemd-run` has made. */
async function listTimers(files: JobFiles, folders: string[], home: string, owner: string): Promise<ScheduledJob[]> {
  const units = await files.listAll(folders)
  const wanting = units.filter((path) => /\.(wants|requires)$/.test(path))
  const enabled = [...units.filter((path) => path.startsWith(transientUnits)), ...(await files.listAll(wanting))]
  const jobs: ScheduledJob[] = []
  for (const timer of new Set(enabled.filter((path) => path.endsWith('.timer')).map((path) => posix.basename(path)))) {
    const ofTimer = await readUnit(files, units, timer, home)
    if (ofTimer.size === 0) continue
    const unit = await readUnit(files, units, ofTimer.get('Unit')?.at(-1) ?? timer.replace(/timer$/, 'service'), home)
    const commands = [...unit].flatMap(([key, values]) => (key.startsWith('Exec') ? values : []))
    const exports = (unit.get('Environment') ?? []).map((pairs) => `export ${pairs}`)
    jobs.push({
      name: `The timer ${timer}${owner}`,
      command: [...exports, ...commands.map((one) => one.replace(/^[-@:+!|]+/, ''))].join('\n'),
      directory: unit.get('WorkingDirectory')?.at(-1)?.replace(/^-/, '').replace(/^~/, home) ?? (owner ? home : '/'),
      variables: { HOME: home },
    })
  }
  return jobs
}

/** Returns the values of each key, from the unit or its template, and from their drop-in files. */
async function readUnit(files: JobFiles, units: string[], name: string, home: string): Promise<Map<string, string[]>> {
  const instance = /@(.*)\./.exec(name)?.[1] ?? ''
  const names = [...new Set([name, name.replace(/@.*\./, '@.')])]
  const findAll = (suffix: string): string[] =>
    names.flatMap((one) => units.filter((path) => path.endsWith(`/${one}${suffix}`)))
  const dropIns = (await files.listAll(findAll('.d').reverse())).filter((path) => path.endsWith('.conf'))
  const values = new Map<string, string[]>()
  for (const path of [...findAll('').slice(0, 1), ...dropIns]) {
    const text = (await files.readLines(path)).join('\n').replaceAll('\\\n', ' ')
    for (const [, key = '', value = ''] of text.matchAll(/^(\w+) *= *(.*)/gm)) {
      const expanded = value.replace(/%[hiI]/g, (specifier) => (specifier === '%h' ? home : instance))
      // An empty value resets the list.
      values.set(key, value === '' ? [] : [...(values.get(key) ?? []), expanded])
    }
  }
  return values
}
