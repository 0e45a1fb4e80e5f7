import { conflict, invalid, notFound } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { Container } from './container.js'
import type { ContainerRecord } from './container-record.js'

/** Docker's rule for names. */
const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]+$/

/** All containers of this daemon, in memory and in the state database. */
export class ContainerStore {
  private readonly byId = new Map<string, Container>()
  private readonly idByName = new Map<string, string>()
  /** Containers with links, of which there are few. */
  private readonly linking = new Set<Container>()

  constructor(private readonly bucket: Bucket<ContainerRecord>) {
    for (const { value } of bucket.list()) this.index(new Container(value))
  }

  all(): Container[] {
    return [...this.byId.values()]
  }

  /** Whether at least so many containers run. */
  hasRunning(count: number): boolean {
    let missing = count
    for (const { isUp } of this.byId.values()) if (isUp && --missing <= 0) break
    return missing <= 0
  }

  byExactId(id: string): Container | undefined {
    return this.byId.get(id)
  }

  isNameTaken(name: string): boolean {
    return this.idByName.has(name)
  }

  /** Finds a container by id, name or unique prefix of an id. Throws `notFound`, or `invalid` if several match. */
  find(ref: string): Container {
    const only = this.findIfThere(ref)
    if (!only) throw notFound(`No such container: ${ref}`)
    return only
  }

  /** Like `find`, but returns undefined if no container matches. Throws `invalid` if several match. */
  findIfThere(ref: string): Container | undefined {
    const name = ref.startsWith('/') ? ref.slice(1) : ref
    const exact = this.byId.get(ref) ?? this.byId.get(this.idByName.get(name) ?? '') ?? this.byLinkName(name)
    if (exact) return exact
    const starting = ref === '' ? [] : this.all().filter((container) => container.id.startsWith(ref))
    if (starting.length > 1) throw invalid(`Multiple IDs found with provided prefix: ${ref}`)
    return starting[0]
  }

  /** The links to a container and the containers that have them. */
  links(): Map<string, { parent: Container; alias: string }[]> {
    const all = new Map<string, { parent: Container; alias: string }[]>()
    for (const parent of this.linking) {
      for (const { containerId, alias } of parent.record.links ?? [])
        all.set(containerId, [...(all.get(containerId) ?? []), { parent, alias }])
    }
    return all
  }

  /** `app/db`: the container that `app` has linked as `db`. */
  private byLinkName(name: string): Container | undefined {
    const slash = name.indexOf('/')
    if (slash < 0) return undefined
    const parent = this.byId.get(this.idByName.get(name.slice(0, slash)) ?? '')
    const link = parent?.record.links?.find(({ alias }) => alias === name.slice(slash + 1))
    return link && this.byId.get(link.containerId)
  }

  /** Reserves the name and stores the container. Throws `conflict` for a taken name, `invalid` for a bad one. */
  async add(record: ContainerRecord, isTemporary = false): Promise<Container> {
    this.checkName(record.name)
    const container = new Container(record)
    container.isTakenDown = true
    container.isTemporary = isTemporary
    this.index(container)
    try {
      await this.save(container)
    } catch (thrown) {
      this.unindex(container)
      throw thrown
    }
    return container
  }

  /** Saves the current record, unless the container is temporary. */
  save(container: Container): Promise<void> {
    if (!this.byId.has(container.id) || container.isTemporary) return Promise.resolve()
    return this.bucket.put(container.id, container.record)
  }

  async rename(container: Container, name: string): Promise<void> {
    this.checkName(name)
    this.idByName.delete(container.name)
    this.idByName.set(name, container.id)
    container.record.name = name
    await this.save(container)
  }

  async delete(container: Container): Promise<void> {
    this.unindex(container)
    if (!container.isTemporary) await this.bucket.delete(container.id)
  }

  /** Throws unless a container may have this name. */
  checkName(name: string): void {
    if (!namePattern.test(name)) {
      throw invalid(`Invalid container name (${name}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed`)
    }
    const owner = this.idByName.get(name)
    if (owner !== undefined) {
      throw conflict(
        `Conflict. The container name "/${name}" is already in use by container "${owner}". You have to remove (or rename) that container to be able to reuse that name.`,
      )
    }
  }

  private index(container: Container): void {
    this.byId.set(container.id, container)
    if (container.record.links?.length) this.linking.add(container)
    this.idByName.set(container.name, container.id)
  }

  private unindex(container: Container): void {
    this.byId.delete(container.id)
    this.linking.delete(container)
    if (this.idByName.get(container.name) === container.id) this.idByName.delete(container.name)
  }
}
