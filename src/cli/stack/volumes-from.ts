import { own } from '#base/own.js'
import type { Service } from '#compose/specification.js'
import { defaultVolumeName, eachSlot, volumesFromLabel } from '#model/data/default-volumes.js'
import type { StackFile } from './load.js'
import { scopedName } from './names.js'

/**
 * With Compose, `volumes_from` also shares the volumes without a name. The anonymous ones get the names of their default
 * volumes here, and a label tells the leader whose `VOLUME`s to add.
 */
export function withSharedDefaultVolumes(file: StackFile, stack: string): StackFile {
  const owners = new Set(Object.keys(file.services).flatMap((key) => [...listOwners(file, key).keys()]))
  if (owners.size === 0) return file
  const volumes = { ...file.volumes }
  const services = Object.entries(file.services).map(([key, service]): [string, Service] => {
    const named = (service.volumes ?? []).map((mount) => {
      if (!owners.has(key) || mount.type !== 'volume' || mount.source !== undefined) return mount
      const slot = service.deploy?.mode === 'global' ? undefined : eachSlot
      const name = defaultVolumeName(scopedName(stack, key), mount.target ?? '', slot)
      volumes[name] = { name }
      return { ...mount, source: name }
    })
    // The first one gets a path, and a shared volume hides the `VOLUME` of the service that has got it.
    const from = [...listOwners(file, key)].reverse().map(([owner, isReadOnly]) => (isReadOnly ? `${owner}:ro` : owner))
    const labels = { ...service.deploy?.labels, [volumesFromLabel]: from.join(',') }
    const deploy = from.length > 0 && { deploy: { ...service.deploy, labels } }
    return [key, { ...service, ...(service.volumes && { volumes: named }), ...deploy }]
  })
  return { ...file, services: Object.fromEntries(services), volumes }
}

/** The services whose volumes this one gets, also through others, and whether it may only read them. */
function listOwners({ services }: StackFile, key: string): Map<string, boolean> {
  const owners = new Map([[key, false]])
  for (const [user, isReadOnly] of owners)
    for (const [owner = '', access] of (own(services, user)?.volumes_from ?? []).map((from) => from.split(':')))
      if (own(services, owner) && !owners.has(owner)) owners.set(owner, isReadOnly || access === 'ro')
  owners.delete(key)
  return owners
}
