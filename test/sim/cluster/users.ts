import { delay } from '#base/clock.js'
import { kindOf, messageOf } from '#base/errors.js'
import type { Control, WrittenService } from '#model/control.js'
import type { Availability, NodeSpec } from '#model/node.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { alertChannel } from './alert-receiver.js'
import type { SimCluster } from './cluster.js'
import { stackName, withFeatures, type Feature, type Features } from './features.js'
import { FileUsers, withFiles } from './file-users.js'
import { failingChanges, misplacedLabels, mistakes } from './mistakes.js'
import { runOneOff } from './one-offs.js'
import {
  imageFor,
  networkNames,
  one,
  randomSpec,
  serviceNames,
  smallNetwork,
  withImage,
  withoutDemands,
} from './specs.js'
import { StackUsers } from './stack-users.js'

type Change = (spec: ServiceSpec) => ServiceSpec | Promise<ServiceSpec>

/**
 * Users who change the swarm through any manager, and do not wait for one another. What a manager acknowledged must be
 * seen by everyone who asks later.
 */
export class Users {
  /** The newest acknowledged version of each service. */
  private readonly seen = new Map<string, number>()
  private readonly removed = new Set<string>()
  /** Versions of services that somebody has changed: nobody else may. */
  private readonly changed = new Set<string>()
  /** Services whose removal was asked for, with any outcome. */
  private readonly doomed = new Set<string>()
  /** Names whose creation was acknowledged, with the ids. */
  private readonly created = new Map<string, string>()

  /** Requests without an answer yet. */
  waiting = 0
  private readonly files: FileUsers
  /** Each additional manager costs time, so few runs have promotions. */
  private readonly changesRoles: boolean

  private readonly stack: StackUsers
  /** The service that gets half of all changes, so that they meet. */
  private readonly favourite: string
  /** Each service costs time, so a life has only some. */
  private readonly names: readonly string[]
  /** For images that no earlier version had. */
  private tag = 10

  constructor(
    private readonly cluster: SimCluster,
    readonly features: Features,
  ) {
    this.files = new FileUsers(cluster, (what, work) => this.attempt(what, work))
    this.stack = new StackUsers(cluster)
    this.changesRoles = cluster.rng.below(4) === 0
    this.favourite = one(cluster.rng, ['web', 'web', 'web', 'db', 'db', 'api', 'agent'])
    this.names = serviceNames.filter((name) => this.mustRun(name) || cluster.rng.below(5) < 2)
  }

  /** The first networks and services. */
  async begin(): Promise<void> {
    const { cluster, features } = this
    const { rng } = cluster
    const control = cluster.leader?.control
    if (!control) return
    const specs = this.names.map((name) => {
      if (!this.mustRun(name)) return this.newSpec(name)
      const { mode, ...spec } = withoutDemands(withImage(randomSpec(rng, name), name === 'batch' ? 'once:0' : 'app:0'))
      const { before: _, ...ready } = withFeatures({ ...spec, mode: scaled(mode, 2 + rng.below(2)) }, rng, features)
      return ready
    })
    if (features.has('alerts')) this.attempt('add an alert channel', () => control.addAlertChannel(alertChannel))
    if (features.has('stacks')) this.attempt('deploy the stack', () => this.stack.deploy(control, specs))
    else {
      for (const name of networkNames) this.createNetwork(control, name)
      this.files.begin(control)
      await cluster.run(100)
      for (const spec of specs) this.attempt(`create ${spec.name}`, () => this.create(control, spec))
    }
    await cluster.run(1_000 + rng.below(5_000))
  }

  /** One user does something. The outcome follows later. */
  act(): void {
    const { rng } = this.cluster
    const control = this.cluster.pick(this.cluster.managers)?.control
    const name = rng.below(2) === 0 ? this.favourite : one(rng, this.names)
    const network = one(rng, networkNames)
    if (!control) return
    const isMissing = this.cluster.leader && !this.cluster.services.some(({ spec }) => spec.name === name)
    if (isMissing && rng.below(2) === 0)
      return this.attempt(`create ${name}`, () => this.create(control, this.newSpec(name)))
    if (rng.below(24) < this.features.size + 4 && this.useFeature(control, name)) return
    if (rng.below(6) === 0) return this.files.act(control)
    if (this.changesRoles && rng.below(5) === 0) return this.changeRole(control)
    if (rng.below(8) === 0) return this.hurry(control, rng.below(2) === 0 && this.names.includes('db') ? 'db' : name)
    const dice = rng.below(100)
    if (dice < 5) this.attempt(`create ${name}`, () => this.create(control, this.newSpec(name)))
    else if (dice < 27)
      this.change(control, name, 'scale', ({ mode, ...spec }) => ({ ...spec, mode: scaled(mode, rng.below(6)) }))
    else if (dice < 48) this.useImage(control, name, imageFor(rng, name))
    else if (dice < 62) this.change(control, name, 'change', () => withFiles(control, this.newSpec(name)))
    else if (dice < 69) this.attempt(`roll ${name} back`, () => this.rollBack(control, name))
    else if (dice < 74) this.attempt(`remove ${name}`, () => this.remove(control, name))
    else if (dice < 82) this.createNetwork(control, network)
    else if (dice < 86) this.attempt(`remove network ${network}`, () => control.removeNetwork(network))
    else if (dice < 92) this.attempt(`look at ${name}`, () => this.checkRead(control, name))
    else if (dice < 95) this.changeZone(control)
    else this.setAvailability(control, this.pickNode(), one(rng, ['active', 'drain', 'pause', 'active'] as const))
  }

  /** Returns whether the life has a feature that needs users. */
  private useFeature(control: Control, name: string): boolean {
    const { cluster } = this
    const { rng } = cluster
    const actions: [Feature, () => void][] = [
      ['canaries', () => this.useImage(control, name, `${one(rng, ['app', 'buggy'])}:${this.tag++}`)],
      ['canaries', () => this.attempt(`promote ${name}`, () => control.promoteService(name))],
      ['balance', () => this.rebalance(control)],
      ['schedules', () => this.attempt('run batch now', () => control.runService('batch'))],
      ['oneOffs', () => this.attempt(`run a command of ${name}`, () => runOneOff(cluster, control, name))],
      ['stacks', () => this.deploy(control, name)],
      ['stacks', () => this.deploy(control, name)],
      ['stacks', () => this.attempt('roll the stack back', () => this.stack.rollBack(control))],
      ['mistakes', () => this.change(control, name, ...this.pickMistake(mistakes))],
      ['mistakes', () => this.failAndRollBack(control, name)],
    ]
    const [, action] = cluster.pick(actions.filter(([feature]) => this.features.has(feature))) ?? []
    action?.()
    return action !== undefined
  }

  /** Often a user moves a volume, or drains its node. Sometimes one cancels the newest move. */
  moveVolumes(): void {
    const { cluster } = this
    const control = cluster.pick(cluster.managers)?.control
    const record = cluster.pick(cluster.leader?.store.view().list('volumeLocation') ?? [])
    if (!control || !record) return
    const { volume, nodeId } = record
    const target = cluster.pick(cluster.members.filter(({ name }) => name !== nodeId))?.name ?? ''
    const dice = cluster.rng.below(20)
    if (dice < 10) this.attempt(`move ${volume} to ${target}`, () => control.moveVolume({ volume, target }))
    else if (dice === 10) this.setAvailability(control, nodeId, 'drain')
    else if (dice === 11)
      this.attempt('cancel a move', async () => {
        const move = (await control.listVolumeMoves()).at(-1)
        if (move) await control.cancelVolumeMove(move.id)
      })
  }

  promote(volume: string): void {
    const control = this.cluster.pick(this.cluster.managers)?.control
    if (control) this.attempt(`promote ${volume}`, () => control.promoteVolume({ volume }))
  }

  /** Acknowledged services that nobody removed must be there. */
  lost(services: readonly Service[]): string[] {
    const present = new Set<string>(services.map(({ id }) => id))
    return [...this.created].flatMap(([id, name]) =>
      present.has(id) || this.doomed.has(id) || this.cluster.deployments.pruned.has(id) ? [] : name,
    )
  }

  /** These begin with a spec that can run anywhere. */
  private mustRun(name: string): boolean {
    const { features } = this
    if (name === 'db' && (features.has('moves') || features.has('promotions'))) return true
    return name === this.favourite || (name === 'batch' && features.has('schedules'))
  }

  private newSpec(name: string): ServiceSpec {
    const { rng } = this.cluster
    return withFeatures(randomSpec(rng, name), rng, this.features)
  }

  private pickNode(): string {
    return this.cluster.pick(this.cluster.members)?.name ?? ''
  }

  private pickMistake(known: typeof mistakes): [what: string, change: (spec: ServiceSpec) => ServiceSpec] {
    const { rng } = this.cluster
    const [what, mistake] = one(rng, Object.entries(known))
    return [`use ${what} for`, (spec) => mistake(spec, this.tag++, rng)]
  }

  /** Changes one or two services in the stack's file, or takes one out of it. */
  private deploy(control: Control, name: string): void {
    const { rng } = this.cluster
    const edit = (edited: string): ServiceSpec => {
      const spec = this.stack.specOf(edited)
      const dice = rng.below(10)
      if (!spec || dice < 2) return this.newSpec(edited)
      if (dice < 5 && this.features.has('mistakes')) return this.pickMistake(mistakes)[1](spec)
      return dice < 8 ? withImage(spec, imageFor(rng, edited)) : { ...spec, mode: scaled(spec.mode, rng.below(5)) }
    }
    const other = one(rng, this.names)
    const dropped = other !== name && rng.below(4) === 0 ? other : undefined
    const names = [...new Set([name, other])].filter((edited) => edited !== dropped)
    const specs = names.map(edit)
    this.attempt(
      `deploy the stack with another ${names.join(' and ')}${dropped ? `, without ${dropped}` : ''}`,
      async () => {
        const warnings = await this.stack.deploy(control, specs, dropped)
        for (const spec of specs) this.checkWarnings(spec, warnings)
      },
    )
  }

  /** Each attempt to mend a service is another mistake, until the user gives up. */
  private failAndRollBack(control: Control, name: string): void {
    const { rng, clock } = this.cluster
    const row = Array.from({ length: 2 + rng.below(2) }, () => this.pickMistake(failingChanges)[1])
    this.attempt(`make ${row.length} changes of ${name} that fail, and roll it back`, async () => {
      const { spec } = await control.getService(name)
      for (const mistake of row) {
        await this.update(control, name, () => mistake(spec))
        await delay(clock, rng.below(4_000))
      }
      await this.rollBack(control, name)
    })
  }

  /** Empties a node, so that there is something to even out. */
  private rebalance(control: Control): void {
    const node = this.pickNode()
    this.attempt(`drain ${node}, activate it and rebalance`, async () => {
      for (const availability of ['drain', 'active'] as const) {
        await changeNode(control, node, (spec) => ({ ...spec, availability }))
        await delay(this.cluster.clock, 2_000)
      }
      await control.rebalance()
    })
  }

  /** Changes that follow each other faster than containers stop. */
  private hurry(control: Control, name: string): void {
    const { rng, clock } = this.cluster
    const [kind, pauseMs, spec] = [rng.below(3), rng.below(1_500), this.newSpec(name)]
    const force = ({ task, ...rest }: ServiceSpec): ServiceSpec => ({
      ...rest,
      task: { ...task, forceUpdate: task.forceUpdate + 1 },
    })
    if (kind === 0)
      this.attempt(`remove ${name} and create it again`, async () => {
        await this.remove(control, name)
        await this.create(control, spec)
      })
    else if (kind === 1)
      this.attempt(`scale ${name} to 0 and back`, async () => {
        const { mode } = await this.update(control, name, (old) => ({ ...old, mode: scaled(old.mode, 0) }))
        await delay(clock, pauseMs)
        await this.update(control, name, (old) => ({ ...old, mode }))
      })
    else
      this.attempt(`update ${name} twice`, async () => {
        await this.update(control, name, force)
        await delay(clock, pauseMs)
        await this.update(control, name, force)
      })
  }

  private setAvailability(control: Control, node: string, availability: Availability): void {
    this.attempt(`set ${node} to ${availability}`, () =>
      changeNode(control, node, (spec) => ({ ...spec, availability })),
    )
  }

  private changeZone(control: Control): void {
    const node = this.pickNode()
    this.attempt(`move ${node} to the other zone`, () =>
      changeNode(control, node, (spec) => ({ ...spec, labels: { zone: spec.labels['zone'] === 'a' ? 'b' : 'a' } })),
    )
  }

  private changeRole(control: Control): void {
    const node = this.pickNode()
    this.attempt(`change the role of ${node}`, () =>
      changeNode(control, node, (spec) => ({ ...spec, role: spec.role === 'manager' ? 'worker' : 'manager' })),
    )
  }

  private createNetwork(control: Control, name: string): void {
    const labels: Record<string, string> = this.features.has('stacks') ? { [stackLabel]: stackName } : {}
    this.attempt(`create network ${name}`, () => control.createNetwork(smallNetwork(name, labels)))
  }

  private useImage(control: Control, name: string, image: string): void {
    this.change(control, name, `use ${image} for`, (spec) => withImage(spec, image))
  }

  private change(control: Control, name: string, what: string, change: Change): void {
    this.attempt(`${what} ${name}`, () => this.update(control, name, change))
  }

  /** Returns the spec from before. */
  private async update(control: Control, name: string, change: Change): Promise<ServiceSpec> {
    const { id, meta, spec } = await control.getService(name)
    this.acknowledge(await control.updateService(id, meta.version, await change(spec), false), meta.version, spec)
    return spec
  }

  private async create(control: Control, spec: ServiceSpec): Promise<void> {
    const service = await this.cluster.requests.createService(control, await withFiles(control, spec))
    this.created.set(service.id, spec.name)
    this.acknowledge(service)
  }

  private async rollBack(control: Control, name: string): Promise<void> {
    const { id, meta, spec } = await control.getService(name)
    this.acknowledge(await control.updateService(id, meta.version, spec, true), meta.version, spec)
  }

  private async remove(control: Control, name: string): Promise<void> {
    const { id } = await control.getService(name)
    this.doomed.add(id)
    await control.removeService(id)
    this.removed.add(id)
  }

  /** A read must show everything that was acknowledged before it began. */
  private async checkRead(control: Control, name: string): Promise<void> {
    const seen = new Map(this.seen)
    const removed = new Set(this.removed)
    const { id, meta } = await control.getService(name)
    if (removed.has(id)) this.cluster.violate(`a read shows service ${name}, whose removal was acknowledged before`)
    const expected = seen.get(id) ?? 0
    if (meta.version < expected)
      this.cluster.violate(`a read shows version ${meta.version} of ${name}, but ${expected} was acknowledged before`)
  }

  /** `base` is the version that the user changed, and `before` its spec. */
  private acknowledge({ id, meta, spec, warnings = [] }: WrittenService, base = 0, before?: ServiceSpec): void {
    this.checkWarnings(spec, warnings, before)
    const change = `${id}@${base}`
    if (this.changed.has(change)) this.cluster.violate(`two changes of version ${base} of ${spec.name} were accepted`)
    if (base > 0) this.changed.add(change)
    this.seen.set(id, Math.max(this.seen.get(id) ?? 0, meta.version))
  }

  private checkWarnings({ name, labels }: ServiceSpec, warnings: readonly string[], before?: ServiceSpec): void {
    for (const label of misplacedLabels)
      if (
        label in labels &&
        before?.labels[label] === undefined &&
        !warnings.some((warning) => warning.includes(label))
      )
        this.cluster.violate(`the answer does not say that the label ${label} of ${name} has no effect`)
  }

  private attempt(what: string, work: () => Promise<unknown>): void {
    const { log } = this.cluster
    const number = log.count
    log.add(`user: ${what} [${number}]`)
    this.waiting++
    work().then(
      () => {
        this.waiting--
        log.add(`user: done [${number}]`)
      },
      (thrown: unknown) => {
        this.waiting--
        log.add(`user: ${kindOf(thrown)} [${number}]: ${messageOf(thrown)}`)
        if (kindOf(thrown) === 'internal') this.cluster.violate(`${what} failed: ${String((thrown as Error).stack)}`)
      },
    )
  }
}

function scaled(mode: ServiceSpec['mode'], count: number): ServiceSpec['mode'] {
  if (mode.kind === 'replicated') return { ...mode, replicas: count }
  return mode.kind === 'replicatedJob' ? { ...mode, totalCompletions: mode.maxConcurrent + count } : mode
}

async function changeNode(control: Control, name: string, change: (spec: NodeSpec) => NodeSpec): Promise<void> {
  const { id, meta, spec } = await control.getNode(name)
  await control.updateNode(id, meta.version, change(spec))
}
