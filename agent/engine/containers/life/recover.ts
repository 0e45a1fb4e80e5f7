import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import { mayBeLeftover, type KeyValueStore } from '#base/key-value.js'
import { identify, isAlive, sendSignal, type ProcessIdentity } from '../../kernel/process.js'
import { exitCodeUnknown } from '#model/hosts/host-shutdown.js'
import { runtimeProgramOf } from '../../runtime/conmon.js'
import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { dropStoppedMark, readStoppedMark, saveWithRetry } from '../late-record.js'
import { thawAdopted } from './freeze.js'
import { startHealthChecks } from './health.js'
import { groupByRuntime } from './installed-programs.js'
import { ranOutOfMemory } from './out-of-memory.js'
import { isMarkedRemoved, removeContainer } from './remove.js'
import { shouldStartWithDaemon } from './restart-policy.js'
import { belongsTo, readPid, tearDown } from './set-up.js'
import { signalNumber } from '../signals.js'

/**
 * Makes the stored and the actual state equal after the daemon ended in any way: adopts running containers, records
 * exits, completes or undoes interrupted operations, and removes everything that belongs to no known container. May be
 * repeated. Containers that their restart policy wants to run become `restarting`, and `startRestarting` starts them.
 */
export async function recover(context: EngineContext, db: KeyValueStore): Promise<void> {
  const removed = context.store.all().filter((container) => isMarkedRemoved(context, container.id))
  await Promise.all(removed.map((container) => context.store.delete(container)))
  const containers = context.store.all()
  const live = new Set<string>()
  for (const container of containers) if (adopt(context, container)) live.add(container.id)
  await context.runtimes.keepOnlySpares(new Set(groupByRuntime(containers).keys()))
  await context.network.recover(live)
  await removeLeftovers(context, db, new Set(containers.map((container) => container.id)))
  // A failure of one must not affect the others.
  await Promise.all(
    containers.map((container) =>
      container
        .exclusive(() => settle(context, container, live.has(container.id)))
        .catch((err: unknown) =>
          context.log.error('cannot recover a container', { container: container.id, reason: messageOf(err) }),
        ),
    ),
  )
}

/** Finds the processes of a container that was running or starting. Returns whether it still runs. */
function adopt(context: EngineContext, container: Container): boolean {
  const { state } = container.record
  const folder = context.paths.bundle(container.id)
  if (!container.isUp && !state.starting) return false
  if (!state.process) {
    // The start was interrupted before it was recorded.
    const found = processIn(folder, 'pid', container.id)
    const conmon = processIn(folder, 'conmon.pid', container.id)
    if (found) state.process = found
    if (conmon) state.conmon = conmon
  }
  if (context.exitWatch.read(container.id) !== undefined) return false
  // The exec root does not outlive a boot. After one, process ids and start times may repeat.
  if (!existsSync(folder)) return false
  if (!state.process || !isAlive(state.process) || !state.conmon || !isAlive(state.conmon)) return false
  // Undo an interrupted start: its program does not run yet, or no client knows that it does.
  if (state.starting) return false
  const program = runtimeProgramOf(state.conmon.pid)
  container.runtimeName = context.runtimes.nameOfRun(container.record.hostConfig.Runtime, program)
  // The daemon may have ended while a slow reader made the container wait.
  sendSignal(state.conmon, signalNumber('CONT'))
  return true
}

async function settle(context: EngineContext, container: Container, lives: boolean): Promise<void> {
  const { state, hostConfig } = container.record
  if (lives) {
    await thawAdopted(context, container)
    const ranMs = Math.max(0, context.clock.nowMs() - state.startedMs)
    container.upSinceMs = context.clock.monotonicMs() - ranMs
    startHealthChecks(context, container, true)
    return
  }
  const wasStarting = state.starting
  const wasUp = container.isUp
  const wantsRestart = container.status === ContainerStatus.restarting
  readStoppedMark(context, container)
  if (wasUp) recordExit(context, container)
  state.starting = false
  if (container.status === ContainerStatus.removing) container.move(ContainerStatus.dead)
  const removable =
    container.status === ContainerStatus.dead ||
    (hostConfig.AutoRemove && (wasUp || wasStarting || container.status === ContainerStatus.exited))
  if (removable) {
    await removeContainer(context, container, { volumes: true })
    return
  }
  const { written } = await tearDown(context, container)
  await written
  delete state.process
  delete state.conmon
  const { restartCount } = container.record
  const policy = hostConfig.RestartPolicy ?? {}
  const restart =
    wantsRestart ||
    (wasStarting && policy.Name !== 'no') ||
    (state.startedMs > 0 && shouldStartWithDaemon(policy, { ...state, restartCount }))
  if (restart) {
    if (!wantsRestart) container.move(ContainerStatus.restarting)
    state.finishedMs ||= context.clock.nowMs()
    state.stoppedByHand = false
    container.record.restartCount = 0
  }
  if (await saveWithRetry(context, container)) {
    context.exitWatch.forget(container.id)
    dropStoppedMark(context, container.id)
  }
}

function recordExit(context: EngineContext, container: Container): void {
  const { state } = container.record
  const code = context.exitWatch.read(container.id)
  state.exitCode = code ?? exitCodeUnknown
  state.finishedMs = context.clock.nowMs()
  state.oomKilled ||= ranOutOfMemory(context, container)
  container.move(ContainerStatus.exited)
  const attributes = container.eventAttributes({ exitCode: String(state.exitCode) })
  context.events.publish('container', 'die', container.id, attributes)
}

/** Ends and removes what this daemon created on the host without a known container. */
async function removeLeftovers(context: EngineContext, db: KeyValueStore, known: ReadonlySet<string>): Promise<void> {
  const isUnknownId = (name: string): boolean => /^[0-9a-f]{64}$/.test(name) && !known.has(name)
  const listUnknownIds = (folder: string): string[] =>
    existsSync(folder) ? readdirSync(folder).filter(isUnknownId) : []
  const kill = signalNumber('KILL')
  for (const id of listUnknownIds(context.paths.bundlesDir)) {
    for (const file of ['conmon.pid', 'pid']) {
      const found = processIn(context.paths.bundle(id), file, id)
      if (found) sendSignal(found, kill)
    }
    rmSync(context.paths.bundle(id), { recursive: true, force: true })
  }
  const listUnknownGroups = (parent: string): string[] =>
    context.cgroups
      .children(parent)
      .filter(isUnknownId)
      .map((id) => `${parent}/${id}`)
  for (const path of listUnknownGroups(context.builds.path)) await context.cgroups.remove(path)
  context.cgroups.removeIfEmpty(context.builds.path)
  for (const path of listUnknownGroups(context.paths.cgroupParent)) await context.cgroups.remove(path)
  // A configured parent may also have the containers of others, so nothing is killed there.
  const { cgroupParent } = context.settings
  for (const path of cgroupParent ? listUnknownGroups(cgroupParent) : []) context.cgroups.removeIfEmpty(path)
  for (const id of listUnknownIds(context.paths.runtimeRoot)) context.runtimes.forget(id)
  context.exitWatch.forgetAll(isUnknownId)
  for (const { key } of context.rootfs.writables()) {
    const [id = ''] = /^[0-9a-f]{64}(?=$|-image-\d+$)/.exec(key) ?? []
    if (id !== '' && !known.has(id)) await context.rootfs.removeWritable(key)
  }
  for (const id of listUnknownIds(context.paths.containersDir))
    if (mayBeLeftover(db, context.paths.container(id)))
      rmSync(context.paths.container(id), { recursive: true, force: true })
}

function processIn(folder: string, file: string, id: string): ProcessIdentity | undefined {
  const pid = readPid(join(folder, file))
  const found = pid === undefined ? undefined : identify(pid)
  return found && belongsTo(found.pid, id) ? found : undefined
}
