import { kindOf, messageOf } from '#base/errors.js'
import type { Control } from '#model/control.js'
import type { Availability } from '#model/node.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { networkSpec } from '#test/support/objects.js'
import type { SimCluster } from './cluster.js'
import { FileUsers, withFiles } from './file-users.js'
import { withCopies } from './promotions.js'
import { imageFor, networkNames, randomSpec, serviceNames } from './specs.js'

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

  /** `wantsCopies`: whether `db` always asks for standby copies. */
  constructor(
    private readonly cluster: SimCluster,
    private readonly wantsCopies = false,
  ) {
    this.files = new FileUsers(cluster, (what, work) => this.attempt(what, work))
    this.changesRoles = cluster.rng.below(4) === 0
  }

  /** The first networks and services. */
  async begin(): Promise<void> {
    const control = this.cluster.leader?.control
    if (!control) return
    for (const name of networkNames)
      this.attempt(`create network ${name}`, () => control.createNetwork(smallNetwork(name)))
    this.files.begin(control)
    await this.cluster.run(100)
    for (const name of serviceNames)
      if (this.cluster.rng.below(6) > 0)
        this.attempt(`create ${name}`, () => this.create(control, randomSpec(this.cluster.rng, name)))
  }

  /** One user does something. The outcome follows later. */
  act(): void {
    const { rng } = this.cluster
    const control = this.cluster.pick(this.cluster.managers)?.control
    const name = this.cluster.pick(serviceNames) as string
    const network = this.cluster.pick(networkNames) as string
    if (!control) return
    if (rng.below(6) === 0) return this.files.act(control)
    if (this.changesRoles && rng.below(5) === 0) return this.changeRole(control)
    if (rng.below(8) === 0) return this.hurry(control, rng.below(3) === 0 ? name : 'db')
    const dice = rng.below(100)
    if (dice < 15) this.attempt(`create ${name}`, () => this.create(control, randomSpec(rng, name)))
    else if (dice < 40)
      this.change(control, name, 'scale', ({ mode, ...spec }) => ({ ...spec, mode: scaled(mode, rng.below(6)) }))
    else if (dice < 55) {
      const image = imageFor(rng, name)
      this.change(control, name, `use ${image} for`, (spec) => withImage(spec, image))
    } else if (dice < 62) {
      const spec = randomSpec(rng, name)
      this.change(control, name, 'change', () => this.complete(control, spec))
    } else if (dice < 67) this.attempt(`roll ${name} back`, () => this.rollBack(control, name))
    else if (dice < 74) this.attempt(`remove ${name}`, () => this.remove(control, name))
    else if (dice < 82) this.attempt(`create network ${network}`, () => control.createNetwork(smallNetwork(network)))
    else if (dice < 87) this.attempt(`remove network ${network}`, () => control.removeNetwork(network))
    else if (dice < 92) this.attempt(`look at ${name}`, () => this.checkRead(control, name))
    else if (dice < 95) this.changeZone(control)
    else {
      const node = this.cluster.pick(this.cluster.members)?.name ?? ''
      const availability = this.cluster.pick(['active', 'drain', 'pause', 'active'] as const) ?? 'active'
      this.setAvailability(control, node, availability)
    }
  }

  /** Gives `db` a spec with which it runs anywhere, so that there are volumes to move. */
  async runDatabase(): Promise<void> {
    const control = this.cluster.leader?.control
    const { task, ...spec } = withImage(randomSpec(this.cluster.rng, 'db'), 'app:0')
    const placement = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] }
    const { resources: _, ...modest } = task
    const database = { ...spec, mode: scaled(spec.mode, 2), task: { ...modest, placement } }
    await this.cluster.run(500)
    if (control)
      this.attempt('run db', async () => {
        await this.remove(control, 'db').catch(() => undefined)
        await this.create(control, database)
      })
    await this.cluster.run(4_000)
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
    return [...this.created].flatMap(([id, name]) => (present.has(id) || this.doomed.has(id) ? [] : name))
  }

  /** Changes that follow each other faster than containers stop. */
  private hurry(control: Control, name: string): void {
    const { rng, clock } = this.cluster
    const [kind, pauseMs, spec] = [rng.below(3), rng.below(1_500), randomSpec(rng, name)]
    const pause = (): Promise<void> => new Promise((resolve) => void clock.setTimer(pauseMs, resolve))
    const update = async (change: (spec: ServiceSpec) => ServiceSpec): Promise<ServiceSpec> => {
      const { id, meta, spec: old } = await control.getService(name)
      this.acknowledge(await control.updateService(id, meta.version, change(old), false), meta.version)
      return old
    }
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
        const { mode } = await update((old) => ({ ...old, mode: scaled(old.mode, 0) }))
        await pause()
        await update((old) => ({ ...old, mode }))
      })
    else
      this.attempt(`update ${name} twice`, async () => {
        await update(force)
        await pause()
        await update(force)
      })
  }

  private setAvailability(control: Control, node: string, availability: Availability): void {
    this.attempt(`set ${node} to ${availability}`, async () => {
      const { id, meta, spec } = await control.getNode(node)
      await control.updateNode(id, meta.version, { ...spec, availability })
    })
  }

  private changeZone(control: Control): void {
    const node = this.cluster.pick(this.cluster.members)?.name ?? ''
    this.attempt(`move ${node} to the other zone`, async () => {
      const { id, meta, spec } = await control.getNode(node)
      await control.updateNode(id, meta.version, { ...spec, labels: { zone: spec.labels['zone'] === 'a' ? 'b' : 'a' } })
    })
  }

  private changeRole(control: Control): void {
    const node = this.cluster.pick(this.cluster.members)?.name ?? ''
    this.attempt(`change the role of ${node}`, async () => {
      const { id, meta, spec } = await control.getNode(node)
      await control.updateNode(id, meta.version, { ...spec, role: spec.role === 'manager' ? 'worker' : 'manager' })
    })
  }

  private change(
    control: Control,
    name: string,
    what: string,
    change: (spec: ServiceSpec) => ServiceSpec | Promise<ServiceSpec>,
  ): void {
    this.attempt(`${what} ${name}`, async () => {
      const { id, meta, spec } = await control.getService(name)
      this.acknowledge(await control.updateService(id, meta.version, await change(spec), false), meta.version)
    })
  }

  private complete(control: Control, spec: ServiceSpec): Promise<ServiceSpec> {
    return withFiles(control, this.wantsCopies ? withCopies(spec) : spec)
  }

  private async create(control: Control, spec: ServiceSpec): Promise<void> {
    const service = await this.cluster.requests.createService(control, await this.complete(control, spec))
    this.created.set(service.id, spec.name)
    this.acknowledge(service)
  }

  private async rollBack(control: Control, name: string): Promise<void> {
    const { id, meta, spec } = await control.getService(name)
    this.acknowledge(await control.updateService(id, meta.version, spec, true), meta.version)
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

  /** `base` is the version that the user changed. */
  private acknowledge({ id, meta, spec }: Service, base = 0): void {
    const change = `${id}@${base}`
    if (this.changed.has(change)) this.cluster.violate(`two changes of version ${base} of ${spec.name} were accepted`)
    if (base > 0) this.changed.add(change)
    this.seen.set(id, Math.max(this.seen.get(id) ?? 0, meta.version))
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

export function withImage(spec: ServiceSpec, image: string): ServiceSpec {
  const { container } = spec.task
  return container ? { ...spec, task: { ...spec.task, container: { ...container, image } } } : spec
}

/** Few addresses, so that they are used again soon. */
function smallNetwork(name: string): ReturnType<typeof networkSpec> {
  const subnet = name === 'front' ? '10.90.0.0/27' : '10.90.1.0/27'
  return networkSpec(name, {
    ipam: {
      driver: { name: 'default', options: {} },
      configs: [{ subnet, range: '', gateway: '', auxAddresses: {} }],
    },
  })
}
