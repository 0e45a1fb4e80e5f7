import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import type { Manager } from '#manager/manager.js'
import { serviceSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'

const ghost = serviceSpec('ghost', { mode: { kind: 'replicated', replicas: 0 } })
const muchLaterMs = 600_000

/** Three managers. The third sends writes whose connections break. */
class LateWrites implements Disposable {
  readonly cluster = new SimCluster(1)

  manager(at: number): Manager {
    return must(this.cluster.managers[at], 'there are three managers')
  }

  /** Lets time pass until the work has ended. Returns `done`, or the message of its error. */
  async outcomeOf(work: Promise<unknown>): Promise<string> {
    let outcome: string | undefined
    void work.then(() => 'done', messageOf).then((text) => (outcome = text))
    await this.cluster.until('an answer', 30_000, () => outcome !== undefined)
    return must(outcome, 'the work has ended')
  }

  /** Begins to create the service. Only the first attempt is late, and its sender gives it up after `breakMs`. */
  async beginCreation(
    arrivalMs: number,
    breakMs: number,
    isDeployment = false,
  ): Promise<{ creation: Promise<unknown> }> {
    const { wire, requests, deployments } = this.cluster
    wire.latePercent = 100
    wire.pickLateTimes = () => {
      wire.latePercent = 0
      return { arrivalMs, breakMs }
    }
    const { control } = this.manager(2)
    const request = { secrets: [], configs: [], networks: [], services: [ghost], removedServices: [] }
    const creation = isDeployment ? deployments.deploy(control, request) : requests.createService(control, ghost)
    creation.catch(() => undefined)
    await this.cluster.run(500)
    return { creation }
  }

  async remove(): Promise<void> {
    assert.equal(await this.outcomeOf(this.manager(2).control.removeService(ghost.name)), 'done')
  }

  async elect(at: number): Promise<void> {
    void this.cluster.leader?.raft.transferLeadership(this.manager(at).raft.raftId)
    await this.cluster.until('the next leader', 10_000, () => this.cluster.leader === this.manager(at))
  }

  async deliverLateCalls(): Promise<void> {
    this.cluster.wire.heal()
    await this.cluster.run(2_000)
    assert.equal(this.cluster.leader?.store.view().count('service'), 0, 'the removed service is there again')
  }

  [Symbol.dispose](): void {
    this.cluster.end()
  }
}

/** A creation is repeated at the next leader. The first attempt arrives when the first leader leads again. */
export async function arrivesInLaterTerm(): Promise<void> {
  using swarm = new LateWrites()
  await swarm.cluster.found(3, 0)
  const { creation } = await swarm.beginCreation(muchLaterMs, muchLaterMs)
  await swarm.elect(1)
  assert.equal(await swarm.outcomeOf(creation), 'done')
  await swarm.remove()
  await swarm.elect(0)
  await swarm.deliverLateCalls()
}

/** As `arrivesInLaterTerm`, but the repetition is refused, so the log has no trace of the request. */
export async function arrivesAfterRefusal(): Promise<void> {
  using swarm = new LateWrites()
  await swarm.cluster.found(3, 0)
  await swarm.outcomeOf(swarm.manager(0).control.createService(ghost))
  const { creation } = await swarm.beginCreation(muchLaterMs, muchLaterMs)
  await swarm.elect(1)
  assert.match(await swarm.outcomeOf(creation), /name conflicts|already exists/)
  await swarm.remove()
  await swarm.elect(0)
  await swarm.deliverLateCalls()
}

/** A creation is repeated at the same leader, over a new connection. */
export async function arrivesInSameTerm(): Promise<void> {
  using swarm = new LateWrites()
  await swarm.cluster.found(3, 0)
  const { creation } = await swarm.beginCreation(muchLaterMs, 1)
  assert.equal(await swarm.outcomeOf(creation), 'done')
  await swarm.remove()
  await swarm.deliverLateCalls()
}

/** The answer to a creation is lost, and somebody removes the service before it is repeated at the next leader. */
export const repeatsAfterRemoval = (): Promise<void> => losesAnswer(false)

/** As `repeatsAfterRemoval`, for a deployment. */
export const deploysAfterRemoval = (): Promise<void> => losesAnswer(true)

async function losesAnswer(isDeployment: boolean): Promise<void> {
  using swarm = new LateWrites()
  await swarm.cluster.found(3, 0)
  const { creation } = await swarm.beginCreation(1, muchLaterMs, isDeployment)
  await swarm.remove()
  await swarm.elect(1)
  assert.match(await swarm.outcomeOf(creation), /the change was stored, but the leader's answer was lost/)
  await swarm.deliverLateCalls()
}
