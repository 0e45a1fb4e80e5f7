import { cpSync, readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { basename, dirname, join } from 'node:path'
import type { Service } from '#model/engine-api/swarm.js'
import { apiClient, retry, type Api } from './api-client.js'
import { programsPath, type Box } from './box.js'
import { findPrograms } from './find-programs.js'
import { imagesPath, webImage } from './images.js'
import type { Deploy, System } from './system.js'

export const containerdPrograms = ['containerd', 'containerd-shim-runc-v2', 'runc']
export const dockerPrograms = ['dockerd', 'docker-proxy', 'docker-init', ...containerdPrograms]

/** `daemon` is the path of skepd in the directory of a build. */
export const skepSystem = (daemon: string): System => ({
  name: 'skep',
  findPrograms: () => findPrograms('skep', ['node', 'crun', 'conmon'], '"scripts/setup.sh"'),
  configure: (box) => cpSync(dirname(daemon), join(box.folder, programsPath), { recursive: true, dereference: true }),
  start: async (box, parallelism) =>
    startSwarm(box, await startEngine(box, basename(daemon), '/run/skep.sock'), parallelism),
})

export const dockerSwarm: System = {
  name: 'Swarm',
  findPrograms: () => findPrograms('Swarm', dockerPrograms, '"scripts/setup.sh --peer"'),
  start: async (box, parallelism) => startSwarm(box, await startDocker(box), parallelism),
}

export function startDocker(box: Box): Promise<Api> {
  return startEngine(box, 'dockerd', '/run/docker.sock')
}

/** Starts a daemon with Docker's API, and loads the images. */
async function startEngine(box: Box, program: string, socket: string): Promise<Api> {
  box.startDaemon(program)
  const api = apiClient(() => connect(box.pathOf(socket)))
  await retry(`${program} answers`, () => api('GET', '/_ping'))
  await api('POST', '/images/load', readFileSync(box.pathOf(imagesPath)), 'application/x-tar')
  return api
}

async function startSwarm({ host }: Box, api: Api, parallelism: number): Promise<Deploy> {
  await api('POST', '/swarm/init', { ListenAddr: `${host.ipv4}:2377`, AdvertiseAddr: host.ipv4 })
  // With a name, each task would ask a registry first.
  const image = (JSON.parse(await api('GET', `/images/${webImage}/json`)) as { Id: string }).Id
  let exists = false
  return async (replicas, version) => {
    const spec = {
      Name: 'web',
      TaskTemplate: { ContainerSpec: { Image: image, Args: [version] }, RestartPolicy: { Condition: 'any', Delay: 0 } },
      Mode: { Replicated: { Replicas: replicas } },
      UpdateConfig: { Parallelism: parallelism },
    }
    if (exists) {
      const { Version } = JSON.parse(await api('GET', '/services/web')) as Service
      await api('POST', `/services/web/update?version=${String(Version?.Index)}`, spec)
    } else await api('POST', '/services/create', spec)
    exists = true
  }
}
