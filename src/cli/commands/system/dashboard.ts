import { once } from 'node:events'
import { Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { anySignal } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { GlobalFlagValues } from '#client/config/contexts/endpoint.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'

export const dashboard = verb({
  name: 'dashboard',
  summary: 'Open the dashboard of the swarm or host in a browser',
  details:
    'Serves the dashboard on 127.0.0.1 until you press Ctrl-C, and opens a browser if there is one. The printed URL works once. Set BROWSER to choose the browser, or to "none".',
  flags: {
    port: flag.int('Port to listen on (default: any free port)'),
    'read-only': flag.bool('Disable actions and terminals'),
  },
  async run({ context, flags }) {
    const { clock, environment, globals, stdout, signal } = context
    const port = flags.port ?? 0
    if (port < 0 || port > 65_535) throw invalid(`invalid port ${port}: a number up to 65535 is expected`)
    const { api } = context
    // Report a daemon that is out of reach here, and not in the browser.
    await api.system.ping(signal)
    const [{ DashboardServer }, { operations }, { openBrowser }] = await Promise.all([
      import('#dashboard/server/server.js'),
      import('#dashboard/server/operations.js'),
      import('#dashboard/server/open-browser.js'),
    ])
    const signedIn = new AbortController()
    await using server = await DashboardServer.start({
      api,
      clock,
      environment,
      operations,
      port,
      connectionFlags: listConnectionFlags(globals),
      removeStack: (stack) => removeQuietly(context, stack),
      readOnly: flags['read-only'],
      assetsDirectory: fileURLToPath(new URL('dashboard/assets', import.meta.url)),
      onSignIn(nextUrl) {
        signedIn.abort()
        stdout.write(`A browser has signed in. For another one: ${nextUrl}\n`)
      },
    })
    stdout.write(`The dashboard of ${context.host} is at\n\n  ${server.signInUrl}\n\nPress Ctrl-C to stop it.\n`)
    openBrowser(server.signInUrl, environment, anySignal(signal, signedIn.signal))
    if (!signal.aborted) await once(signal, 'abort')
  },
})

/** The removal goes on if the page is closed. The terminal shows only the dashboard's addresses. */
async function removeQuietly(context: Context, stack: string): Promise<void> {
  const { removeWholeStack } = await import('../../stack/remove.js')
  const stderr = new Writable({ write: (_chunk, _encoding, done) => done() })
  await removeWholeStack({ ...context, stderr }, stack, { volumes: true })
}

/** The flags that another command needs to reach the same daemon. */
function listConnectionFlags(globals: GlobalFlagValues): string[] {
  const withValues = ['config', 'context', 'node', 'tlscacert', 'tlscert', 'tlskey'] as const
  return [
    ...globals.host.flatMap((host) => ['-H', host]),
    ...withValues.flatMap((name) => (globals[name] === undefined ? [] : `--${name}=${globals[name]}`)),
    ...(['tls', 'tlsverify'] as const).flatMap((name) => (globals[name] ? `--${name}` : [])),
  ]
}
