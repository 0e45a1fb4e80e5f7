import type { HostConfig } from '#model/engine-api/container.js'
import { openEngine } from './engine-host.js'
import { untilHandled } from './signal-handler.js'

/**
 * A process with an engine that tests kill. It opens the engine of the directory in its first argument, starts the
 * containers in the second one (JSON), prints `ready`, and waits.
 */
const [folder = '', text = '[]'] = process.argv.slice(2)
const host = await openEngine(folder)
interface Wanted {
  name: string
  cmd: string[]
  policy?: 'always' | 'unless-stopped' | 'on-failure'
  host?: HostConfig
  starting?: boolean
  /**
   * The container is stopped again once it handles SIGTERM. That request has been answered when this process is ready.
   */
  stopped?: boolean
}
for (const { name, cmd, policy, host: more, starting, stopped } of JSON.parse(text) as Wanted[]) {
  const { Id: id = '' } = await host.engine.create(name, {
    Image: 'busybox',
    Cmd: cmd,
    OpenStdin: true,
    HostConfig: {
      NetworkMode: 'default',
      ...(policy && { RestartPolicy: { Name: policy } }),
      ...(name === 'removes' && { AutoRemove: true }),
      ...more,
    },
  })
  if (starting) {
    // The last step of the start never returns, so the process is killed in the middle of it.
    host.engine.context.runtimes.byDefault.start = () => new Promise(() => undefined)
    void host.engine.start(id)
    while (!host.engine.find(id).record.state.process) await new Promise((resolve) => setTimeout(resolve, 5))
    continue
  }
  await host.engine.start(id)
  if (!stopped) continue
  await untilHandled(host.engine.find(id).record.state.process?.pid, 'TERM')
  await host.engine.stop(id)
}
process.stdout.write('ready\n')
setInterval(() => undefined, 1000)
