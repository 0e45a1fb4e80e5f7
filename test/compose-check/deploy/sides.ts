/** How each program deploys a project, and which containers it then runs. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { hostnames, type TaskJson } from '../../lab/swarm.js'
import { dockerCompose } from '../check.js'
import { frugalGo, type Hosts } from './hosts.js'
import type { Project } from './project.js'

/** A running container. */
export interface Replica {
  service: string
  /** Compose's number of the container, or the task's slot. */
  number: number
  host: LabHost
  container: ContainerInspectResponse
}

export interface Side {
  name: 'docker' | 'skep'
  /** The host that the project begins on, and to which its visitors come. */
  host: LabHost
  deploy(project: Project, version: number): Promise<Outcome>
  /** Runs a verb of Compose on the project that was deployed last. */
  compose(project: Project, words: readonly string[], input: string): Promise<Outcome>
  /** Throws while a container is about to start or to end. */
  replicas(project: Project): Promise<Replica[]>
  /** Removes a project whose crashes or health checks would slow down the others. */
  abandon(project: Project): Promise<void>
}

const commandTimeoutMs = 240_000
const byLabel = (label: string): string => `filters=${encodeURIComponent(JSON.stringify({ label: [label] }))}`
const inspect = (host: LabHost, id = ''): Promise<ContainerInspectResponse> => host.getJson(`/containers/${id}/json`)

export function dockerSide({ docker: host }: Hosts): Side {
  return {
    name: 'docker',
    host,
    async deploy(project, version) {
      if (version === 0) await createExternals(host, project, { Driver: 'bridge' })
      const file = writeProject(join(host.folder, 'projects'), project, version)
      // Docker 20.10 is too old for buildx, so its own builder builds.
      const env = { ...variablesOf(project, host), ...frugalGo, DOCKER_BUILDKIT: '0' }
      const words = ['-f', file, ...project.flags, '--progress', 'quiet', 'up', '--detach']
      return host.run(dockerCompose, words, { env, timeoutMs: commandTimeoutMs })
    },
    compose(project, words, input) {
      const env = { ...variablesOf(project, host), ...frugalGo }
      const file = join(host.folder, 'projects', project.name, 'compose.yml')
      return host.run(dockerCompose, ['-f', file, ...project.flags, ...words], {
        env,
        input,
        timeoutMs: commandTimeoutMs,
      })
    },
    async abandon({ name }) {
      await removeAll(host, '/containers', `/json?all=1&${byLabel(`com.docker.compose.project=${name}`)}`)
    },
    async replicas({ name }) {
      const listed = await host.getJson<ContainerSummary[]>(
        `/containers/json?${byLabel(`com.docker.compose.project=${name}`)}`,
      )
      return Promise.all(
        listed.map(async ({ Id: id, Labels: labels = {} }) => ({
          service: labels['com.docker.compose.service'] ?? '',
          number: Number(labels['com.docker.compose.container-number']),
          host,
          container: await inspect(host, id),
        })),
      )
    },
  }
}

export function skepSide({ skep: host, lab, laptop }: Hosts): Side {
  const hostsById = new Map<string, LabHost | undefined>()
  async function hostOf({ NodeID: id = '' }: TaskJson): Promise<LabHost> {
    if (!hostsById.has(id))
      for (const [one, name] of await hostnames(host))
        hostsById.set(
          one,
          lab.hosts.find((other) => other.name === name),
        )
    return hostsById.get(id) ?? host
  }
  return {
    name: 'skep',
    host,
    async deploy(project, version) {
      if (version === 0) await createExternals(host, project, { Driver: 'overlay', Attachable: true })
      const file = writeProject(laptop, project, version)
      const env = variablesOf(project, host)
      return host.runSkep(['deploy', '-f', file, ...project.flags], { env, timeoutMs: commandTimeoutMs })
    },
    compose(project, words, input) {
      const options = { env: variablesOf(project, host), input, timeoutMs: commandTimeoutMs }
      return host.runSkep(
        ['compose', '-f', join(laptop, project.name, 'compose.yml'), ...project.flags, ...words],
        options,
      )
    },
    async abandon({ name }) {
      await removeAll(host, '/services', `?${byLabel(`com.docker.stack.namespace=${name}`)}`)
    },
    async replicas({ name }) {
      const tasks = await host.getJson<TaskJson[]>(`/tasks?${byLabel(`com.docker.stack.namespace=${name}`)}`)
      const isLive = ({ DesiredState: wanted, Status: { State: state } }: TaskJson): boolean =>
        state === 'running' || (['ready', 'running'].includes(wanted) && state !== 'complete')
      const live = tasks.filter(isLive)
      const moving = live.find(
        ({ DesiredState: wanted, Status: status }) => wanted !== 'running' || status.State !== 'running',
      )
      if (moving) throw new Error(`a task should be ${moving.DesiredState}, and is ${JSON.stringify(moving.Status)}`)
      return Promise.all(
        live.map(async (task) => {
          const node = await hostOf(task)
          const container = await inspect(node, task.Status.ContainerStatus?.ContainerID)
          const service = container.Config?.Labels?.['com.docker.swarm.service.name']?.slice(name.length + 1) ?? ''
          return { service, number: task.Slot ?? 1, host: node, container }
        }),
      )
    },
  }
}

async function removeAll(host: LabHost, path: string, listing: string): Promise<void> {
  for (const one of await host.getJson<{ Id?: string; ID?: string }[]>(`${path}${listing}`))
    await host.api('DELETE', `${path}/${one.Id ?? one.ID}?force=1`)
}

function variablesOf({ variables }: Project, host: LabHost): Record<string, string> {
  return { ...variables, HOME: '/srv/home', DOCKER_HOST: `unix://${host.socketPath}`, HOST_CGROUP: host.cgroupParent }
}

/** Returns the path of the Compose file. */
function writeProject(parent: string, { name, versions }: Project, version: number): string {
  for (const [file, content] of Object.entries(versions[version] ?? {})) {
    const path = join(parent, name, file)
    mkdirSync(dirname(path), { recursive: true })
    // JSON is YAML.
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content, null, 1))
  }
  return join(parent, name, 'compose.yml')
}

async function createExternals(host: LabHost, { external }: Project, network: object): Promise<void> {
  for (const path of external.directories) mkdirSync(join(host.folder, path), { recursive: true })
  for (const name of external.volumes) await host.api('POST', '/volumes/create', { Name: name })
  for (const name of external.networks) await host.api('POST', '/networks/create', { Name: name, ...network })
}
