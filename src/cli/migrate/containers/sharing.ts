/** Finds what ties containers to each other and to services, so that they have to move together. */
import type { MountPoint } from '#model/engine-api/container.js'
import { isSameSocket } from '#model/hosts/migration.js'
import { isInProject, isUp, labelsOf, listNeeded, networkNamesOf, volumeNamesOf, type Container } from './containers.js'

/** Matches system paths, which many unrelated containers bind. */
const systemPaths =
  /^\/(?:$|tmp$|home$|etc$|etc\/(?:localtime|timezone)$|var\/log$|(?:dev|proc|sys|lib|usr|run|var\/run)(?:\/|$))/
const proxyImages = /traefik|caddy|nginx-proxy|docker-gen|socket-proxy/

/** The paths of the host to which a container may write data. */
export function listWritten(mounts: readonly MountPoint[] = []): string[] {
  return mounts.flatMap(({ Type, Source = '', RW }) =>
    Type === 'bind' && RW && !systemPaths.test(Source) ? Source : [],
  )
}

/**
 * Lists what the container can share only within one engine. `ofSwarm` has what services share or may share: the rest
 * belongs to the container's host, and gets `where` after its name.
 */
export function listShared(
  all: readonly Container[],
  one: Container,
  ofSwarm: ReadonlySet<string>,
  where: string,
): string[] {
  const needs = [one, ...listNeeded(all, one)].map(({ name }) => `the container ${name}`)
  const data = [
    ...volumeNamesOf(one).map((name) => `the volume ${name}`),
    ...listWritten(one.details.Mounts).map((path) => `the path ${path}`),
  ]
  const proxies = isProxy(one) || isRouted(one) ? all.filter((other) => other.host === one.host && isProxy(other)) : []
  const traffic = [
    ...networkNamesOf(one).map((name) => `the network ${name}`),
    ...proxies.map(({ name }) => `the proxy ${name}`),
  ]
  // A project that is stopped is still likely to need its data, and a stopped plain container to be a leftover.
  const isAlive = isUp(one) || one.details.HostConfig?.RestartPolicy?.Name === 'always'
  const things = [...needs, ...(isAlive || isInProject(one) ? data : []), ...(isAlive ? traffic : [])]
  return things.map((thing) => (ofSwarm.has(thing) ? thing : thing + where))
}

/** Such a proxy finds its sites through the engine's socket, and so only those of one engine. */
function isProxy(one: Container): boolean {
  const { Config: config, Mounts: mounts = [] } = one.details
  const hasSocket = mounts.some(({ Source = '' }) => isSameSocket(Source, one.host.socket))
  return isUp(one) && hasSocket && proxyImages.test(config?.Image ?? '')
}

function isRouted(one: Container): boolean {
  const labels = labelsOf(one)
  const hasLabel = Object.keys(labels).some((key) => /^(?:traefik\.|caddy(?:$|[._]))/.test(key))
  const hasVariable = one.details.Config?.Env?.some((line) => line.startsWith('VIRTUAL_HOST=')) ?? false
  return (hasLabel && labels['traefik.enable'] !== 'false') || hasVariable
}
