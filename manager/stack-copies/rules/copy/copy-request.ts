import type { MountSpec } from '#model/containers/container-spec.js'
import type { ServiceSpec } from '#model/service.js'
import { withNotedFacts } from '#model/services/service-defaults.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { sealOf } from '../../../stacks/rules/seal.js'
import { listEgressNetworks } from '../../../stacks/rules/seal/network.js'
import type { ReadTx } from '../../../store/store.js'
import { findCopiedMount, withCopiedMounts } from './copied-mounts.js'
import { asOriginal, listSpellings, withoutPrefix, type Copy } from './lineage.js'
import { CopyNames, objectNameLengthMax } from './names.js'
import { ObjectRenamer, type ObjectKind } from './rename-objects.js'
import { isReachedFromOutside } from './seal-objects.js'

/**
 * Makes a deployment of the original's file fit a sealed copy. The file may have been read under the name of either stack.
 * All that it defines becomes the copy's, so a secret with a fixed name cannot replace the original's. The request for any
 * other stack is returned as it is.
 */
export function adaptToCopy(tx: ReadTx, request: ChangeRequest, stack: string): ChangeRequest {
  const seal = sealOf(tx, stack)
  if (!seal?.lineage || request.services.length === 0) return request
  const copy = { ...seal.lineage, stack }
  const services = request.services.map((spec) => asOriginal(copy, spec))
  const findName = (kind: ObjectKind, name: string) => findCopiedName(tx, copy, request, kind, name)
  const renamer = new ObjectRenamer(stack, findName, (mount, spec) => renameMount(copy, mount, spec))
  const renamed = renamer.renameAll({ ...request, services })
  const renameServices = (names: string[]): string[] => names.map((name) => renamer.nameOf('services', name))
  const isCopied = (name: string): boolean =>
    (['secrets', 'configs', 'networks'] as const).some((kind) => findName(kind, name) !== undefined)
  return {
    ...request,
    ...renamed,
    services: renamed.services.map((spec) => keepUnwritten(tx, withCopiedMounts(copy, spec))),
    networks: [...renamed.networks, ...listEgressNetworks(stack, seal)],
    removedServices: renameServices(request.removedServices),
    external: request.external?.filter((name) => !isCopied(name)) ?? [],
    ...(request.file && { file: { inactiveServices: renameServices(request.file.inactiveServices) } }),
  }
}

const tables = { services: 'service', networks: 'network', secrets: 'secret', configs: 'config' } as const

/** Undefined for an external object of which the copy has no counterpart. */
function findCopiedName(tx: ReadTx, copy: Copy, request: ChangeRequest, kind: ObjectKind, name: string) {
  const ofKind = copy.names.filter((one) => one.kind === kind)
  const [known] = listSpellings(copy, name).flatMap((one) => ofKind.find(({ original }) => original === one) ?? [])
  const stem = withoutPrefix(copy, name)
  const isDefined = kind === 'services' ? stem !== name : request[kind].some((one) => one.name === name)
  if (known && (isDefined || tx.byName(tables[kind], known.copy))) return known.copy
  return isDefined ? new CopyNames(copy.stack, copy.stack, objectNameLengthMax, []).of(stem, stem) : undefined
}

/** A new volume of the stack gets the copy's name. The seal deals with all other new mounts, and warns of them. */
function renameMount(copy: Copy, mount: MountSpec, spec: ServiceSpec): MountSpec {
  const stem = withoutPrefix(copy, mount.source)
  const isOfStack = mount.type === 'volume' && stem !== mount.source
  return findCopiedMount(copy, mount, spec) ?? (isOfStack ? { ...mount, source: `${copy.stack}_${stem}` } : mount)
}

/** Keeps the names under which the service is known from its ancestors, and the wait for its port. */
function keepUnwritten(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  const present = tx.byName('service', spec.name)?.spec
  const networks = spec.task.networks.map((attachment) => {
    const network = tx.byName('network', attachment.target)
    const known = present?.task.networks.find(({ target }) => target === network?.id)?.aliases ?? []
    // The network's present name is no alias, because the swarm resolves it anyway.
    const added = attachment.aliases.filter((alias) => !alias.endsWith(`.${attachment.target}`))
    return { ...attachment, aliases: [...new Set([...known, ...added])] }
  })
  const next = { ...spec, task: { ...spec.task, networks } }
  const isExposed = present?.defaults?.isExposed === true || isReachedFromOutside(spec)
  return spec.defaults && isExposed ? withNotedFacts(next, { isExposed }) : next
}
