import { strict as assert } from 'node:assert'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { listContainers } from '../../support/clusters/containers.js'
import { assertSuccess, runSkep, settling } from '../../support/clusters/stacks.js'
import { eventually } from '../../support/eventually.js'
import type { RebootingHosts } from '../../support/hosts/rebooting-hosts.js'
import type { WatchedCluster } from './watched-cluster.js'

export interface ClusterSwarm {
  lab: Lab
  /** The three hosts of the swarm. The lab has a fourth, without a daemon. */
  hosts: LabHost[]
  power: RebootingHosts
  clusters: WatchedCluster[]
  /** The first failure of each cluster. Such a cluster takes no further part, and the others go on. */
  failures: Map<WatchedCluster, unknown>
}

/** Ten seconds of writes, in which skep would make its next wrong move. */
export const writesToObserve = 40

/** Works on the clusters at once, and notes their failures. */
export async function forEachCluster(
  { clusters, failures }: ClusterSwarm,
  work: (cluster: WatchedCluster) => Promise<unknown>,
): Promise<void> {
  const sound = clusters.filter((cluster) => !failures.has(cluster))
  await Promise.all(sound.map((cluster) => work(cluster).catch((thrown: unknown) => failures.set(cluster, thrown))))
}

export const waitForWrites = (swarm: ClusterSwarm): Promise<void> =>
  forEachCluster(swarm, ({ writer }) => writer.waitForWrites(writesToObserve))

export async function setAvailability({ lab }: ClusterSwarm, host: LabHost, ...words: string[]): Promise<void> {
  assertSuccess(await runSkep(lab.host(1), ['node', 'update', '--availability', ...words, host.name]))
}

export async function drain(swarm: ClusterSwarm, host: LabHost): Promise<void> {
  await setAvailability(swarm, host, 'drain')
  await eventually(`${host.name} is empty`, () => listContainers(swarm.lab).every((one) => one.host !== host), settling)
}

export interface Primary {
  cluster: WatchedCluster
  hostname: string
  host: LabHost
}

/** The primaries of the clusters that have one, in the order of the programs. */
export async function listPrimaries(swarm: ClusterSwarm): Promise<Primary[]> {
  const names = new Map<WatchedCluster, string | undefined>()
  await forEachCluster(swarm, async (cluster) => names.set(cluster, await cluster.findPrimary()))
  const containers = listContainers(swarm.lab)
  return swarm.clusters.flatMap((cluster) =>
    containers.filter(({ hostname }) => hostname === names.get(cluster)).map((member) => ({ ...member, cluster })),
  )
}

/** Brings back the host of former primaries once others have taken over. No client may reach them again. */
export async function returnFormerPrimaries(
  swarm: ClusterSwarm,
  former: readonly Primary[],
  bringBack: () => Promise<void>,
): Promise<void> {
  const forEachFormer = (work: (primary: Primary) => Promise<unknown>): Promise<void> =>
    forEachCluster(swarm, async (cluster) => {
      const primary = former.find((one) => one.cluster === cluster)
      if (primary) await work(primary)
    })
  await forEachFormer(({ cluster, hostname }) =>
    eventually(`another member replaces ${hostname}`, async () => (await cluster.findPrimary()) !== hostname, settling),
  )
  await waitForWrites(swarm)
  const watching = forEachFormer(async ({ cluster, hostname }) => {
    const reached = await cluster.watchPrimariesUntilWhole()
    assert.ok(!reached.has(hostname), `clients have reached ${hostname}, which is the primary no longer`)
  })
  await bringBack()
  await watching
}
