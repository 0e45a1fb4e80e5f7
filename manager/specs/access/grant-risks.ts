import { listSome } from '#base/list-some.js'
import { covers, imageRepositoryOf, patternOfTemplate, type Grant } from '#model/access/grant.js'
import { amountsToRoot, isInside, pathOf, rootRisk } from '#model/access/root-grants.js'
import { matchesStack as matches } from '#model/access/user.js'
import { httpRoutesOf, namesOf } from '#model/http/http-route.js'
import type { Service } from '#model/service.js'
import { ownVolumesOf } from '#model/stacks/stack.js'
import { grantsOf, isGranted, isRecordFor } from './owners.js'
import { ownerOf } from '../../stacks/rules/owner.js'
import { wildcardOver } from './route-rules.js'
import { taskRule } from './service-rules.js'
import type { ReadTx } from '../../store/store.js'

interface RiskOptions {
  /** A deployer must not learn the names of other stacks. */
  namesStacks?: boolean
  /** Grants that are suggested together with this one. */
  alongside?: readonly Grant[]
}

const ownedKinds: readonly Grant['kind'][] = ['secret', 'config', 'volume', 'network']

/** Why it is dangerous to give the grant to a stack or pattern, as the rest of a sentence that begins with its flag. */
export function describeRisk(tx: ReadTx, stack: string, grant: Grant, options: RiskOptions = {}): string | undefined {
  if (amountsToRoot(grant)) return rootRisk
  if (grant.kind === 'lifetime') return describeNewExpiries(tx, stack, grant)
  if (grant.kind === 'fork') return 'gives access to all data and secrets of that stack'
  const [field, name = '*'] = grant.value.split('=')
  if (grant.kind === 'allow' && field === 'skep.backup.secret')
    return describeRisk(tx, stack, { kind: 'secret', value: name }, options)
  const judge = new RiskJudge(tx, stack, grant, options.alongside ?? [])
  const cause = judge.findWayToRoot()
  if (cause !== undefined) return `${rootRisk}, because ${cause}`
  const stacks = [...new Set(judge.listAffectedStacks())].sort()
  if (stacks.length === 0)
    return grant.value === '*' && ownedKinds.includes(grant.kind)
      ? `gives access to every ${grant.kind}, also those of admins and other stacks`
      : undefined
  const whom = options.namesStacks ? `stack${stacks.length > 1 ? 's' : ''} ${listSome(stacks)}` : 'another stack'
  if (grant.kind === 'build') return `takes images from ${whom}, which can then be overwritten and no longer deployed`
  if (grant.kind === 'route' || grant.kind === 'alias') return `takes a name from ${whom}, and can draw its traffic`
  return `gives access to ${grant.kind === 'image' ? 'an' : 'a'} ${grant.kind} of ${whom}`
}

/** A pattern such as `pr*` may match more than the previews that it is meant for. */
function describeNewExpiries(tx: ReadTx, pattern: string, { value }: Grant): string | undefined {
  const livesOn = (stack: string): boolean => {
    const row = tx.get('stackGrants', stack)
    return !row?.lifetime && !row?.isProtected && !row?.grants.some(({ kind }) => kind === 'lifetime')
  }
  const owners = new Set(tx.list('service').flatMap((service) => ownerOf(tx, service) ?? []))
  const stacks = [...owners].filter((stack) => matches(pattern, stack) && livesOn(stack)).sort()
  if (value === 'none' || stacks.length === 0) return undefined
  return `also makes ${listSome(stacks)} expire, from the next deployment on`
}

class RiskJudge {
  constructor(
    private readonly tx: ReadTx,
    private readonly stack: string,
    private readonly grant: Grant,
    private readonly alongside: readonly Grant[],
  ) {}

  findWayToRoot(): string | undefined {
    const { kind, value } = this.grant
    if (kind === 'path') {
      const own = pathOf(value)
      const isNested = this.listHeld('path')
        .map((other) => pathOf(other.value))
        .some(
          (other) =>
            (other.isWritable && isInside(own.path, other.path)) || (own.isWritable && isInside(other.path, own.path)),
        )
      return isNested ? 'a task can replace a path inside a writable one by a symbolic link' : undefined
    }
    if (kind !== 'build' && kind !== 'volume') return undefined
    const namesIn = kind === 'build' ? imagesOf : volumesOf
    const users = this.tx.list('service').filter((service) => namesIn(service).some((name) => this.overlaps(name)))
    return users.some((service) => this.isPrivileged(service))
      ? `a privileged service uses that ${kind === 'build' ? 'image' : kind}`
      : undefined
  }

  listAffectedStacks(): string[] {
    const { tx, grant } = this
    const { kind, value } = grant
    switch (kind) {
      case 'build':
        return [
          ...this.listBuilders((other) => weightOf(other) <= weightOf(value)),
          ...this.listStacksOf((service, owner) =>
            imagesOf(service).some((name) => this.overlaps(name) && !this.keepsImage(owner, name)),
          ),
        ]
      case 'image':
        return this.listBuilders(() => true)
      case 'route':
        return this.listStacksOf(({ spec }) =>
          httpRoutesOf(spec.labels)
            .flatMap(namesOf)
            .some((name) => this.takesRoute(name)),
        )
      case 'alias':
        return this.listStacksOf(({ spec }) =>
          spec.task.networks.some(
            ({ target, aliases }) =>
              this.mayJoin(target) && [spec.name, ...aliases].some((name) => this.overlaps(name)),
          ),
        )
      case 'volume':
        return this.listStacksOf(
          ({ spec }, owner) =>
            this.hasPrefixOf(owner) ||
            ownVolumesOf(spec).some((source) => this.overlaps(patternOfTemplate(source, spec.name))),
        )
      case 'secret':
      case 'config':
      case 'network':
        return [
          ...tx.list(kind).flatMap((object) => (this.overlaps(object.spec.name) && this.otherStackOf(object)) || []),
          // The grant also allows creating the object before its stack does.
          ...(tx.byName(kind, value) ? [] : this.listStacksOf((_service, owner) => this.hasPrefixOf(owner))),
        ]
      default:
        return []
    }
  }

  private listHeld(kind: Grant['kind']): Grant[] {
    return [...grantsOf(this.tx, [this.stack]), ...this.alongside].filter((one) => one.kind === kind)
  }

  private overlaps(name: string | undefined): boolean {
    return name !== undefined && (matches(this.grant.value, name) || matches(name, this.grant.value))
  }

  /** `app_eu_key` is a name of `app_eu` rather than of `app`. */
  private hasPrefixOf(owner: string): boolean {
    const { value } = this.grant
    return value.startsWith(`${owner}_`) && !(value.startsWith(`${this.stack}_`) && this.stack.length > owner.length)
  }

  private otherStackOf(object: Parameters<typeof ownerOf>[1]): string | undefined {
    const owner = ownerOf(this.tx, object)
    return owner === undefined || matches(this.stack, owner) ? undefined : owner
  }

  private listStacksOf(isAffected: (service: Service, owner: string) => boolean): string[] {
    return this.tx.list('service').flatMap((service) => {
      const owner = this.otherStackOf(service)
      return owner !== undefined && isAffected(service, owner) ? owner : []
    })
  }

  /** The other stacks that may build images of this name. */
  private listBuilders(counts: (value: string) => boolean): string[] {
    const isRival = ({ kind, value }: Grant): boolean => kind === 'build' && counts(value) && this.overlaps(value)
    return this.tx
      .list('stackGrants')
      .flatMap((record) => (!isRecordFor(record, [this.stack]) && record.grants.some(isRival) ? record.id : []))
  }

  private keepsImage(owner: string, name: string): boolean {
    const isStronger = (other: Grant): boolean =>
      covers(other, { kind: 'build', value: name }) && weightOf(other.value) > weightOf(this.grant.value)
    return isGranted(this.tx, [owner], 'image', name) || grantsOf(this.tx, [owner]).some(isStronger)
  }

  /** See `routesRule`: a pattern takes only names from a wildcard that it is narrower than. */
  private takesRoute(served: string): boolean {
    const [name = ''] = this.grant.value.split('/', 1)
    return name === served || (wildcardOver(name) === served && !matches(name, served))
  }

  private mayJoin(networkId: string): boolean {
    const value = this.tx.get('network', networkId)?.spec.name ?? ''
    return this.listHeld('network').some((held) => covers(held, { kind: 'network', value }))
  }

  private isPrivileged(service: Service): boolean {
    const { name, task } = service.spec
    const needs = taskRule(task, { tx: this.tx, stack: ownerOf(this.tx, service) ?? '', name })
    return needs.some((need) => typeof need !== 'string' && amountsToRoot(need))
  }
}

/** As in `imageAccess`: a name beats all patterns, and the longer pattern the shorter. */
function weightOf(value: string): number {
  return value.includes('*') ? value.length : Infinity
}

function imagesOf({ spec }: Service): string[] {
  const images = [spec.task.container, ...(spec.before?.preStart ?? [])].flatMap((part) => part?.image || [])
  return images.flatMap((image) => imageRepositoryOf(image) ?? [])
}

function volumesOf({ spec }: Service): string[] {
  return (spec.task.container?.mounts ?? []).flatMap(
    ({ type, source }) => (type === 'volume' && patternOfTemplate(source, spec.name)) || [],
  )
}
