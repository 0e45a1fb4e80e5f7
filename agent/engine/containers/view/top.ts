import { conflict, invalid } from '#base/errors.js'
import type { ContainerTopResponse } from '#model/engine-api/container.js'
import { exec } from '#sys/exec.js'
import { processesBeside } from '../../kernel/process.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { cgroupPath } from '../life/set-up.js'

/** The kernel accepts 128 KiB as one argument. */
const pidListCharactersMax = 100_000
/** Enough for all processes of a large host. */
const outputBytesMax = 64 * 1024 * 1024

/**
 * The container's processes in the output of the host's `ps` with these options, which must include the PID. Throws
 * `conflict` if it does not run, `invalid` for options that could do more than show processes.
 */
export async function topContainer(
  context: EngineContext,
  container: Container,
  psArgs: string,
): Promise<ContainerTopResponse> {
  if (!container.isUp) throw conflict(`container ${container.id} is not running`)
  const args = parsePsArgs(psArgs || '-ef')
  const pids = processesOf(context, container)
  if (pids.length === 0) throw conflict(`container ${container.id} is not running`)
  return selectProcesses(await listProcesses(args, pids), new Set(pids))
}

export function processesOf(context: EngineContext, container: Container): number[] {
  const { cgroups } = context
  if (!cgroups.mode.isForbidden) return cgroups.processes(cgroupPath(context, container))
  const { process } = container.record.state
  return process ? processesBeside(process.pid) : []
}

/** Splits the options of `ps`. Throws `invalid` for those that could show processes of the host. */
export function parsePsArgs(text: string): string[] {
  const args = text.trim().split(/\s+/)
  if (args.some((arg) => !/^[-a-zA-Z0-9_,.:=%]+$/.test(arg))) throw invalid(`invalid ps arguments: ${text}`)
  // Rows are selected by the column with this title, so no other column may have it.
  const renamed = args.map((arg) => /(\w+)=PID/.exec(arg)).find((found) => found && found[1] !== 'pid')
  if (renamed) throw invalid(`specifying "${renamed[0]}" is not allowed`)
  return args
}

/**
 * The output of `ps`. It may include other processes if `ps` has no option to omit them. If no process is given, it
 * shows the processes of the daemon's own user and terminal.
 */
async function listProcesses(args: readonly string[], pids: readonly number[]): Promise<string> {
  // Messages in English, and commands in full length.
  const options = { env: { ...process.env, LC_ALL: 'C.UTF-8', LANGUAGE: '' }, outputBytesMax }
  const list = pids.join(',')
  const quick = list.length > pidListCharactersMax ? undefined : await exec('ps', [...args, `-q${list}`], options)
  if (quick?.code === 0) return quick.stdout
  // One of its two reasons to refuse the list is that other processes were already selected.
  const isUnselected = !quick || quick.stderr.includes('forest')
  const result = await exec('ps', isUnselected ? [...args, '-e'] : args, options)
  // It also exits with 1 if there is nothing to show.
  if (result.code !== 0 && result.stderr.trim() !== '') throw invalid(`ps: ${result.stderr.trim()}`)
  return result.stdout
}

/** The rows of `ps` for these processes. Throws `invalid` without a PID column. */
export function selectProcesses(text: string, pids: ReadonlySet<number>): Required<ContainerTopResponse> {
  const [header = '', ...lines] = text.split('\n').filter((line) => line.trim() !== '')
  const Titles = header.trim().split(/\s+/)
  const pidColumn = Titles.indexOf('PID')
  if (pidColumn < 0) throw invalid("Couldn't find PID field in ps output; add it to the options: -o pid,...")
  let isOurs = false
  const Processes = lines.flatMap((line) => {
    const fields = line.trim().split(/\s+/)
    const pid = fields[pidColumn]
    // Threads follow their process, without its id.
    if (pid !== '-') isOurs = pids.has(Number(pid))
    // The last column is the command, which contains spaces.
    return isOurs ? [[...fields.slice(0, Titles.length - 1), fields.slice(Titles.length - 1).join(' ')]] : []
  })
  return { Titles, Processes }
}
