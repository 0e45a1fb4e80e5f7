import { own } from '#base/own.js'
import type { Service } from '#compose/specification.js'
import { externalVolumesLabel } from '#model/data/external-volumes.js'
import type { StackFile } from './load.js'
import { externalName } from './names.js'
import { volumesOf } from './volumes.js'

/** A mount does not say whether its volume is external, so a label of the service does. */
export function withExternalVolumeLabels(file: StackFile): StackFile {
  const findExternal = (key: string): string[] => {
    const name = externalName(own(file.volumes ?? {}, key) ?? null, key)
    return name === undefined ? [] : [name]
  }
  if (Object.keys(file.volumes ?? {}).flatMap(findExternal).length === 0) return file
  const services = Object.entries(file.services).map(([key, service]): [string, Service] => {
    const names = volumesOf(key, service, file.services).flatMap(({ type = 'volume', source }) =>
      type === 'volume' && source !== undefined ? findExternal(source) : [],
    )
    if (names.length === 0) return [key, service]
    const labels = { ...service.deploy?.labels, [externalVolumesLabel]: [...new Set(names)].sort().join(',') }
    return [key, { ...service, deploy: { ...service.deploy, labels } }]
  })
  return { ...file, services: Object.fromEntries(services) }
}
