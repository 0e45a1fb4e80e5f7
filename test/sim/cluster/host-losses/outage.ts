import { must } from '#base/assert.js'
import { groupBy } from '#base/group.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { SimCluster } from '../cluster.js'
import type { SimHost } from '../host.js'
import { volumesOf } from '../one-writer.js'

/** What a client has seen of a service, from the loss of a host on. */
export interface Observation {
  service: Service
  replicasBefore: number
  replicas: number
  isDown: boolean
  /** When it last came back. Undefined if it has never stopped. */
  backAfterMs?: number
  /** The time between the first and the last write that a volume of the lost host has, and the one in its place lacks. */
  lostMs?: number
}

const stepMs = 500

const serviceOf = (containerName: string): string => containerName.split('.')[0] ?? ''

/** A host that is cut off from the others still has its clients. */
export type Failure = 'power cut' | 'partition'

const listOthers = (cluster: SimCluster, lost?: SimHost) =>
  cluster.containers.all.filter(({ host }) => host !== lost?.name)

const countReplicas = (cluster: SimCluster, lost?: SimHost): Map<string, number> =>
  new Map(
    [...groupBy(listOthers(cluster, lost), ({ container }) => serviceOf(container.name))].map(([name, all]) => [
      name,
      all.length,
    ]),
  )

/** Lets time pass, while clients write to all volumes. */
export async function runWithWriters(cluster: SimCluster, forMs: number, onStep?: () => void): Promise<void> {
  for (let leftMs = forMs; leftMs > 0; leftMs -= stepMs) {
    for (const { host, container } of cluster.containers.all) cluster.writes.write(host, container)
    await cluster.run(stepMs)
    onStep?.()
  }
}

/** Takes the host away, and watches the containers of the others. It reads nothing that the managers decide. */
export async function watchOutage(
  cluster: SimCluster,
  host: SimHost,
  failure: Failure,
  forMs: number,
): Promise<Map<string, Observation>> {
  const before = countReplicas(cluster)
  const seen = new Map(
    cluster.services.map((service): [string, Observation] => {
      const replicas = before.get(service.spec.name) ?? 0
      return [service.spec.name, { service, replicasBefore: replicas, replicas, isDown: false }]
    }),
  )
  const lostVolumes = cluster.containers.all.flatMap((one) => (one.host === host.name ? volumesOf(one.container) : []))
  const lostAtMs = cluster.clock.nowMs()
  cluster.log.add(`the forecast is put to the test with a ${failure} of ${host.name}`)
  if (failure === 'power cut') host.kill(true)
  else
    for (const { name } of cluster.hosts.filter((other) => other !== host)) {
      cluster.wire.cut(host.name, name)
      cluster.wire.cut(name, host.name)
    }
  const look = (): void => {
    const counts = countReplicas(cluster, host)
    for (const [name, one] of seen) {
      one.replicas = counts.get(name) ?? 0
      const isDown = one.replicas < (clusterOf(one.service.spec) ? 2 : 1)
      if (one.isDown && !isDown) one.backAfterMs = cluster.clock.nowMs() - lostAtMs
      one.isDown = isDown
    }
  }
  look()
  for (let leftMs = forMs; leftMs > 0; leftMs -= stepMs) {
    for (const one of cluster.containers.all) if (one.host === host.name) cluster.writes.write(one.host, one.container)
    await cluster.run(stepMs)
    look()
  }
  for (const { host: name, container } of listOthers(cluster, host)) {
    const one = must(seen.get(serviceOf(container.name)), 'nothing is deployed meanwhile')
    const disk = must(
      cluster.hosts.find((other) => other.name === name),
      'it runs there',
    ).volumes.volumes
    for (const volume of volumesOf(container).filter((other) => lostVolumes.includes(other))) {
      const kept = new Set(disk.get(volume))
      const lost = (host.volumes.volumes.get(volume) ?? []).filter((write) => !kept.has(write))
      const timesMs = lost.map((write) => cluster.writes.timeOf(write))
      one.lostMs = Math.max(one.lostMs ?? 0, Math.max(lostAtMs, ...timesMs) - Math.min(...timesMs))
    }
  }
  return seen
}
