import type { Clock } from '#base/clock.js'
import { readAvailableBytes } from '../../kernel/available-memory.js'
import { BuildGroup } from '../../runtime/cgroup/build-group.js'
import { readLoad, reservePids } from '../../runtime/cgroup/load.js'
import { groupPath } from '../../runtime/cgroup/cgroup.js'
import type { EngineContext } from '../context.js'
import { PressureWatch } from '../pressure.js'
import { cgroupPath } from './set-up.js'

const taskIdLabel = 'com.docker.swarm.task.id'

const parentOf = ({ settings, paths }: Pick<EngineContext, 'settings' | 'paths'>): string =>
  groupPath(settings.cgroupParent || paths.cgroupParent)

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

/** The cgroup in which builds spare this engine's tasks. */
export function openBuildGroup(
  contextOf: () => EngineContext,
  parts: Pick<EngineContext, 'cgroups' | 'settings' | 'paths' | 'clock' | 'ids' | 'log'>,
): BuildGroup {
  const { cgroups, clock, ids, log } = parts
  const hasTasks = (): boolean =>
    contextOf()
      .store.all()
      .some(({ isUp, isTemporary, record }) => isUp && !isTemporary && record.config.Labels?.[taskIdLabel])
  return new BuildGroup(cgroups, parentOf(parts), { hasTasks, clock, ids, log })
}

/** Keeps some process ids for the host. A configured parent may have other processes, and is its administrator's. */
export function reserveForHost(context: EngineContext): void {
  try {
    if (!context.settings.cgroupParent) reservePids(context.cgroups, parentOf(context))
  } catch (err) {
    context.log.debug('cannot limit the processes of all containers together', { err })
  }
}
