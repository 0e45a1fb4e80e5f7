import { must } from '#base/assert.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { stripPrefixLength } from '#model/networks/address-text.js'
import type { ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TestManager } from '../cluster/manager-loops.js'
import { containerSpec, network, networkSpec, taskSpec } from '../cluster/objects.js'
import { SwarmNames } from './swarm-names.js'

interface MemberOptions extends Partial<ServiceSpec> {
  replicas?: number
  container?: Partial<ContainerSpec>
  aliases?: string[]
  on?: string[]
}

/** The task's address on a network. */
export function addressOf(task: Task | undefined, networkId = 'back'): string {
  const attachment = task?.networks.find(({ network: { id } }) => id === networkId)
  return stripPrefixLength(must(attachment?.addresses[0], 'the task has an address'))
}

/** A leader with three nodes, the networks `back` and `shared`, and the names on them. */
export async function startMemberSwarm(subnet = '10.1.0.0/24') {
  const manager = await TestManager.lead(3)
  const names = new SwarmNames(manager.store)
  await manager.store.update((tx) => {
    const configs = [{ subnet, range: '', gateway: '', auxAddresses: {} }]
    const ipam = { driver: { name: 'default', options: {} }, configs }
    tx.create('network', network('back', { spec: networkSpec('back', { ipam }) }))
    tx.create('network', network('shared', { spec: networkSpec('shared') }))
  })
  await manager.quiet()
  return {
    manager,
    names,
    create(name: string, { replicas = 1, container, aliases = [], on = ['back'], ...over }: MemberOptions = {}) {
      const networks = on.map((target) => ({ target, aliases, addresses: [], driverOptions: {} }))
      const task = taskSpec({ container: containerSpec(container), networks })
      return manager.create(name, { mode: { kind: 'replicated', replicas }, task, ...over })
    },
    /** The task that the slot wants, or its replacement if that is there. */
    taskOf(name: string, slot = 1): Task {
      const tasks = manager.tasks(name).filter((task) => task.slot === slot)
      return must(tasks.sort((a, b) => a.desiredState - b.desiredState)[0], `${name}.${slot} has a task`)
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await manager[Symbol.asyncDispose]()
      names[Symbol.dispose]()
    },
  }
}
