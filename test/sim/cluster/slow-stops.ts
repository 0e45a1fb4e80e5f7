import { must } from '#base/assert.js'
import type { Control } from '#model/control.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

/**
 * A task that takes its whole grace period to stop runs on the only node of zone b. Then `change` has it replaced on
 * another node. Few random lives do this within the grace period.
 */
async function movesSlowly(change: (control: Control) => Promise<void>): Promise<void> {
  const cluster = new SimCluster(1)
  const runsOn = (): string => cluster.containers.all.map(({ host }) => host).join()
  try {
    await cluster.found(1, 2)
    const { control } = must(cluster.leader, 'there is a leader')
    const placement = { constraints: ['node.labels.zone==b'], preferences: [], maxReplicas: 0, platforms: [] }
    const task = taskSpec({ container: containerSpec({ image: 'stubborn:1', stopGracePeriodNs: 20e9 }), placement })
    void control.createService(serviceSpec('db', { task }))
    await cluster.until('the task runs', 10_000, () => runsOn() === 'n2')
    change(control).catch((thrown: unknown) => cluster.violate(`the change failed: ${String(thrown)}`))
    await cluster.until('the task runs elsewhere', 60_000, () => runsOn() === 'n3')
  } finally {
    cluster.end()
  }
}

async function setZone(control: Control, name: string, zone: string): Promise<void> {
  const { id, meta, spec } = await control.getNode(name)
  await control.updateNode(id, meta.version, { ...spec, labels: { zone } })
}

async function scale(control: Control, replicas: number): Promise<void> {
  const { id, meta, spec } = await control.getService('db')
  await control.updateService(id, meta.version, { ...spec, mode: { kind: 'replicated', replicas } }, false)
}

/** Throws if the slot runs twice after a label has moved to another node. */
export function followsLabel(): Promise<void> {
  return movesSlowly(async (control) => {
    await setZone(control, 'n3', 'b')
    await setZone(control, 'n2', 'a')
  })
}

/** Throws if the slot runs twice after scaling down and up. */
export function scalesDownAndUp(): Promise<void> {
  return movesSlowly(async (control) => {
    await scale(control, 0)
    await setZone(control, 'n3', 'b')
    await setZone(control, 'n2', 'a')
    await scale(control, 1)
  })
}
