import { isAbsolute } from 'node:path'
import { flag } from '#base/flags.js'
import { invalid } from '#base/errors.js'
import { findComposeFiles } from '#compose/project.js'
import { containersOf, type ProjectContainer } from '../../compose/observed.js'
import { adviseRemoval } from '../../compose/on-stack/advice.js'
import { refuseOnStack, type DeployedStack } from '../../compose/on-stack/deployed.js'
import { removeContainers } from '../../compose/stop.js'
import { Report } from '../../compose/report.js'
import { isDryRun, rootFlags } from '../../compose/root-flags.js'
import { projectName, targets } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { removeNetworks } from './down.js'

const indexFlag = flag.int("Which of the service's containers, by its number")

interface Choice {
  index: number | undefined
  /** Also those that do not run. */
  all?: boolean
  /** The containers are the tasks of this stack. */
  stack?: DeployedStack | undefined
}

/** The running containers of a service by number, and then the containers of `run`. Throws if there is none. */
async function containersOfService(
  context: Context,
  service: string,
  { index, all = false, stack }: Choice,
): Promise<ProjectContainer[]> {
  if (stack) return (await import('../../compose/on-stack/tasks.js')).runningTasks(context, stack, service, index)
  const found = await containersOf(context.api, await projectName(context), { services: [service], oneOff: true })
  const chosen = found
    .filter((one) => (all || one.running) && (!index || (one.number === index && !one.oneOff)))
    .sort((a, b) => Number(a.oneOff) - Number(b.oneOff) || a.number - b.number)
  if (chosen.length === 0)
    throw new ExitError(1, `service ${JSON.stringify(service)} is not running${index ? ` container #${index}` : ''}`)
  return chosen
}

async function oneContainer(context: Context, service: string, choice: Choice): Promise<ProjectContainer> {
  return (await containersOfService(context, service, choice))[0] as ProjectContainer
}

/** For the requests about a task's container that a manager does not forward by itself. */
async function onNode(context: Context, node: ProjectContainer['node']): Promise<Context> {
  if (!node || isDryRun(context) || node.id === (await context.api.system.info()).Swarm?.NodeID) return context
  return Object.create(context, { api: { value: context.api.onNode(node.id) } }) as Context
}

/** The variables of `-e`. A name alone has the value of the environment or of `.env`, or is left out. */
export function variablesOf(context: Context, items: readonly string[]): string[] {
  const flags = rootFlags(context)
  if (items.every((item) => item.includes('='))) return [...items]
  const folder = flags['project-directory']
  const { environment } = findComposeFiles({
    cwd: process.cwd(),
    environment: context.environment,
    files: flags.file,
    envFiles: flags['env-file'],
    ...(folder !== undefined && { folder }),
  })
  return items.flatMap((item) => {
    const value = environment.get(item)
    return item.includes('=') ? item : value === undefined ? [] : `${item}=${value}`
  })
}

const exec = composeVerb({
  name: 'exec',
  summary: 'Start another process inside a container that runs',
  usage: 'SERVICE COMMAND [ARGS...]',
  minArgs: 2,
  maxArgs: Infinity,
  interspersed: false,
  flags: {
    detach: flag.bool('Start the command and return at once', { short: 'd' }),
    env: flag.list('Pass the variable NAME=VALUE to the process', { short: 'e' }),
    index: indexFlag,
    interactive: flag.bool('Let the process read standard input', { short: 'i', default: true, hidden: true }),
    'no-TTY': flag.bool('The old name of --no-tty', { hidden: true }),
    'no-tty': flag.bool('Give the process no terminal, as scripts and pipes need', { short: 'T' }),
    privileged: flag.bool('Run the command with all capabilities'),
    tty: flag.bool('Give the process a terminal', { short: 't', default: true, hidden: true }),
    user: flag.string('Run as USER or USER:GROUP, by name or number', { short: 'u' }),
    workdir: flag.string('Directory in which the command starts', { short: 'w' }),
  },
  onStack: 'tasks',
  async run({ context, args: [service = '', ...command], flags, stack }) {
    const { index } = flags
    const { id } = stack
      ? await (await import('../../compose/on-stack/new-version.js')).chooseTaskForCommand(
          context,
          stack,
          service,
          index,
        )
      : await oneContainer(context, service, { index })
    if (isDryRun(context)) return 0
    const wantsTty = flags.tty && !flags['no-tty'] && !flags['no-TTY'] && !flags.detach
    const tty = wantsTty && context.stdin.isTTY === true && context.stdout.isTTY === true
    const words = [
      ...(flags.detach ? ['--detach'] : flags.interactive ? ['--interactive'] : []),
      ...(tty ? ['--tty'] : []),
      ...(flags.privileged ? ['--privileged'] : []),
      ...variablesOf(context, flags.env).flatMap((text) => ['--env', text]),
      ...(flags.user === undefined ? [] : ['--user', flags.user]),
      ...(flags.workdir === undefined ? [] : ['--workdir', flags.workdir]),
    ]
    const { exec: containerExec } = await import('../container/exec.js')
    return containerExec.invoke(context, [...words, id, ...command], 'skep compose exec')
  },
})

const port = composeVerb({
  name: 'port',
  summary: "Show where on the host a service's port is published",
  usage: 'SERVICE [PRIVATE_PORT]',
  minArgs: 1,
  maxArgs: 2,
  flags: { index: indexFlag, protocol: flag.string('Protocol of the port ("tcp", "udp")', { default: 'tcp' }) },
  onStack: 'tasks',
  async run({ context, args: [service = '', target], flags, given, stack }) {
    const { name, summary } = await oneContainer(context, service, { index: flags.index, stack })
    const ports = [...(summary.Ports ?? [])].sort((a, b) => (a.PrivatePort ?? 0) - (b.PrivatePort ?? 0))
    const wanted = ports.filter(
      ({ PrivatePort: inside, Type: type }) =>
        (target === undefined || String(inside) === target) &&
        ((target === undefined && !given.has('protocol')) || type === flags.protocol),
    )
    const address = ({ IP: ip = '', PublicPort: outside = 0 }: (typeof ports)[number]): string =>
      `${ip.includes(':') ? `[${ip}]` : ip}:${outside}`
    const [first] = wanted
    if (target === undefined) {
      for (const one of wanted)
        context.stdout.write(`${one.PrivatePort ?? 0}/${one.Type ?? 'tcp'} -> ${address(one)}\n`)
      return
    }
    if (!first)
      throw new ExitError(
        1,
        `no port ${target}/${flags.protocol} for container ${name}: ${ports.map((one) => `${one.PrivatePort ?? 0}/${one.Type ?? 'tcp'}`).join(', ')}`,
      )
    context.stdout.write(`${address(first)}\n`)
  },
})

const cp = composeVerb({
  name: 'cp',
  summary: "Copy files into or out of a service's containers",
  usage: 'SERVICE:SRC_PATH DEST_PATH|- | SRC_PATH|- SERVICE:DEST_PATH',
  minArgs: 2,
  flags: {
    all: flag.bool('Count the containers of "compose run" too'),
    archive: flag.bool('Keep the owner and group of each file', { short: 'a' }),
    'follow-link': flag.bool('If the source is a symbolic link, copy what it points to', { short: 'L' }),
    index: indexFlag,
  },
  onStack: 'tasks',
  async run({ context, args: [source = '', destination = ''], flags, stack }) {
    // The container's own commands are loaded on demand, as in the others: all verbs of this noun load this file.
    const { cp: containerCp } = await import('../container/cp.js')
    const words = [...(flags.archive ? ['--archive'] : []), ...(flags['follow-link'] ? ['--follow-link'] : [])]
    const parts = (path: string): [string, string] | undefined => {
      const [, service, rest = ''] = /^([a-zA-Z0-9._-]+):(.*)$/.exec(path) ?? []
      return service === undefined || isAbsolute(path) ? undefined : [service, rest]
    }
    const copy = (from: string, to: string): Promise<number> =>
      isDryRun(context) ? Promise.resolve(0) : containerCp.invoke(context, [...words, from, to], 'skep compose cp')
    const [from, to] = [parts(source), parts(destination)]
    if (from && to) throw invalid('copying between services is not supported')
    if (!from && !to) throw invalid('unknown copy direction')
    if (stack) {
      const { copyOnStack } = await import('../../compose/on-stack/cp.js')
      const [key, path] = (from ?? to) as [string, string]
      const { index, archive, 'follow-link': followLink } = flags
      const local = from ? destination : source
      return copyOnStack(context, stack, { key, path, local, isUpload: !from, index, archive, followLink })
    }
    if (from) {
      const { id } = await oneContainer(context, from[0], { index: flags.index, all: true })
      return copy(`${id}:${from[1]}`, destination)
    }
    const [service, path] = to as [string, string]
    const found = await containersOfService(context, service, { index: flags.index, all: true })
    // Each replica gets the files.
    for (const { id, oneOff } of found) {
      if (oneOff && !flags.all && found.some((one) => !one.oneOff)) continue
      const code = await copy(source, `${id}:${path}`)
      if (code !== 0) return code
    }
    return 0
  },
})

const attach = composeVerb({
  name: 'attach',
  summary: 'Connect your terminal to the main process of a service',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    'detach-keys': flag.string('Keys that disconnect you and leave it running, in place of ctrl-p,ctrl-q'),
    index: indexFlag,
    'no-stdin': flag.bool('Only show output, and send no input'),
    'sig-proxy': flag.bool('Pass signals such as Ctrl-C on to the container', { default: true }),
  },
  onStack: 'tasks',
  async run({ context, args: [service = ''], flags, stack }) {
    const { id } = await oneContainer(context, service, { index: flags.index, stack })
    const keys = flags['detach-keys']
    const words = [
      ...(keys === undefined ? [] : ['--detach-keys', keys]),
      ...(flags['no-stdin'] ? ['--no-stdin'] : []),
      `--sig-proxy=${String(flags['sig-proxy'])}`,
      id,
    ]
    const { attach: containerAttach } = await import('../container/attach.js')
    return containerAttach.invoke(context, words, 'skep compose attach')
  },
})

const commit = composeVerb({
  name: 'commit',
  summary: "Save the files of a service's container as an image",
  usage: 'SERVICE [REPOSITORY[:TAG]]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    author: flag.string("Who to record as the image's author", { short: 'a' }),
    change: flag.list('Change a setting of the image with a Dockerfile line, such as "ENV MODE=test"', { short: 'c' }),
    index: indexFlag,
    message: flag.string("Comment for the image's history", { short: 'm' }),
    pause: flag.bool('Freeze the container while its files are read', { short: 'p', default: true }),
  },
  onStack: 'tasks',
  async run({ context, args: [service = '', reference], flags, stack }) {
    const { id, name, node } = await oneContainer(context, service, { index: flags.index, all: true, stack })
    const words = [
      ...(flags.author === undefined ? [] : ['--author', flags.author]),
      ...flags.change.flatMap((text) => ['--change', text]),
      ...(flags.message === undefined ? [] : ['--message', flags.message]),
      `--pause=${String(flags.pause)}`,
      id,
      ...(reference === undefined ? [] : [reference]),
    ]
    const report = new Report(context, 'commit')
    report.show(`Container ${name}`, 'Committing')
    const { commit: containerCommit } = await import('../container/export.js')
    const code = await containerCommit.invoke(await onNode(context, node), words, 'skep compose commit')
    report.show(`Container ${name}`, 'Committed', { details: node ? `on ${node.name}` : '' })
    return code
  },
})

const exportVerb = composeVerb({
  name: 'export',
  summary: "Pack the files of a service's container with tar",
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    index: indexFlag,
    output: flag.string('File that receives the archive (default: standard output)', { short: 'o' }),
  },
  onStack: 'tasks',
  async run({ context, args: [service = ''], flags, stack }) {
    const { id, name, node } = await oneContainer(context, service, { index: flags.index, all: true, stack })
    const report = new Report(context, 'export')
    report.show(`Container ${name}`, 'Exporting')
    const words = [...(flags.output === undefined ? [] : ['--output', flags.output]), id]
    const { exportVerb: containerExport } = await import('../container/export.js')
    const code = isDryRun(context)
      ? 0
      : await containerExport.invoke(await onNode(context, node), words, 'skep compose export')
    report.show(`Container ${name}`, 'Exported')
    return code
  },
})

const wait = composeVerb({
  name: 'wait',
  summary: 'Wait for the containers of services to exit',
  usage: 'SERVICE [SERVICE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: { 'down-project': flag.bool('Run "compose down" as soon as one container exits') },
  onStack: 'tasks',
  async run({ context, args, flags, stack }) {
    if (stack && flags['down-project']) refuseOnStack(stack, `Leave out --down-project. ${adviseRemoval(stack, [])}`)
    if (isDryRun(context)) throw invalid('wait is not supported in dry-run mode')
    const { api, stdout } = context
    const name = stack?.name ?? (await projectName(context))
    const all = stack
      ? (await targets(context, args, { stack })).containers
      : await containersOf(api, name, { services: args, oneOff: true })
    const running = all.filter((one) => one.running)
    // A container that has ended already counts if no other runs.
    const awaited = running.length > 0 ? running : all
    if (awaited.length === 0) throw invalid(`no containers for project ${JSON.stringify(name)}`)
    let last = 0
    const exits = awaited.map(async ({ id }) => {
      const { exit } = await api.containers.wait(id)
      const { StatusCode: code = 0 } = await exit
      stdout.write(`container ${JSON.stringify(id)} exited with status code ${code}\n`)
      last = code
    })
    if (!flags['down-project']) {
      await Promise.all(exits)
      return last
    }
    await Promise.race(exits)
    const code = last
    const report = new Report(context, 'down')
    await removeContainers(context, await containersOf(api, name, { oneOff: true }), report)
    await removeNetworks(context, name, report)
    return code
  },
})

export const insideVerbs = [exec, port, cp, attach, commit, exportVerb, wait]
