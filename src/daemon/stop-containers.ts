import { join } from 'node:path'
import { existsSync } from 'node:fs'
import { withTimeout } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { Scope } from '#base/scope.js'
import { stopProxyWithHost } from '#agent/http/proxy-shutdown.js'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { EnginePaths } from '#engine/containers/paths.js'
import { StateDb } from '#engine/containers/state-db.js'
import { isAlive } from '#engine/kernel/process.js'
import { UnitGroup } from '#engine/runtime/cgroup/unit-group.js'
import { hasKeptSeries } from '#engine/volume/capture/kept-series.js'
import { endStandIn } from '#node/probe-stand-in.js'
import { checkDataFormat } from '#node/upgrade/data-format.js'
import type { AdjustableLogger } from '#sys/logger.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import type { DaemonConfig } from './config.js'
import { lockFolder } from './folder-lock.js'
import { checkHost, hostCheckOptions } from './host-check.js'
import { openHostParts } from './host-parts.js'

const startMaxMs = 60_000

/**
 * If skepd was stopped before its host, and has left containers with standby copies, starts a daemon that hands their last
 * writes over and stops them. A failure is only logged: the managers then wait for this host, because of that goodbye.
 */
export async function handOverWithoutDaemon(config: DaemonConfig, log: AdjustableLogger): Promise<void> {
  const dataRoot = config['data-root']
  const late = (): Error => unavailable('it takes too long')
  try {
    checkDataFormat(dataRoot)
    if (!(await hasKeptSeries(join(dataRoot, 'volumes'))) || !(await anyRuns(join(dataRoot, 'engine.db')))) return
    const { startDaemon } = await import('./daemon.js')
    const starting = startDaemon(config, log, () => config, { isHostStopping: true })
    const daemon = await withTimeout(systemClock, startMaxMs, starting, late)
    const { withinMs } = await daemon.prepareStop()
    await withTimeout(systemClock, withinMs, Promise.resolve(daemon[Symbol.asyncDispose]()), late)
  } catch (err) {
    log.warn('cannot hand the last writes of this host over', { err })
  }
}

/**
 * Stops the containers that run without a daemon, as the daemon does when the host shuts down: each gets its stop
 * signal and its time, and those with a restart policy start again with the next daemon. Throws `conflict` if a daemon
 * uses the directories, or if the data is of a later format.
 */
export async function stopContainersWithoutDaemon(config: DaemonConfig, log: AdjustableLogger): Promise<void> {
  const [dataRoot, execRoot] = [config['data-root'], config['exec-root']]
  const database = join(dataRoot, 'engine.db')
  if (!existsSync(database)) return
  checkDataFormat(dataRoot)
  const scope = new Scope()
  try {
    const clock = systemClock
    scope.use(await lockFolder({ path: dataRoot, role: 'data', flag: 'data-root', mode: 0o710 }, clock, log))
    scope.use(await lockFolder({ path: execRoot, role: 'exec', flag: 'exec-root', mode: 0o711 }, clock, log))
    // The managers need not wait for tasks that are about to stop.
    await endStandIn(execRoot, clock)
    await stopProxyWithHost({ execRoot, clock, log }, async () => {
      if (!(await anyRuns(database))) return
      const { cgroupParent } = new EnginePaths(execRoot, dataRoot)
      const parts = await openHostParts(scope, {
        config,
        tools: await checkHost(hostCheckOptions(config)),
        unitGroup: UnitGroup.open(cgroupParent, log),
        clock,
        rng: systemRng,
        ids: idSource(systemRng),
        log,
      })
      log.info('stopping containers that run without skepd', { withinSeconds: parts.engine.longestStopSeconds() })
      await parts.engine.stopWithHost()
    })
  } finally {
    await scope[Symbol.asyncDispose]()
  }
}

/** Most often none does, because the daemon has stopped them. That is found without opening an engine. */
async function anyRuns(database: string): Promise<boolean> {
  const db = StateDb.open(database)
  try {
    const containers = db.bucket<ContainerRecord>('containers').list()
    return containers.some(({ value: { state } }) => state.process !== undefined && isAlive(state.process))
  } finally {
    await db.close()
  }
}
