import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { splitVolumeFaults, tornGroupFaults } from '#manager/monitoring/problems/group-faults.js'
import type { ContainerSpec, MountSpec } from '#model/containers/container-spec.js'
import type { Fault } from '#model/monitoring/problem.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import { TaskState } from '#model/task-state.js'
import { bindMount, PathsFixture, replicas, specOf, type Settings } from './paths-fixture.js'

export interface Part extends Settings {
  mounts?: MountSpec[]
  count?: number
  gibibytes?: number
  maxReplicas?: number
  container?: Partial<ContainerSpec>
}
export type File = Record<string, Part>

export const socket = bindMount('/var/run/docker.sock', { readOnly: true, target: '/var/run/docker.sock' })
export const routed: Part = { container: { labels: { 'traefik.enable': 'true' } } }

function specOfPart(name: string, part: Part): ServiceSpec {
  const { mounts = [], count = 1, gibibytes, maxReplicas = 0, container, ...settings } = part
  const spec = specOf(name, mounts, { ...replicas(count), ...settings })
  const reservations = { nanoCpus: 0, memoryBytes: (gibibytes ?? 0) * 1024 ** 3, generic: [] }
  const task = {
    ...spec.task,
    container: { ...must(spec.task.container, 'it has one'), ...container },
    placement: { ...must(spec.task.placement, 'it has one'), maxReplicas },
    ...(gibibytes && { resources: { reservations } }),
  }
  return { ...spec, task }
}

/** The stacks of `skep deploy` on three nodes with 8 GiB each. Names without a stack are those of `shop`. */
export class Projects implements AsyncDisposable {
  private constructor(readonly swarm: PathsFixture) {}

  static async start(): Promise<Projects> {
    const swarm = await PathsFixture.start()
    swarm.give(socket.source, { n1: 'file', n2: 'file', n3: 'file' })
    for (const id of ['n1', 'n2', 'n3'])
      await swarm.manager.setNode(id, (node) => ({
        ...node,
        description: { ...must(node.description, 'it has one'), engineVersion: currentRelease, containerFieldMax: 99 },
      }))
    return new Projects(swarm)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.swarm[Symbol.asyncDispose]()
  }

  request(file: File, over: Partial<ChangeRequest> = {}): ChangeRequest {
    const { stack = 'shop' } = over
    const services = Object.entries(file).map(([name, part]) => specOfPart(`${stack}_${name}`, part))
    return { ...emptyChangeRequest(), stack, services, defaults: true, ...over }
  }

  async deploy(file: File, over?: Partial<ChangeRequest>): Promise<void> {
    assert.deepEqual((await this.swarm.control.apply(this.request(file, over))).errors, [])
    await this.swarm.settle()
  }

  /** The problems and warnings of the plan. */
  async plan(file: File): Promise<string> {
    const { changes } = await this.swarm.control.plan(this.request(file))
    return changes.flatMap(({ problem, warnings }) => [problem, ...warnings].filter(Boolean)).join('\n')
  }

  /** The nodes on which these services run, each once. Each service has to run. */
  nodesOf(...names: string[]): string[] {
    const all = names.map((name) => this.swarm.nodesOf(name.includes('_') ? name : `shop_${name}`))
    assert.ok(
      all.every(({ length }) => length > 0),
      names.map((name, at) => `${name}: ${all[at]?.join()} ${this.waitOf(name)}`).join('\n'),
    )
    return [...new Set(all.flat())].sort()
  }

  nodeOf(...names: string[]): string {
    const nodes = this.nodesOf(...names)
    assert.equal(nodes.length, 1, `${names.join(', ')} run on ${nodes.join(', ')}`)
    return nodes[0] ?? ''
  }

  /** Such as `1:n2`, for each replica. */
  slotsOf(name: string): string[] {
    const tasks = this.swarm.running(`shop_${name}`)
    return tasks.map(({ slot, nodeId }) => `${slot}:${nodeId}`).sort()
  }

  waitOf(name: string): string {
    const tasks = this.swarm.manager.tasks(this.swarm.service(name.includes('_') ? name : `shop_${name}`).id)
    const waiting = tasks.find(
      (task) => task.status.state === TaskState.pending && task.desiredState <= TaskState.running,
    )
    return waiting?.status.err ?? ''
  }

  get faults(): Fault[] {
    const view = this.swarm.manager.store.view()
    return [...splitVolumeFaults(view), ...tornGroupFaults(view)]
  }

  async cutPower(nodeId: string): Promise<void> {
    this.swarm.manager.agent.silent.add(nodeId)
    await this.swarm.setState(nodeId, 'down')
    await this.swarm.settle()
  }

  async restorePower(nodeId: string): Promise<void> {
    this.swarm.manager.agent.silent.delete(nodeId)
    await this.swarm.setState(nodeId, 'ready')
    await this.swarm.manager.agent.poke()
    await this.swarm.settle()
  }
}

export const withImage = (file: File, image: string): File =>
  Object.fromEntries(Object.entries(file).map(([name, part]) => [name, { ...part, image }]))
