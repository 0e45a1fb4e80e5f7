import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { onAbort } from '#base/abort.js'
import { errnoOf, invalid, messageOf, unavailable } from '#base/errors.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText } from '../../errors.js'
import { pickTask } from './running-task.js'

export const portForward = verb({
  name: 'port-forward',
  summary: 'Forward a local TCP port to a service',
  details:
    'Listens on 127.0.0.1 until you press Ctrl-C. The port need not be published, and the task may run on any node. LOCAL defaults to PORT, and 0 chooses a free port.',
  usage: 'SERVICE[.SLOT] [LOCAL:]PORT',
  minArgs: 2,
  flags: {},
  async run({ context, args: [ref = '', ports = ''] }) {
    const { local, remote } = parsePorts(ports)
    // Report a missing service or task before anything connects.
    await context.api.containers.inspect(await pickTask(context, ref))
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
      forwardConnection(context, client, ref, remote).catch((thrown: unknown) => {
        context.stderr.write(`${errorText(thrown)}\n`)
        client.resetAndDestroy()
      })
    })
    try {
      await once(server.listen(local, '127.0.0.1'), 'listening')
    } catch (thrown) {
      const reason = errnoOf(thrown) === 'EADDRINUSE' ? 'it is in use' : messageOf(thrown)
      throw unavailable(
        `cannot listen on port ${local}: ${reason}. Choose another local port, or use 0:${remote} for any free port`,
        thrown,
      )
    }
    context.stdout.write(`Forwarding 127.0.0.1:${(server.address() as AddressInfo).port} to port ${remote} of ${ref}\n`)
    using _stop = onAbort(context.signal, () => server.close())
    await once(server, 'close')
  },
})

function parsePorts(text: string): { local: number; remote: number } {
  const [, first, second] = /^(?:(\d+):)?(\d+)$/.exec(text) ?? []
  const [local, remote] = [Number(first ?? second), Number(second)]
  if (local <= 65_535 && remote >= 1 && remote <= 65_535) return { local, remote }
  throw invalid(
    `invalid port ${JSON.stringify(text)}: [LOCAL:]PORT with numbers up to 65535 is expected, like 15432:5432`,
  )
}

/** Picks a task for each connection, so that forwarding outlasts updates and failures. */
async function forwardConnection(context: Context, client: Socket, ref: string, port: number): Promise<void> {
  client.on('error', () => undefined)
  const { input, output } = await context.api.containers.connectPort(await pickTask(context, ref), port)
  if (client.destroyed) return void input.destroy()
  client.on('error', () => input.destroy())
  client.pipe(input)
  // `pipeline` would close the client's connection after a failure, and a cut download would look complete.
  const received = Readable.from(output, { objectMode: false })
  received.pipe(client)
  try {
    await finished(received)
    input.on('error', () => client.destroySoon())
  } catch (thrown) {
    input.destroy()
    if (!client.destroyed)
      throw unavailable(`a connection to port ${port} of ${ref} was reset: ${messageOf(thrown)}`, thrown)
  }
}
