import { invalid, unavailable } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { environmentOf } from '../../options/key-value.js'
import { runSession, followSize, terminalSize } from '../../streams/session.js'
import { detachKeysOf } from '../../options/configured.js'
import { pickTask } from '../service/running-task.js'
import { onContainerOrService } from './meant-service.js'

export const execFlags = {
  detach: flag.bool('Start the command and return at once', { short: 'd' }),
  'detach-keys': flag.string('Keys that disconnect you and leave it running, in place of ctrl-p,ctrl-q'),
  env: flag.list('Pass the variable NAME=VALUE to the process', { short: 'e' }),
  'env-file': flag.list('Take variables from this file, one NAME=VALUE a line'),
  interactive: flag.bool('Let the process read standard input', { short: 'i' }),
  privileged: flag.bool('Run the command with all capabilities'),
  tty: flag.bool('Give the process a terminal', { short: 't' }),
  user: flag.string('Run as USER or USER:GROUP, by name or number', { short: 'u' }),
  workdir: flag.string('Directory in which the command starts', { short: 'w' }),
} as const

export const exec = verb({
  name: 'exec',
  topLevel: 'exec',
  summary: 'Start another process inside a container that runs',
  details:
    'A name that no container has stands for a service, such as "web" in the directory of a stack. As with "skep compose exec", the command then gets your input, and a terminal if you have one.',
  usage: 'CONTAINER|SERVICE COMMAND [ARG...]',
  minArgs: 2,
  maxArgs: Infinity,
  interspersed: false,
  flags: execFlags,
  run: ({ context, args: [ref = '', ...command], flags, given }) =>
    onContainerOrService(
      context,
      ref,
      () => runExec(context, ref, command, flags),
      async ({ service, own }) => {
        const { chooseTaskForCommand } = await import('../../compose/on-stack/new-version.js')
        const task = own
          ? (await chooseTaskForCommand(context, own.stack, own.key)).id
          : await pickTask(context, service.Spec?.Name ?? ref)
        const interactive = flags.interactive || !given.has('interactive')
        const wantsTty = given.has('tty') ? flags.tty : !given.has('interactive') && !flags.detach
        // A terminal would change the bytes of a dump on their way in or out.
        const tty = wantsTty && context.stdin.isTTY === true && context.stdout.isTTY === true
        return runExec(context, task, command, { ...flags, interactive, tty })
      },
    ),
})

/** Runs a command in a container and returns its exit code. */
export async function runExec(
  context: Context,
  ref: string,
  command: string[],
  flags: FlagValues<typeof execFlags>,
): Promise<number> {
  const { api } = context
  const { detach, tty, interactive } = flags
  if (command.length === 0) throw invalid('exec needs a command')
  if (!detach && interactive && tty && !context.stdin.isTTY) throw new ExitError(1, 'the input device is not a TTY')
  // Report a missing container before anything else.
  const { Id: container = ref } = await api.containers.inspect(ref, { task: true })
  const size = tty ? terminalSize(context) : undefined
  const keys = detachKeysOf(context, flags)
  const id = await api.exec.create(container, {
    Cmd: command,
    Tty: tty,
    AttachStdin: !detach && interactive,
    AttachStdout: !detach,
    AttachStderr: !detach,
    Privileged: flags.privileged,
    Env: environmentOf(flags['env-file'], flags.env, context.environment),
    ...(flags.user !== undefined && { User: flags.user }),
    ...(flags.workdir !== undefined && { WorkingDir: flags.workdir }),
    ...(keys !== undefined && { DetachKeys: keys }),
    ...(size && { ConsoleSize: [size.rows, size.columns] as [number, number] }),
  })
  if (detach) {
    await api.exec.startDetached(id, tty)
    return 0
  }
  const attachment = await api.exec.start(id, {
    tty,
    ...(size && { consoleSize: [size.rows, size.columns] as [number, number] }),
  })
  using _size = tty ? followSize(context, (one) => api.exec.resize(id, one)) : undefined
  const end = await runSession(context, attachment, {
    tty,
    stdin: interactive,
    stdout: true,
    stderr: true,
    detachKeys: keys,
  })
  if (end === 'detached') return 0
  // The output also ends if the connection is cut.
  const { ExitCode: code } = await api.exec.inspect(id)
  if (code === null)
    throw unavailable(`the connection to ${context.host} ended before the command did: it may still run in ${ref}`)
  return code
}
