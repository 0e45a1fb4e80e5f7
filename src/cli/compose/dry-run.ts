import { Duplex } from 'node:stream'
import type { EngineApi } from '#client/engine.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'

/** The API for `--dry-run`: it reads from the daemon, and only pretends to change something. */
export function dryRunApi(api: EngineApi): EngineApi {
  const made = new Set<string>()
  const fakeId = (prefix: string): string => {
    const id = `dryRun-${prefix}-${made.size + 1}`
    made.add(id)
    return id
  }
  const nothing = (): Promise<void> => Promise.resolve()
  const progress = (): Promise<AsyncIterable<never>> => Promise.resolve(none())
  const running: ContainerInspectResponse = { State: { Status: 'running', Running: true, ExitCode: 0 } }
  const containers = overrideMethods(api.containers, {
    create: () => Promise.resolve({ Id: fakeId('container'), Warnings: [] }),
    inspect: (ref) => (made.has(ref) ? Promise.resolve({ ...running, Id: ref }) : api.containers.inspect(ref)),
    wait: () => Promise.resolve({ exit: Promise.resolve({ StatusCode: 0 }) }),
    logs: (ref, tty, query, signal) =>
      made.has(ref) ? Promise.resolve(none()) : api.containers.logs(ref, tty, query, signal),
    commit: () => Promise.resolve({ Id: fakeId('image') }),
    start: nothing,
    stop: nothing,
    restart: nothing,
    kill: nothing,
    pause: nothing,
    unpause: nothing,
    rename: nothing,
    remove: nothing,
    writeArchive: nothing,
  })
  const exec = overrideMethods(api.exec, {
    create: () => Promise.resolve(fakeId('exec')),
    start: () => Promise.resolve({ output: none(), input: new Duplex(), close: () => undefined }),
    startDetached: nothing,
    inspect: (id) =>
      Promise.resolve({
        ID: id,
        Running: false,
        ExitCode: 0,
        ProcessConfig: { entrypoint: '', arguments: [], tty: false, privileged: false },
        ContainerID: '',
        Pid: 0,
      }),
  })
  const images = overrideMethods(api.images, {
    pull: progress,
    push: progress,
    tag: nothing,
    remove: () => Promise.resolve([]),
  })
  const networks = overrideMethods(api.networks, {
    create: () => Promise.resolve({ Id: fakeId('network'), Warning: '' }),
    remove: nothing,
    connect: nothing,
    disconnect: nothing,
  })
  const volumes = overrideMethods(api.volumes, {
    create: () => Promise.resolve({ Name: fakeId('volume') }),
    remove: nothing,
  })
  return Object.create(api, {
    containers: { value: containers },
    exec: { value: exec },
    images: { value: images },
    networks: { value: networks },
    volumes: { value: volumes },
  }) as EngineApi
}

/** An object with some methods replaced. */
function overrideMethods<T extends object>(target: T, methods: Partial<T>): T {
  return Object.assign(Object.create(target) as T, methods)
}

async function* none(): AsyncGenerator<never> {
  // Nothing happens, so nothing is reported.
}
