import { delay } from '#base/clock.js'
import type { ApplyResult, ChangeRequest } from '#model/stacks/change-plan.js'
import type { Control } from '#model/control.js'
import type { ServiceSpec } from '#model/service.js'
import type { SimCluster } from './cluster.js'
import { stackName } from './features.js'
import { files, withFileNames } from './file-users.js'
import { networkNames, smallNetwork } from './specs.js'

export const emptyRequest: ChangeRequest = {
  stack: stackName,
  secrets: [],
  configs: [],
  networks: [],
  services: [],
  removedServices: [],
}

/** Users who share a Compose file. Each edits and deploys it, and keeps the edit if that succeeds. */
export class StackUsers {
  private services: readonly ServiceSpec[] = []
  private readonly contents = new Map<string, number>()

  constructor(private readonly cluster: SimCluster) {}

  specOf(name: string): ServiceSpec | undefined {
    return this.services.find((spec) => spec.name === name)
  }

  /** Deploys the file with these specs in it, and without the service `dropped`. Returns the warnings. */
  async deploy(control: Control, edited: readonly ServiceSpec[], dropped?: string): Promise<string[]> {
    const { rng } = this.cluster
    const isKept = ({ name }: ServiceSpec): boolean => name !== dropped && !edited.some((spec) => spec.name === name)
    const services = [...this.services.filter(isKept), ...edited]
    const changed = files[rng.below(3 * files.length)]
    if (changed) this.contents.set(changed.name, 1 + rng.below(4))
    const filesOf = (wanted: string) =>
      files
        .filter(({ kind }) => kind === wanted)
        .map(({ name }) => ({ name, labels: {}, data: Uint8Array.of(this.contents.get(name) ?? 1) }))
    const request: ChangeRequest = {
      ...emptyRequest,
      prune: dropped !== undefined,
      secrets: filesOf('secret'),
      configs: filesOf('config'),
      networks: networkNames.map((name) => smallNetwork(name)),
      services: services.map(withFileNames),
    }
    const { changes } = await this.send(control, request)
    this.services = services
    return changes.flatMap(({ warnings }) => warnings)
  }

  /** To the last revision that has worked, or to any other. */
  async rollBack(control: Control): Promise<void> {
    const { revisions } = await control.getStack(stackName)
    const rollbackTo = this.cluster.rng.below(2) === 0 ? 0 : (this.cluster.pick(revisions)?.number ?? 0)
    await this.send(control, { ...emptyRequest, rollbackTo })
  }

  /** Most users see the plan first, and some take their time to read it. */
  private send(control: Control, request: ChangeRequest): Promise<ApplyResult> {
    const { rng, clock, deployments } = this.cluster
    const readsMs = this.services.length > 0 && rng.below(3) === 0 ? rng.below(3_000) : 0
    return deployments.deploy(control, request, rng.below(4) === 0 ? undefined : () => delay(clock, readsMs))
  }
}
