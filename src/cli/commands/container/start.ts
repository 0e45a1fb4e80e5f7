import { invalid } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'
import { runSession, proxySignals, followSize, exitCodeOf } from '../../streams/session.js'
import { detachKeysOf } from '../../options/configured.js'

const startFlags = {
  attach: flag.bool("Show the container's output, and pass signals on to it", { short: 'a' }),
  'detach-keys': flag.string('Keys that disconnect you and leave it running, in place of ctrl-p,ctrl-q'),
  interactive: flag.bool('Send your input to the container', { short: 'i' }),
} as const

export const start = verb({
  name: 'start',
  topLevel: 'start',
  summary: 'Run containers that were created or stopped earlier',
  usage: 'CONTAINER [CONTAINER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: startFlags,
  async run({ context, args, flags }) {
    if (flags.attach || flags.interactive) {
      if (args.length > 1) throw invalid('you cannot start and attach multiple containers at once')
      return startAttached(context, args[0] ?? '', flags)
    }
    const failed: string[] = []
    for (const ref of args) {
      try {
        await context.api.containers.start(ref)
        context.stdout.write(`${ref}\n`)
      } catch (thrown) {
        failed.push(ref)
        context.stderr.write(`${errorText(thrown)}\n`)
      }
    }
    if (failed.length > 0) throw new ExitError(1, `Error: failed to start containers: ${failed.join(', ')}`)
    return 0
  },
})

async function startAttached(context: Context, ref: string, flags: FlagValues<typeof startFlags>): Promise<number> {
  const { containers } = context.api
  const { Id: id = ref, Config: config = {}, HostConfig: host = {} } = await containers.inspect(ref)
  const tty = config.Tty ?? false
  const stdin = flags.interactive && (config.OpenStdin ?? false)
  if (stdin && tty && !context.stdin.isTTY) throw new ExitError(1, 'the input device is not a TTY')
  using _signals = tty ? undefined : proxySignals(context, id)
  const keys = detachKeysOf(context, flags)
  const attachment = await containers.attach(id, tty, {
    stream: true,
    stdin,
    stdout: true,
    stderr: true,
    ...(keys !== undefined && { detachKeys: keys }),
  })
  const wait = await containers.wait(id, host.AutoRemove ? 'removed' : 'next-exit')
  const session = runSession(context, attachment, { tty, stdin, stdout: true, stderr: true, detachKeys: keys })
  session.catch(() => undefined)
  try {
    await containers.start(id)
  } catch (thrown) {
    attachment.close()
    throw thrown
  }
  using _size = tty ? followSize(context, (size) => containers.resize(id, size)) : undefined
  return (await session) === 'detached' ? 0 : exitCodeOf(context, await wait.exit)
}
