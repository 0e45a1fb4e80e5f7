import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { environment, type LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { eventually } from '../eventually.js'

/** The built `skep dashboard` as a process. */
export interface DashboardProcess extends AsyncDisposable {
  origin: string
  pid: number
  /** The address with the token that has not been used yet. */
  takeSignInUrl(): Promise<string>
}

/** `host` is the daemon's address, such as `unix:///path`, or the name of a context. It runs outside of the lab, or `on` one of its hosts. */
export async function startDashboard(
  host: string,
  flags: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
  on?: LabHost,
): Promise<DashboardProcess> {
  const target = host.includes('/') ? ['-H', host] : ['--context', host]
  const start: LabHost['spawn'] = on?.spawn.bind(on) ?? ((program, args, options = {}) => spawn(program, args, options))
  const child = start(process.execPath, [join(programsFolder, 'skep'), ...target, 'dashboard', ...flags], {
    env: { ...(on ? environment(on.folder) : process.env), BROWSER: 'none', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const waitForUrl = (index: number): Promise<string> =>
    eventually('an address with a token', () => {
      const url = output.match(/http:\S+token=\S+(?=\n)/g)?.[index]
      if (url === undefined) throw new Error(`skep dashboard has printed no address: ${output}`)
      return url
    })
  const stop = async (): Promise<void> => {
    child.kill()
    await closed
  }
  let taken = 0
  try {
    const { origin } = new URL(await waitForUrl(0))
    return { origin, pid: child.pid ?? 0, takeSignInUrl: () => waitForUrl(taken++), [Symbol.asyncDispose]: stop }
  } catch (thrown) {
    await stop()
    throw thrown
  }
}
