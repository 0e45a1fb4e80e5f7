/** The containers of skep and of Docker on this host, in the one form that tells who has a port. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Container } from '#engine/containers/container.js'
import { readPort } from '#engine/containers/net/network-plan.js'
import type { PublishedPort } from '#engine/network/types.js'
import type { HostConfig, PortMap } from '#model/engine-api/container.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import { projectOfContainer } from '#model/hosts/moved-containers.js'
import { claimsOfPort, type PortClaim, type PortHolder } from '#model/hosts/port-holder.js'
import { stackLabel } from '#model/stacks/stack.js'
import { listDockerds } from '../beside-docker/dockerd.js'
import { isDockerEnabled } from '../beside-docker/stored-containers.js'

export interface HostContainer extends Pick<PortHolder, 'kind' | 'name'> {
  id: string
  /** `due` waits for its restart policy, or for dockerd after a boot. */
  state: 'up' | 'due' | 'stopped'
  hasRestartPolicy: boolean
  createdMs: number
  /** 0 if it has never ended. */
  finishedMs: number
  /** The name of its Compose project, or of its stack. */
  group: string | undefined
  /** The ports that it publishes while it is up, or else those that its next start needs. */
  ports: PortClaim[]
  /** Its addresses on bridges. Undefined on the host's network. */
  addresses: string[] | undefined
}

export function ofSkep(container: Container, published: readonly PublishedPort[]): HostContainer {
  const { id, name, isUp, status, record } = container
  const { config, hostConfig, state } = record
  const service = config.Labels?.[serviceNameLabel]
  return {
    id,
    ...(service === undefined ? { kind: 'container', name } : { kind: 'service', name: service }),
    state: isUp ? 'up' : status === 'restarting' ? 'due' : 'stopped',
    createdMs: record.createdMs,
    finishedMs: state.finishedMs,
    group: projectOfContainer(config.Labels) ?? config.Labels?.[stackLabel],
    ...ofSettings(
      hostConfig,
      record.endpoints.flatMap(({ ipv4Address, ipv4Gateway }) => (ipv4Gateway ? ipv4Address : [])),
    ),
    ...(isUp && {
      ports: published.map(({ protocol, hostIp, hostPort }) => ({ protocol, address: hostIp, port: hostPort })),
    }),
  }
}

/** Docker does not document this file: see container/container.go in moby. */
interface StoredContainer {
  Name: string
  Created: string
  Config: { Labels: Record<string, string> | null }
  State: { Running: boolean; Pid: number; FinishedAt: string }
  NetworkSettings: { Ports: PortMap | null; Networks: Record<string, { IPAddress: string; Gateway: string }> | null }
}

/**
 * Reads Docker's files, because the answer is also needed while dockerd restarts, and after a boot before it has started.
 * `root` is where the host's file system begins. A container that cannot be read is skipped.
 */
export function listDockerContainers(root: string, dataRoot: string): HostContainer[] {
  const folder = join(root, dataRoot, 'containers')
  const all = orNone(() => readdirSync(folder)).flatMap((id) => orNone(() => [readDockerContainer(root, folder, id)]))
  const up = all.filter(({ state }) => state === 'up')
  // The files of a Docker that was removed or disabled start nothing.
  return up.length > 0 || all.length === 0 || isDockerEnabled(root) || listDockerds(root).length > 0 ? all : []
}

function readDockerContainer(root: string, folder: string, id: string): HostContainer {
  const readJson = <T>(name: string): T => JSON.parse(readFileSync(join(folder, id, name), 'utf8')) as T
  const { Name, Created, Config, State, NetworkSettings } = readJson<StoredContainer>('config.v2.json')
  // The id of a process may have been used again, but its cgroup has the container's id.
  const cgroups = State.Running ? orNone(() => [readFileSync(join(root, `proc/${State.Pid}/cgroup`), 'utf8')]) : []
  const isUp = cgroups.some((text) => text.includes(id))
  const networks = Object.values(NetworkSettings.Networks ?? {})
  const settings = ofSettings(
    readJson<HostConfig>('hostconfig.json'),
    networks.flatMap(({ IPAddress, Gateway }) => (Gateway ? IPAddress : [])),
  )
  const service = Config.Labels?.[serviceNameLabel]
  return {
    id,
    ...(service === undefined
      ? { kind: 'docker-container', name: Name.slice(1) }
      : { kind: 'docker-service', name: service }),
    state: isUp ? 'up' : State.Running && settings.hasRestartPolicy ? 'due' : 'stopped',
    createdMs: Date.parse(Created),
    finishedMs: Math.max(0, Date.parse(State.FinishedAt)),
    // No stack of skep replaces a project in Docker.
    group: undefined,
    ...settings,
    ...(isUp && { ports: claimsOfBindings(NetworkSettings.Ports) }),
  }
}

function ofSettings(
  { NetworkMode: mode = '', PortBindings: bindings, RestartPolicy: policy }: HostConfig,
  addresses: string[],
): Pick<HostContainer, 'hasRestartPolicy' | 'ports' | 'addresses'> {
  return {
    hasRestartPolicy: (policy?.Name || 'no') !== 'no',
    ports: /^(host$|none$|container:)/.test(mode) ? [] : claimsOfBindings(bindings),
    addresses: mode === 'host' ? undefined : addresses,
  }
}

/** A binding with a range of host ports, or with none, can do with another port. */
function claimsOfBindings(bindings: PortMap | null | undefined): PortClaim[] {
  return Object.entries(bindings ?? {}).flatMap(([key, hosts]) => {
    const protocol = readPort(key)?.protocol
    return (hosts ?? []).flatMap(({ HostIp: address, HostPort: text }) => {
      const port = Number(text)
      if (protocol === undefined || !(port > 0)) return []
      return address ? { protocol, address, port } : claimsOfPort(protocol, port)
    })
  })
}

function orNone<T>(list: () => T[]): T[] {
  try {
    return list()
  } catch {
    return []
  }
}
