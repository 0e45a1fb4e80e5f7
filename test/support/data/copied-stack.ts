import type { SavedSource, StackDescription, StackObjects } from '#model/backups/stack-backup.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { networkSpec } from '../cluster/objects.js'

export const ofShop = { [stackLabel]: 'shop' }

/** The parts of a service in the JSON of the API. */
export interface ServiceParts {
  labels?: object
  container?: object
  task?: object
  service?: object
}

export function stackService(
  name: string,
  { labels, container, task, service }: ServiceParts = {},
  stack = 'shop',
): ServiceSpec {
  const TaskTemplate = {
    ContainerSpec: { Image: name, ...container },
    Networks: [{ Target: `${stack}_default`, Aliases: [name] }],
    ...task,
  }
  return serviceSpec.fromJson(
    { Name: `${stack}_${name}`, Labels: { [stackLabel]: stack, ...labels }, TaskTemplate, ...service },
    '',
  )
}

/** A backup of the stack `shop`, whose first service has written `sources` on the node `n1`. */
export function describeShop(
  objects: Partial<StackObjects> & Pick<StackObjects, 'services'>,
  sources: (Partial<SavedSource> & { name: string })[] = [],
): StackDescription {
  const networks = [networkSpec('shop_default', { labels: ofShop })]
  const group = {
    snapshotId: 'a'.repeat(64),
    timeMs: 0,
    nodeId: 'n1',
    nodeName: 'n1',
    sources: sources.map((source) => ({ series: '', bytes: 0, ...source })),
    users: [{ service: objects.services[0]?.name ?? '', slot: 1 }],
  }
  return {
    stack: 'shop',
    clusterId: 'cluster',
    timeMs: 0,
    revision: 1,
    bytes: 0,
    isScheduled: false,
    objects: { secrets: [], configs: [], networks, external: [], completed: [], hasDefaults: false, ...objects },
    data: sources.length > 0 ? [group] : [],
    images: [],
    leftOut: [],
  }
}
