/** Turns what Docker says about a container into the request that creates it in skep. */
import { posix } from 'node:path'
import type { HostConfig, Mount } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import { dockerIdLabel, ownNameOf } from '#model/hosts/moved-containers.js'
import { defined } from '../../compose/defined.js'
import { findReferred, type Container } from './containers.js'

/**
 * `all` has the containers that this one may refer to. While it runs, Docker shows addresses that it has chosen as if
 * they were settings, so only the request for a stopped container is final.
 */
export function containerRequest(all: readonly Container[], one: Container): CreateRequest {
  const { Config: config = {}, HostConfig: { NetworkMode: mode = '', UTSMode: uts } = {} } = one.details
  const { Hostname, ExposedPorts, ...rest } = config
  const isJoined = mode.startsWith('container:')
  const endpoints = Object.entries(isJoined ? {} : (one.details.NetworkSettings?.Networks ?? {}))
  // The mode may be a network's id, or name one that the container has left.
  const [main = 'none'] =
    endpoints.find(([name, { NetworkID }]) => name === mode || NetworkID?.startsWith(mode)) ?? endpoints[0] ?? []
  return {
    ...rest,
    // Programs such as RabbitMQ find their data by the host name, also if Docker has chosen it.
    ...(!isJoined && defined({ ExposedPorts, Hostname: uts === 'host' ? undefined : Hostname })),
    // Without a list, the container would get the entrypoint of its image.
    Entrypoint: config.Entrypoint ?? [],
    Labels: { ...config.Labels, [dockerIdLabel]: one.id },
    HostConfig: { ...hostConfigOf(all, one), ...(!isJoined && { NetworkMode: main }) },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints.map(([name, on]) => [name, settingsOf(on)])) },
  }
}

/** Returns the settings that a container's owner chose for one of its networks. */
export function settingsOf({ Aliases, IPAMConfig, Links, DriverOpts, GwPriority, MacAddress }: EndpointSettings) {
  return defined({ Aliases, IPAMConfig, Links, DriverOpts, GwPriority, MacAddress: MacAddress || undefined })
}

function hostConfigOf(all: readonly Container[], one: Container): HostConfig {
  const { VolumesFrom: _, Runtime, MaskedPaths, ReadonlyPaths, Links, ...config } = one.details.HostConfig ?? {}
  for (const key of ['NetworkMode', 'PidMode', 'IpcMode'] as const) {
    const ref = /^container:(.+)$/.exec(config[key] ?? '')?.[1]
    if (ref !== undefined) config[key] = `container:${findReferred(all, one, ref)?.name ?? ref}`
  }
  return {
    ...config,
    ...mountsOf(one),
    ...(Runtime && Runtime !== 'runc' && { Runtime }),
    // The lists are Docker's defaults, unless `systempaths=unconfined` has emptied them.
    ...(MaskedPaths?.length === 0 && ReadonlyPaths?.length === 0 && { MaskedPaths, ReadonlyPaths }),
    // Docker writes a link as `/db:/web/alias`.
    Links: (Links ?? []).map((link) => `${ownNameOf(link.split(':')[0] ?? '')}:${posix.basename(link)}`),
  }
}

/** Names every volume, also the anonymous ones and those of `--volumes-from`, so that the container gets their copies. */
function mountsOf({ details }: Container): Pick<HostConfig, 'Binds' | 'Mounts'> {
  const { Binds: binds, Mounts: mounts, Tmpfs: tmpfs } = details.HostConfig ?? {}
  const clean = (path = ''): string => posix.resolve('/', path)
  const isAnonymous = ({ Type, Source }: Mount): boolean => Type === 'volume' && !Source
  const Binds = (binds ?? []).filter((bind) => bind.includes(':'))
  const named = (mounts ?? []).filter((mount) => !isAnonymous(mount))
  const targets = [...Binds.map((bind) => bind.split(':')[1]), ...named.map(({ Target }) => Target)]
  const taken = new Set([...targets, ...Object.keys(tmpfs ?? {})].map(clean))
  const others = (details.Mounts ?? [])
    .filter(({ Type, Destination }) => (Type === 'volume' || Type === 'bind') && !taken.has(clean(Destination)))
    .map(({ Type = 'volume', Name, Source = '', Destination: Target = '', RW }): Mount => {
      const given = mounts?.find((mount) => clean(mount.Target) === clean(Target))
      return { ...given, Type, Source: Name || Source, Target, ReadOnly: RW === false }
    })
  return { Binds, Mounts: [...named, ...others] }
}
