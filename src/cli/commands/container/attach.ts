import { conflict } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { ExitError } from '../../errors.js'
import { runSession, proxySignals, followSize, exitCodeOf } from '../../streams/session.js'
import { detachKeysOf } from '../../options/configured.js'

export const attach = verb({
  name: 'attach',
  topLevel: 'attach',
  summary: 'Connect your terminal to the main process of a container',
  usage: 'CONTAINER',
  minArgs: 1,
  flags: {
    'detach-keys': flag.string('Keys that disconnect you and leave it running, in place of ctrl-p,ctrl-q'),
    'no-stdin': flag.bool('Only show output, and send no input'),
    'sig-proxy': flag.bool('Pass signals such as Ctrl-C on to the container', { default: true }),
  },
  async run({ context, args: [ref = ''], flags }) {
    const { containers } = context.api
    const { Id: id = ref, State: state = {}, Config: config = {} } = await containers.inspect(ref, { task: true })
    if (!state.Running) throw conflict('cannot attach to a stopped container, start it first')
    if (state.Paused) throw conflict('cannot attach to a paused container, unpause it first')
    if (state.Restarting) throw conflict('cannot attach to a restarting container, wait until it is running')
    const tty = config.Tty ?? false
    const stdin = !flags['no-stdin'] && (config.OpenStdin ?? false)
    if (stdin && tty && !context.stdin.isTTY) throw new ExitError(1, 'the input device is not a TTY')
    using _signals = flags['sig-proxy'] && !tty ? proxySignals(context, id) : undefined
    const keys = detachKeysOf(context, flags)
    const wait = await containers.wait(id, 'not-running')
    const attachment = await containers.attach(id, tty, {
      stream: true,
      stdin,
      stdout: true,
      stderr: true,
      ...(keys !== undefined && { detachKeys: keys }),
    })
    using _size = tty ? followSize(context, (size) => redraw(size, (one) => containers.resize(id, one))) : undefined
    const end = await runSession(context, attachment, { tty, stdin, stdout: true, stderr: true, detachKeys: keys })
    return end === 'detached' ? 0 : exitCodeOf(context, await wait.exit)
  },
})

/** Changes the size of the terminal, which makes a program redraw its screen. Earlier output is not sent again. */
async function redraw(
  size: { rows: number; columns: number },
  resize: (size: { rows: number; columns: number }) => Promise<void>,
): Promise<void> {
  await resize({ rows: size.rows + 1, columns: size.columns + 1 })
  await resize(size)
}
