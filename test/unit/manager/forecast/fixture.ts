import { must } from '#base/assert.js'
import { forecastFaults, listAskingSubjects } from '#manager/forecast/faults.js'
import { forecastLosses, type ForecastFacts } from '#manager/forecast/forecast.js'
import { finishSteps } from '#manager/store/steps.js'
import type { NodeId } from '#model/ids.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import type { HostLoss } from '#model/monitoring/host-loss.js'
import { describeOutcome, explainCause } from '#model/monitoring/host-loss-text.js'
import type { Node } from '#model/node.js'
import { currentRelease } from '#model/release.js'
import { newestContainerField } from '#model/containers/container-spec.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'

export interface Shape {
  on?: string
  replicas?: number
  labels?: Record<string, string>
  container?: object
  task?: object
  ports?: object[]
  hasDefaults?: boolean
}

export const gigabytes = (count: number): object => ({
  Resources: { Reservations: { MemoryBytes: count * 1024 ** 3 } },
})

export const volume = (Source: string, Labels: Record<string, string> = {}): object => ({
  Type: 'volume',
  Source,
  Target: '/data',
  VolumeOptions: { Labels },
})

/** A container with the labels for an automatic failover. */
export const failingOver = (source: string): object => ({
  Labels: { 'skep.stop-on-disconnect': '30s' },
  Mounts: [volume(source, { 'skep.copies': '2', 'skep.promote': 'auto' })],
})

/** A leader's loops on nodes of 8 GB, of which the first are managers. The test writes the records of standby copies. */
export class ForecastSwarm implements AsyncDisposable {
  private constructor(readonly manager: TestManager) {}

  static async start(nodes = 3, managers = 3): Promise<ForecastSwarm> {
    const manager = await TestManager.lead(nodes)
    manager.leaveOut('standby copies')
    await manager.store.update((tx) => {
      for (let n = 1; n <= nodes; n++) {
        const node = must(tx.get('node', `n${n}`), 'it was made')
        const managerStatus = { raftId: n, address: '', leader: n === 1, reachability: 'reachable' } as const
        const description = node.description && {
          ...node.description,
          engineVersion: currentRelease,
          containerFieldMax: newestContainerField,
        }
        tx.update('node', { ...node, description, ...(n <= managers && { managerStatus }) })
      }
    })
    return new ForecastSwarm(manager)
  }

  static describe(name: string, { replicas = 1, labels, container, task, ports, hasDefaults }: Shape): ServiceSpec {
    const json = {
      Name: name,
      Labels: { ...(name.includes('_') && { [stackLabel]: name.split('_')[0] }), ...labels },
      Mode: { Replicated: { Replicas: replicas } },
      TaskTemplate: { ContainerSpec: { Image: 'app:1', ...container }, ...task },
      ...(ports && { EndpointSpec: { Ports: ports } }),
    }
    return { ...serviceSpec.fromJson(json, ''), ...(hasDefaults && { defaults: { silent: [] } }) }
  }

  /** With `on`, the other nodes are paused until its tasks run. */
  async add(name: string, shape: Shape = {}, change = (spec: ServiceSpec) => spec): Promise<void> {
    const others = this.view.list('node').filter(({ id }) => shape.on !== undefined && id !== shape.on)
    for (const { id } of others) await this.setAvailability(id, 'pause')
    await this.manager.create(name, change(ForecastSwarm.describe(name, shape)))
    await this.manager.pass(3_000, 1_000)
    for (const { id, spec } of others) await this.setAvailability(id, spec.availability)
  }

  setAvailability(id: string, availability: Node['spec']['availability']): Promise<void> {
    return this.manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))
  }

  /** Records a standby copy that is two seconds old, or with `last: undefined` one that is not complete. */
  copy(name: string, from: string, to: string, over: Partial<VolumeStandby> = {}): Promise<void> {
    const [primaryId, targetId, volumes] = [from as NodeId, to as NodeId, [name]]
    const last = {
      nodeId: targetId,
      nodeName: to,
      volumes,
      momentMs: this.manager.clock.nowMs() - 2_000,
      freezes: { recent: [] },
      pace: { roundMs: 0, lagMs: 0, costsMs: [0] },
    }
    const record = { id: name, volumes, primaryId, primaryName: from, targetId, targetName: to, everyMs: 10_000, last }
    return this.manager.store.update((tx) => {
      if (tx.get('volumeStandby', name)) tx.remove('volumeStandby', name)
      tx.create('volumeStandby', { ...record, holderIds: [targetId], error: '', notice: '', isOverdue: false, ...over })
    })
  }

  get view() {
    return this.manager.store.view()
  }

  forecast(keys: readonly string[], facts?: ForecastFacts) {
    return finishSteps(forecastLosses(this.view, keys, this.manager.clock.nowMs(), facts))
  }

  loss(stack: string, host: string, facts?: ForecastFacts): HostLoss {
    const losses = this.forecast([stack], facts).get(stack)
    return must(
      losses?.find(({ Hosts }) => Hosts[0] === host),
      `there is a forecast for ${stack} without ${host}`,
    )
  }

  /** The outcome, and the sentence of each cause. */
  say(stack: string, host: string, facts?: ForecastFacts): string {
    const [subject, loss] = [{ Name: stack, Kind: 'stack' }, this.loss(stack, host, facts)]
    return [describeOutcome(subject, loss), ...loss.Causes.map((cause) => explainCause(subject, loss, cause)[0])].join(
      ' | ',
    )
  }

  warnings(): string[] {
    return forecastFaults(this.view, this.forecast(listAskingSubjects(this.view))).map(({ message }) => message)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.manager[Symbol.asyncDispose]()
  }
}
