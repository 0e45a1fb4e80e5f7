import type { GlobalFlagValues } from '#client/config/contexts/endpoint.js'
import { warnOnce } from '#compose/dotenv.js'
import type { ProjectOptions } from '#compose/project.js'
import { readTextStream } from '#sys/read-text.js'
import type { Context } from '../context.js'
import { isRemote, remoteFiles } from './remote/fetch.js'
import { rootFlags } from './root-flags.js'

type Sources = Required<Pick<ProjectOptions, 'stdin' | 'remote'>>

/** A command may read its project twice, but its input only once. All contexts of a command share the key. */
const sourcesByCommand = new WeakMap<GlobalFlagValues, Sources>()

function sourcesOf(context: Context): Sources {
  let input: Promise<string> | undefined
  const sources = sourcesByCommand.get(context.globals) ?? {
    stdin: () => (input ??= readTextStream(context.stdin, 'standard input')),
    remote: remoteFiles(context),
  }
  sourcesByCommand.set(context.globals, sources)
  return sources
}

/** How the flags, the environment and the directory say that the project is read. It fetches remote files. */
export async function projectOptionsOf(context: Context): Promise<ProjectOptions> {
  const flags = rootFlags(context)
  const { environment, stderr } = context
  const folder = flags['project-directory']
  const name = flags['project-name']
  const { stdin, remote } = sourcesOf(context)
  return {
    cwd: process.cwd(),
    environment,
    home: environment['HOME'],
    files: await Promise.all(flags.file.map(async (file) => (await remote(file)) ?? file)),
    remote,
    envFiles: flags['env-file'],
    profiles: flags.profile,
    allResources: flags['all-resources'],
    ...(folder !== undefined && { folder }),
    ...(name !== undefined && { name }),
    ...(isRemote(flags.file[0] ?? '') && { namedAfter: folder ?? process.cwd() }),
    interpolate: true,
    resolvePaths: true,
    stdin,
    onMissing: (variable) => stderr.write(`The "${variable}" variable is not set. Defaulting to a blank string.\n`),
    warn: warnOnce((sentence) => stderr.write(`WARNING: ${sentence}\n`)),
  }
}
