import type { Clock } from '#base/clock.js'
import { readAvailableBytes } from '../../kernel/available-memory.js'
import { readLoad, reservePids } from '../../runtime/cgroup/load.js'
import { groupPath } from '../../runtime/cgroup/cgroup.js'
import type { EngineContext } from '../context.js'
import { PressureWatch } from '../pressure.js'
import { cgroupPath } from './set-up.js'

const parentOf = ({ settings, paths }: EngineContext): string => groupPath(settings.cgroupParent || paths.cgroupParent)

/** Watches the cgroup of this engine's containers. */
export function watchPressure(
  contextOf: () => EngineContext,
  host: EngineContext['host'],
  clock: Clock,
): PressureWatch {
  return new PressureWatch({
    readAll: () => (contextOf().store.hasRunning(1) ? readLoad(contextOf().cgroups, parentOf(contextOf())) : undefined),
    readEach: () => {
      const context = contextOf()
      return new Map(
        context.store.all().flatMap((container) => {
          const load = container.isUp ? readLoad(context.cgroups, cgroupPath(context, container)) : undefined
          return load ? [[container.id, load] as const] : []
        }),
      )
    },
    availableMemoryBytes: readAvailableBytes,
    host,
    clock,
  })
}

/** Keeps some process ids for the host. A configured parent may have other processes, and is its administrator's. */
export function reserveForHost(context: EngineContext): void {
  try {
    if (!context.settings.cgroupParent) reservePids(context.cgroups, parentOf(context))
  } catch (err) {
    context.log.debug('cannot limit the processes of all containers together', { err })
  }
}
