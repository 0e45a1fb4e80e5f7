import { closeSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { EnginePaths } from '#engine/containers/paths.js'
import { tryLock } from '#engine/kernel/files.js'
import { sendSignal } from '#engine/kernel/process.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { supervisorsGroupOf } from '#engine/runtime/cgroup/unit-group.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import { endSocketHolder } from '../api-sockets/api-sockets.js'
import { holderRecordName, readHolderRecord } from '../api-sockets/holder-record.js'
import type { DaemonConfig } from '../config.js'
import { unlinkDockerSocket } from './docker-socket.js'
import { openLock } from './enter.js'
import { readHelpers, routerSocket } from './helpers.js'

const sigkill = 9

/**
 * Ends the helpers of a daemon without root when it ends, unless containers live on in the namespaces, or another daemon
 * starts in them.
 */
export async function endHelpers(config: DaemonConfig): Promise<void> {
  const execRoot = config['exec-root']
  const helpers = await readHelpers(execRoot)
  if (!helpers) return
  const lock = openLock(execRoot)
  try {
    if (!tryLock(lock)) return
    const holder = (await readHolderRecord(join(execRoot, holderRecordName)))?.holder
    const own = [process.pid, helpers.keeper.pid, helpers.router?.pid, holder?.pid]
    const all = processesHere()
    // The processes that they started belong to them too.
    if (all.some(({ pid, parent }) => !own.includes(pid) && !own.includes(parent))) return
    await endSocketHolder(execRoot)
    unlinkDockerSocket(config.host, process.env)
    sendSignal(helpers.keeper, sigkill)
    // If systemd started the daemon, they were moved there.
    const { cgroupParent } = new EnginePaths(execRoot, config['data-root'])
    const cgroups = new Cgroups(prepareCgroups(), systemClock)
    for (const group of [cgroupParent, supervisorsGroupOf(cgroupParent)]) await cgroups.remove(group)
    for (const path of [routerSocket(execRoot), join(execRoot, 'namespaces.json')]) rmSync(path, { force: true })
  } finally {
    closeSync(lock)
  }
}

/** All processes in this user namespace, such as the supervisors of containers. */
function processesHere(): { pid: number; parent: number }[] {
  const here = readlinkSync('/proc/self/ns/user')
  return readdirSync('/proc').flatMap((name) => {
    if (!/^\d+$/.test(name)) return []
    try {
      if (readlinkSync(`/proc/${name}/ns/user`) !== here) return []
      const status = readFileSync(`/proc/${name}/status`, 'utf8')
      // It has ended, and its parent has not noticed yet.
      if (/^State:\s*Z/m.test(status)) return []
      return [{ pid: Number(name), parent: Number(/^PPid:\s*(\d+)$/m.exec(status)?.[1]) }]
    } catch {
      // It has just ended, or belongs to somebody else.
      return []
    }
  })
}
