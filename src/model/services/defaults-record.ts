import { flag, oneOf, options, texts, listOf } from '../schema/kinds.js'
import { field, message, optional, type ModelOf } from '../schema/message.js'

/** The settings that a client can leave to the defaults. `update` and `rollback` mean that the whole section is absent. */
const silence = oneOf('update', 'update-order', 'failure-action', 'rollback', 'rollback-order', 'ready')
export type Silence = ReturnType<typeof silence.zero>

/** A service's role decides its default order. Only a `server` starts its new task first. */
const role = oneOf('server', 'worker', 'job', 'data', 'single', 'host-port', 'address', 'device')
export type ServiceRole = ReturnType<typeof role.zero>

/**
 * The ways in which the other services of its stack refer to a service, from the weakest sign of requests to the strongest:
 * - `named`: one depends on it, or has its name as a host.
 * - `addressed`: one has its name with a port, or in a URL.
 * - `awaited`: one waits until it has completed, so it serves nobody.
 */
export const mentions = ['none', 'named', 'addressed', 'awaited'] as const
export type Mention = (typeof mentions)[number]

/** The facts about a service that come from its image. */
const imageTraits = message('ImageTraits', {
  /** The paths of its `VOLUME`s. */
  volumes: field(1, '', texts),
  /** It exposes a port, and the service's command is one that opens it. */
  listens: field(2, '', flag),
  hasHealthCheck: field(3, '', flag),
})
export interface ImageTraits extends ModelOf<typeof imageTraits.fields> {}

/**
 * Records which values of a spec are defaults of `skep deploy`, and the facts behind them. The daemon that takes a
 * request notes what it knows. The leader completes the record, or drops it if the stack has no defaults.
 */
export const defaultsRecord = message('DefaultsRecord', {
  silent: field(1, '', listOf(silence)),
  role: optional(2, '', role),
  mention: optional(3, '', oneOf(...mentions)),
  /** Whether its Compose file has `expose`. Absent if no client has said. */
  isExposed: optional(4, '', flag),
  image: optional(5, '', imageTraits),
  /** Only in a backup: the host names of the replicas, which a restore gives to `Service.hostnames`. */
  hostnames: optional(65, '', message('SavedHostnames', { kept: field(1, '', options) })),
  /** Only in a request: it comes from `service restart`, and not from a forced update. */
  isRestart: optional(66, '', flag),
})
export interface DefaultsRecord extends ModelOf<typeof defaultsRecord.fields> {}
