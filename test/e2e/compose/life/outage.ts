import { strict as assert } from 'node:assert'
import type { Service } from '#model/engine-api/swarm.js'
import { allWell } from '../../../lab/faults.js'
import { containerIds, running } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import type { Life } from './life.js'
import type { Servers } from './servers.js'

type Step = (life: Life) => Promise<void>

/**
 * Makes a step that takes hosts away last until all nodes and services are back. The sites may serve before that, and the
 * checks after a step also look at the nodes and services that no visitor needs.
 */
export function awaitReturnAfter(step: Step): Step {
  return async (life) => {
    const { servers } = life
    const before = await listRunningServices(servers)
    await step(life)
    await allWell(servers.first, 90_000)
    const areBack = async (): Promise<true> => {
      const now = await listRunningServices(servers)
      const missing = before.filter((name) => !now.includes(name))
      assert.deepEqual(missing, [])
      return true
    }
    await eventually('all services run again', areBack, { timeoutMs: 90_000, everyMs: 1_000 })
  }
}

/** After a power cut, the managers list a task as running until its node reports, so the hosts are asked too. */
async function listRunningServices({ first, hosts }: Servers): Promise<string[]> {
  const containers = (await Promise.all(hosts.map((host) => containerIds(host)))).flat()
  const names: string[] = []
  for (const { Spec: { Name: name = '' } = {} } of await first.getJson<Service[]>('/services')) {
    const tasks = await running(first, name)
    if (tasks.some(({ Status }) => containers.includes(Status.ContainerStatus?.ContainerID ?? ''))) names.push(name)
  }
  return names
}
