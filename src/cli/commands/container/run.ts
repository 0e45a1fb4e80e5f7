import { invalid } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'
import { runSession, proxySignals, followSize, terminalSize, exitCodeOf } from '../../streams/session.js'
import { bodyOf, createContainer, pullFlags, withHelp } from './create.js'
import { createFlags, type CreateBody } from './create-flags.js'
import { detachKeysOf } from '../../options/configured.js'

const runFlags = {
  ...createFlags,
  ...pullFlags,
  pull: flag.string('When to download the image ("always", "missing", "never")', { default: 'missing' }),
  detach: flag.bool("Print the container's ID and return, leaving it running", { short: 'd' }),
  'detach-keys': flag.string('Keys that disconnect you and leave it running, in place of ctrl-p,ctrl-q'),
  'sig-proxy': flag.bool('Pass signals such as Ctrl-C on to the container', { default: true }),
} as const

type RunFlags = FlagValues<typeof runFlags>

export const run = verb({
  name: 'run',
  topLevel: 'run',
  summary: 'Start an image as a single container on this host',
  usage: 'IMAGE [COMMAND] [ARG...]',
  minArgs: 1,
  maxArgs: Infinity,
  interspersed: false,
  flags: runFlags,
  async run({ context, args, flags, given }) {
    if (flags.detach && flags.attach.length > 0)
      throw withHelp(invalid('conflicting options: cannot specify both --attach and --detach'), 'run', 125)
    const body = bodyOf(context, 'run', flags, given, args, flags.detach)
    if (body.AttachStdin && body.Tty && !context.stdin.isTTY) throw new ExitError(1, 'the input device is not a TTY')
    const size = body.Tty ? terminalSize(context) : undefined
    if (size) body.HostConfig.ConsoleSize = [size.rows, size.columns]
    let id: string
    try {
      id = await createContainer(context, body, flags)
    } catch (thrown) {
      throw withHelp(thrown, 'run', 125)
    }
    return flags.detach ? startDetached(context, id) : runAttached(context, id, body, flags)
  },
})

async function startDetached(context: Context, id: string): Promise<number> {
  try {
    await context.api.containers.start(id)
  } catch (thrown) {
    throw startFailure(thrown)
  }
  context.stdout.write(`${id}\n`)
  return 0
}

/** Starts a container, attached to it, and returns its exit code. `afterStart` runs while its output is shown. */
export async function runAttached(
  context: Context,
  id: string,
  body: Pick<CreateBody, 'AttachStdin' | 'AttachStdout' | 'AttachStderr' | 'Tty'>,
  flags: Pick<RunFlags, 'sig-proxy' | 'detach-keys' | 'rm'>,
  afterStart?: () => Promise<void>,
): Promise<number> {
  const { api } = context
  const {
    AttachStdin: stdin = false,
    AttachStdout: stdout = false,
    AttachStderr: stderr = false,
    Tty: tty = false,
  } = body
  using _signals = flags['sig-proxy'] ? proxySignals(context, id) : undefined
  const attached = stdin || stdout || stderr
  const keys = detachKeysOf(context, flags)
  const [attachment, wait] = await Promise.all([
    attached
      ? api.containers.attach(id, tty, {
          stream: true,
          stdin,
          stdout,
          stderr,
          ...(keys !== undefined && { detachKeys: keys }),
        })
      : undefined,
    // Wait before the start, because a short run could end before the request.
    api.containers.wait(id, flags.rm ? 'removed' : 'next-exit'),
  ])
  const session = attachment && runSession(context, attachment, { tty, stdin, stdout, stderr, detachKeys: keys })
  session?.catch(() => undefined)
  try {
    await api.containers.start(id)
  } catch (thrown) {
    attachment?.close()
    throw startFailure(thrown)
  }
  using _size = tty ? followSize(context, (size) => api.containers.resize(id, size)) : undefined
  if (!attached) {
    context.stdout.write(`${id}\n`)
    return 0
  }
  const [end] = await Promise.all([session, afterStart?.()])
  if (end === 'detached') return 0
  return exitCodeOf(context, await wait.exit)
}

function startFailure(thrown: unknown): ExitError {
  return withHelp(thrown, 'run', startFailureCode(errorText(thrown)))
}

/** The exit code of a failed start: 127 if the program does not exist, 126 if it cannot be run, otherwise 125. */
export function startFailureCode(text: string): number {
  if (/executable file (?:.* )?not found|no such file or directory/i.test(text)) return 127
  if (/permission denied|is a directory/i.test(text)) return 126
  return 125
}
