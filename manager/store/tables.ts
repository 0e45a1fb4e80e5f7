import { localVolumeMounts } from '#model/data/local-volumes.js'
import { addressesOf, httpLabel, httpRoutesOf, secretsOf as routeSecretsOf, type HttpRoute } from '#model/http-route.js'
import type { Meta } from '#model/object.js'
import type { TaskSpec } from '#model/service.js'
import { stopOnDisconnectMs } from '#model/stop-on-disconnect.js'
import { writtenSources, type Task } from '#model/task.js'
import type { TableName, Tables } from './store.js'
import { storedTask } from './stored-task.js'

/** The declaration of one table, without its rows. */
export interface TableDeclaration<T> {
  /** The name of the type in errors: `network`. */
  readonly kind: string
  /** The name that users see, or undefined if the object has none. Compared regardless of case. */
  readonly name: (object: T) => string | undefined
  /** Whether names are unique in this table. */
  readonly uniqueNames: boolean
  /** The object as the store keeps it, given the one that it replaces. */
  readonly stored: (object: Omit<T, 'meta'>, meta: Meta, old: T | undefined) => T
  /** The keys of an object in each index. It may have several in one index. */
  readonly indexes: Readonly<Record<string, Index<T>>>
}

interface Index<T> {
  readonly keysOf: (object: T) => readonly string[]
  /** True if a newer state of an object certainly has the same keys, because most writes change none. */
  readonly isUnchanged: (old: T, next: T) => boolean
}

/** Declares a table. */
function table<K extends TableName>(
  kind: K,
  declaration: {
    name?: (object: Tables[K]) => string | undefined
    uniqueNames?: boolean
    stored?: TableDeclaration<Tables[K]>['stored']
    indexes?: Record<string, Index<Tables[K]>>
  } = {},
): TableDeclaration<Tables[K]> {
  return {
    kind,
    name: declaration.name ?? (() => undefined),
    uniqueNames: declaration.uniqueNames ?? false,
    stored: declaration.stored ?? ((object, meta) => ({ ...object, meta }) as unknown as Tables[K]),
    indexes: declaration.indexes ?? {},
  }
}

/** Joins the parts of an index key with a character that none of them contains. */
export function indexKey(...parts: readonly string[]): string {
  return parts.join('\0')
}

/** A slot as part of an index key, so that slots sort as numbers. */
export function slotKey(slot: number): string {
  return String(slot).padStart(10, '0')
}

/** The index key for "uses this network, secret, config or volume". */
function referenceKeys(kind: 'network' | 'secret' | 'config' | 'volume', ids: Iterable<string>): string[] {
  return [...new Set(ids)].filter((id) => id !== '').map((id) => indexKey(kind, id))
}

export const clusterTable = table('cluster', { name: (cluster) => cluster.spec.name, uniqueNames: true })

export const configTable = table('config', { name: (config) => config.spec.name, uniqueNames: true })

/** A network that only waits for its last tasks to end no longer occupies its name. */
export const networkTable = table('network', {
  name: (network) => (network.pendingDelete ? undefined : network.spec.name),
  uniqueNames: true,
  indexes: {
    ingress: { keysOf: ({ spec }) => (spec.ingress ? [''] : []), isUnchanged: (old, next) => old.spec === next.spec },
  },
})

/** Several hosts may have the same name. Users then refer to nodes by id. */
export const nodeTable = table('node', {
  name: (node) => (node.spec.name !== '' ? node.spec.name : node.description?.hostname),
  indexes: {
    managers: {
      keysOf: ({ managerStatus }) => (managerStatus ? [''] : []),
      isUnchanged: (old, next) => old.managerStatus === next.managerStatus,
    },
    keys: {
      keysOf: ({ description }) => description?.encryption?.keys.map(({ publicKey }) => publicKey) ?? [],
      isUnchanged: (old, next) => old.description === next.description,
    },
  },
})

export const secretTable = table('secret', { name: (secret) => secret.spec.name, uniqueNames: true })

export const serviceTable = table('service', {
  name: (service) => service.spec.name,
  uniqueNames: true,
  indexes: {
    uses: {
      keysOf: ({ spec, previousSpec, canary }) => {
        // Beside a canary, new tasks of the stable version still start.
        const tasks = canary && previousSpec ? [spec.task, previousSpec.task] : [spec.task]
        return [
          ...referenceKeys('network', [
            ...tasks.flatMap(networksOf),
            ...spec.networks.map((network) => network.target),
          ]),
          ...referenceKeys('secret', tasks.flatMap(secretsOf)),
          ...referenceKeys('config', tasks.flatMap(configsOf)),
        ]
      },
      isUnchanged: (old, next) => old.spec === next.spec && old.canary === next.canary,
    },
    routes: {
      keysOf: ({ spec }) => [...new Set(httpRoutesOf(spec.labels).flatMap(routeKeys))],
      isUnchanged: (old, next) => old.spec.labels[httpLabel] === next.spec.labels[httpLabel],
    },
  },
})

export const taskTable = table('task', {
  // A task's usual name ends with its id, which finds it. Only given names need an index.
  name: (task) => (task.annotations.name !== '' ? task.annotations.name : undefined),
  stored: storedTask,
  indexes: {
    slot: {
      keysOf: (task) => (task.serviceId === '' ? [] : [indexKey(task.serviceId, slotKey(task.slot))]),
      isUnchanged: (old, next) => old.slot === next.slot && old.serviceId === next.serviceId,
    },
    node: {
      keysOf: ({ nodeId }) => (nodeId === '' ? [] : [nodeId]),
      isUnchanged: (old, next) => old.nodeId === next.nodeId,
    },
    data: {
      keysOf: (task) =>
        task.slot > 0 && (writtenSources(task).length > 0 || stopOnDisconnectMs(task.spec) !== undefined)
          ? [indexKey(task.serviceAnnotations.name, slotKey(task.slot))]
          : [],
      isUnchanged: (old, next) => old.spec === next.spec,
    },
    localVolumes: {
      keysOf: ({ spec, slot }) =>
        slot === 0 || !spec.container?.mounts.length
          ? []
          : [...new Set(localVolumeMounts(spec).map(({ source }) => source))],
      isUnchanged: (old, next) => old.spec === next.spec,
    },
    uses: {
      keysOf: ({ spec, networks, volumes }) =>
        usesNothing(spec) && networks.length === 0 && !volumes
          ? []
          : [
              ...referenceKeys('network', [
                ...networksOf(spec),
                ...networks.map((attachment) => attachment.network.id),
              ]),
              ...referenceKeys('secret', secretsOf(spec)),
              ...referenceKeys('config', configsOf(spec)),
              ...referenceKeys(
                'volume',
                (volumes?.attachments ?? []).map(({ id }) => id),
              ),
            ],
      isUnchanged: (old, next) =>
        old.spec === next.spec &&
        old.volumes === next.volumes &&
        usesNetworksOf(old, next) &&
        usesNetworksOf(next, old),
    },
  },
})

export const volumeTable = table('volume', { name: (volume) => volume.spec.name, uniqueNames: true })

export const volumeLocationTable = table('volumeLocation')

export const volumeBackupTable = table('volumeBackup')

export const volumeMoveTable = table('volumeMove', {
  indexes: {
    volumes: { keysOf: ({ volumes }) => volumes, isUnchanged: (old, next) => old.volumes === next.volumes },
  },
})

export const volumeStandbyTable = table('volumeStandby', {
  indexes: {
    volumes: { keysOf: ({ volumes }) => volumes, isUnchanged: (old, next) => old.volumes === next.volumes },
  },
})

export const httpCertificateTable = table('httpCertificate')

export const acmeAccountTable = table('acmeAccount')

export const httpAuthorityTable = table('httpAuthority')

/** The keys for `servicesWithRoute`. */
function routeKeys(route: HttpRoute): string[] {
  return [
    indexKey('any', ''),
    ...addressesOf(route).map((address) => indexKey('address', address)),
    ...routeSecretsOf(route).map((name) => indexKey('secret', name.toLowerCase())),
    ...(route.certificateSecret === undefined ? [] : [indexKey('certificate', route.name)]),
  ]
}

/** Whether a task needs neither networks nor secrets nor configs. */
function usesNothing({ networks, container }: TaskSpec): boolean {
  return networks.length === 0 && !container?.secrets.length && !container?.configs.length && !container?.privileges
}

/** Whether the task has or asks for each network that the other one has. */
function usesNetworksOf({ networks, spec }: Task, other: Task): boolean {
  return other.networks.every(
    ({ network: { id } }) =>
      networks.some(({ network }) => network.id === id) || spec.networks.some(({ target }) => target === id),
  )
}

/** Ids of the networks that a task asks for. */
function networksOf(spec: TaskSpec): string[] {
  return spec.networks.map((network) => network.target)
}

/** Ids of a task's secrets. */
export function secretsOf(spec: TaskSpec): string[] {
  return (spec.container?.secrets ?? []).map((secret) => secret.id)
}

/** Ids of a task's configs, as files or as its credential spec. */
export function configsOf(spec: TaskSpec): string[] {
  const ids = (spec.container?.configs ?? []).map((config) => config.id)
  const credentials = spec.container?.privileges?.credentialSpec?.config
  return credentials ? [...ids, credentials] : ids
}
