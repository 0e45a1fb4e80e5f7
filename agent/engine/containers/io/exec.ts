import type { AttachSession, OutputChunk } from '#model/engine-api/attach.js'
import type { ExecConfig } from '#model/engine-api/exec.js'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withTimeout, type Timer } from '#base/clock.js'
import { detachKeysDefault, parseDetachKeys } from '#base/detach-keys.js'
import { conflict, invalid, notFound } from '#base/errors.js'
import { readIfPresent } from '#sys/files.js'
import { identify, sendSignal, setOomScoreAdj, withOomScoreAdj, type ProcessIdentity } from '../../kernel/process.js'
import type { SpawnedProcess } from '../../kernel/spawn.js'
import { effectiveCapabilities } from '../../runtime/bundle/capabilities.js'
import { capabilitySets, environment, processLimits } from '../../runtime/bundle/process.js'
import type { OciProcess } from '../../runtime/bundle/spec.js'
import { resolveUser, type ResolvedUser } from '../../runtime/bundle/user.js'
import { resizeTerminal } from '../../runtime/conmon.js'
import { removeFolder } from '../../runtime/remove-folder.js'
import { execFailure, RuntimeError, toStatusError } from '../../runtime/runtime-error.js'
import { AttachHub } from './attach-hub.js'
import { withDetachKeys } from './attach.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { ExecSession } from './exec-session.js'
import { inputTo } from './input-stream.js'
import { refreshPrograms, runtimeOf } from '../life/installed-programs.js'
import { suitsStartNamespaces } from '../life/start-namespace.js'
import { runningLinkEnvironment } from '../net/links.js'
import { OutputQueue } from './output-queue.js'
import { readInRoot } from '../files/rootfs-path.js'
import type { TerminalSize } from '../types.js'
import { openEmptyInput, openOwnNull, type OwnDescriptor } from './unattached-streams.js'

/** The number of ended execs that can still be inspected, for each container. */
const endedExecsMax = 64

/**
 * Prepares a process for a running container, which the caller named `ref`. Throws `conflict` if the container does not
 * run, `invalid` without a command.
 */
export function createExec(
  context: EngineContext,
  container: Container,
  request: ExecConfig,
  ref: string = container.id,
): ExecSession {
  assertRuns(container, ref)
  if (!request.Cmd || request.Cmd.length === 0) throw invalid('No exec command specified')
  if (request.DetachKeys) parseDetachKeys(request.DetachKeys)
  const session = new ExecSession(context.ids.hexId(), container.id, request)
  container.execs.set(session.id, session)
  const ended = [...container.execs.values()].filter((one) => one.status === 'ended')
  for (const old of ended.slice(0, Math.max(0, ended.length - endedExecsMax))) container.execs.delete(old.id)
  publish(context, container, session, `exec_create: ${request.Cmd.join(' ')}`)
  return session
}

/** The exec with this id, in any container. Throws `notFound`. */
export function findExec(context: EngineContext, id: string): { container: Container; session: ExecSession } {
  for (const container of context.store.all()) {
    const session = container.execs.get(id)
    if (session) return { container, session }
  }
  throw notFound(`No such exec instance: ${id}`)
}

/** Drops execs that were not started, because they belong to the ended run. */
export function forgetUnstartedExecs(container: Container): void {
  for (const { id, status } of [...container.execs.values()]) if (status === 'created') container.execs.delete(id)
}

/** Runs it. Throws `conflict` if it already ran or the container does not run, and the runtime's errors. */
export async function startExec(
  context: EngineContext,
  container: Container,
  session: ExecSession,
  options: { tty?: boolean; size?: TerminalSize; detached: boolean },
): Promise<AttachSession> {
  // The runtime refuses a frozen container.
  while (container.thawed) await container.thawed
  assertRuns(container)
  if (session.status === 'running') throw conflict(`exec command ${session.id} is already running`)
  if (session.status === 'ended') throw conflict(`exec command ${session.id} has already run`)
  if (options.tty !== undefined) session.request.Tty = options.tty
  session.status = 'running'
  const folder = context.paths.exec(container.id, session.id)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const size = options.size ?? sizeOf(session.request.ConsoleSize)
    writeFileSync(
      join(folder, 'process.json'),
      JSON.stringify(await processSpec(context, container, session.request, size)),
    )
    const attached = session.request.Tty
      ? await startOnTerminal(context, container, session, folder)
      : await startOnPipes(context, container, session, folder, options.detached)
    publish(context, container, session, `exec_start: ${(session.request.Cmd ?? []).join(' ')}`)
    session.markBegun()
    return attached
  } catch (thrown) {
    finish(context, container, session, thrown instanceof RuntimeError ? thrown.exitCode : 126)
    throw toStatusError(thrown)
  }
}

/**
 * Sets the terminal's size. Does nothing without a terminal. Clients call it while the process starts, so it waits for
 * the start. Throws `conflict` if the process does not run.
 */
export async function resizeExec(
  context: EngineContext,
  container: Container,
  session: ExecSession,
  size: TerminalSize,
): Promise<void> {
  assertRuns(container)
  await withTimeout(context.clock, beginTimeoutMs, session.begun, () =>
    conflict(`exec command ${session.id} is not running: it was not started`),
  )
  if (session.status !== 'running') throw conflict(`exec command ${session.id} is not running`)
  if (session.request.Tty) await resizeTerminal(context.paths.exec(session.containerId, session.id), size)
}

async function startOnTerminal(
  context: EngineContext,
  container: Container,
  session: ExecSession,
  folder: string,
): Promise<AttachSession> {
  const { request } = session
  await refreshPrograms(context)
  const hub = new AttachHub(() => true)
  session.hub = hub
  const queue = hub.read({ stdout: true, stderr: true })
  const { hostConfig } = container.record
  const supervised = {
    containerId: container.id,
    runtime: runtimeOf(context, container),
    folder,
    program: request.Cmd?.[0] ?? '',
    terminal: true,
    stdin: request.AttachStdin ?? false,
  }
  const begun = await context.conmon.exec(supervised)
  try {
    await hub.connect(folder)
  } catch (thrown) {
    // The container has just ended, or there are no free descriptors.
    await begun.abandon()
    throw thrown
  }
  const ended = begun.exitCode.then((code) => finish(context, container, session, code))
  const { pid } = await begun.begin()
  session.pid = pid
  session.process = identify(pid)
  // conmon sets the usual one for its processes.
  if (session.process && hostConfig.OomScoreAdj) setOomScoreAdj(session.process, hostConfig.OomScoreAdj)
  const input = request.AttachStdin
    ? withDetachKeys(hub.input(true), detachKeysOf(request), () => {
        publish(context, container, session, 'exec_detach')
        hub.removeReader(queue)
      })
    : undefined
  return { tty: true, output: followedBy(queue, ended), ...(input && { input }), close: () => hub.removeReader(queue) }
}

/** Starts the runtime with a pipe for each attached stream, and always for stderr, where its own errors appear too. */
function spawnRuntime(
  context: EngineContext,
  container: Container,
  { id, request, isCheck }: ExecSession,
  detached: boolean,
): SpawnedProcess {
  const runtime = runtimeOf(context, container)
  const isOutputUnread = detached || !request.AttachStdout
  const nullPath = join(context.paths.container(container.id), `null-${id}`)
  // A device for each check would write to the disk of a host at rest.
  const openInput = (): OwnDescriptor => (isCheck ? undefined : openOwnNull(nullPath, 'r')) ?? openEmptyInput()
  using input = detached || !request.AttachStdin ? openInput() : undefined
  using output = isOutputUnread ? openOwnNull(nullPath, 'w') : undefined
  const descriptors = [input?.fd ?? 'input', output?.fd ?? 'output', 'output'] as const
  const spawn = (): SpawnedProcess => runtime.exec(container.id, context.paths.exec(container.id, id), descriptors)
  // Runtimes set the score only for a container's first process.
  const spawned = withOomScoreAdj(container.record.hostConfig.OomScoreAdj ?? 0, () =>
    suitsStartNamespaces(context, runtime) ? context.startNamespaces.run(spawn) : spawn(),
  )
  if (isOutputUnread && !output) spawned.reader(1).resume()
  return spawned
}

async function startOnPipes(
  context: EngineContext,
  container: Container,
  session: ExecSession,
  folder: string,
  detached: boolean,
): Promise<AttachSession> {
  const { request } = session
  const spawned = spawnRuntime(context, container, session, detached)
  session.spawned = spawned
  const streams = [
    ...(request.AttachStdout && !detached ? [{ name: 'stdout' as const, stream: spawned.reader(1) }] : []),
    { name: 'stderr' as const, stream: spawned.reader(2) },
  ]
  const applyBackpressure = (): void => {
    for (const { name, stream } of streams) {
      if (queue.bytes + (name === 'stderr' ? heldBytes : 0) > execBacklogBytes) stream.pause()
      else if (stream.isPaused()) stream.resume()
    }
  }
  const queue = new OutputQueue(applyBackpressure)
  const wantsErrors = (request.AttachStderr ?? false) && !detached
  // Output before the pid file exists may be the runtime's own message. Hold it back until that is known.
  let held: Buffer[] = []
  let heldBytes = 0
  let recheck: Timer | undefined
  let hasStarted = false
  // With this much output, the runtime has failed. Its log has the reason, and its pipe must be emptied before it can
  // end.
  let fullMs: number | undefined
  let isDrained = false
  const started = (): boolean => (hasStarted ||= !!readIfPresent(join(folder, 'pid')))
  let begin: () => void = () => undefined
  const hasBegun = new Promise<void>((resolve) => (begin = resolve))
  const deliver = (wanted: boolean): void => {
    const data = Buffer.concat(held)
    held = []
    heldBytes = 0
    if (wanted && data.length > 0) queue.push({ stream: 'stderr', data })
  }
  const release = (): void => {
    recheck?.cancel()
    recheck = undefined
    if (started()) {
      deliver(wantsErrors)
      begin()
    } else {
      if (heldBytes > execBacklogBytes) fullMs ??= context.clock.monotonicMs()
      if (context.clock.monotonicMs() - (fullMs ?? Infinity) > startWithOutputTimeoutMs) {
        isDrained = true
        deliver(false)
      }
      recheck = context.clock.setTimer(startedRecheckMs, release)
    }
    applyBackpressure()
  }
  for (const { name, stream } of streams) {
    stream.on('data', (data: Buffer) => {
      if (name === 'stdout') {
        queue.push({ stream: name, data })
      } else if (hasStarted) {
        if (wantsErrors) queue.push({ stream: name, data })
      } else {
        if (!isDrained) {
          held.push(data)
          heldBytes += data.length
        }
        release()
      }
    })
  }
  const ended = spawned.ended.then(({ code }) => {
    // Without a pid file, the runtime could not start it. Report its stderr, with Docker's text where there is one.
    const failure = started() ? undefined : execFailure(folder, request.Cmd?.[0], Buffer.concat(held).toString('utf8'))
    session.isRuntimeSilent = failure?.isSilent ?? false
    if (failure) queue.push({ stream: 'stdout', data: Buffer.from(`${failure.message}\r\n`) })
    else deliver(wantsErrors)
    recheck?.cancel()
    finish(context, container, session, failure?.exitCode ?? code ?? 137)
    queue.close()
    return failure
  })
  if (detached) {
    // No client is attached that could get the error later.
    release()
    const failure = await Promise.race([hasBegun, ended])
    if (failure) throw failure
  }
  const input = request.AttachStdin && !detached ? inputTo(spawned.writer(0)) : undefined
  return {
    tty: false,
    output: queue,
    ...(input && { input }),
    close: () => {
      // Nobody reads the rest, but the process must not block on a full pipe.
      input?.end()
      queue.abandon()
    },
  }
}

/** The end of the output means that the exit code is known. */
async function* followedBy(queue: OutputQueue, ended: Promise<void>): AsyncGenerator<OutputChunk, void, undefined> {
  yield* queue
  if (!queue.isAbandoned) await ended
}

/** How long a new size waits for the process to start. */
const beginTimeoutMs = 10_000
/** How much output is held for a slow client. */
const execBacklogBytes = 1024 * 1024
/** How often to check whether a process with output has started. */
const startedRecheckMs = 10
/** The longest start of a process that has already written more than is held. */
const startWithOutputTimeoutMs = 1000

function finish(context: EngineContext, container: Container, session: ExecSession, exitCode: number): void {
  if (session.status === 'ended') return
  context.migrationWarmer.onMoved()
  // Read the process id now, because its file is about to be removed.
  session.pid = execPid(context, session)
  session.status = 'ended'
  session.markBegun()
  session.exitCode = exitCode
  session.hub = undefined
  session.spawned = undefined
  publish(context, container, session, 'exec_die', { exitCode: String(exitCode) })
  // Report the end first. Remaining files are removed with the container's bundle.
  setImmediate(() => {
    try {
      removeFolder(context.paths.exec(container.id, session.id))
    } catch (err) {
      context.log.warn('files of an exec stay until its container ends', {
        container: container.id,
        exec: session.id,
        err,
      })
    }
  })
}

/** The process id of an exec. 0 before the runtime has started it. */
export function execPid(context: EngineContext, session: ExecSession): number {
  if (session.pid > 0 || session.status !== 'running') return session.pid
  return Number(readIfPresent(join(context.paths.exec(session.containerId, session.id), 'pid')) ?? 0)
}

/** The program of an exec. Undefined before the runtime has started it, and after its end. */
export function execProcess(context: EngineContext, session: ExecSession): ProcessIdentity | undefined {
  const pid = execPid(context, session)
  return session.process ?? (pid > 0 ? identify(pid) : undefined)
}

/** Ends a process that takes too long. */
export function killExec(context: EngineContext, session: ExecSession, signal: number): void {
  const process = execProcess(context, session)
  if (process) sendSignal(process, signal)
  else session.spawned?.kill('SIGKILL')
}

/**
 * The OCI process: the container's settings with the changes of the request. Users and groups are read from the running
 * root.
 */
async function processSpec(
  context: EngineContext,
  container: Container,
  request: ExecConfig,
  size: TerminalSize | undefined,
): Promise<OciProcess> {
  const { config, hostConfig } = container.record
  const user = await userOf(context, container, request)
  const privileged = request.Privileged || hostConfig.Privileged || false
  const capabilities = effectiveCapabilities({
    add: hostConfig.CapAdd ?? [],
    drop: hostConfig.CapDrop ?? [],
    privileged,
    available: context.host.capabilities,
  })
  const tty = request.Tty ?? false
  const apparmorProfile = await context.appArmor.require(hostConfig)
  return {
    terminal: tty,
    ...(tty && size && { consoleSize: { height: size.rows, width: size.columns } }),
    user: { uid: user.uid, gid: user.gid, additionalGids: user.additionalGids },
    args: request.Cmd ?? [],
    env: environment(
      { Tty: tty, Env: [...runningLinkEnvironment(context, container), ...(config.Env ?? []), ...(request.Env ?? [])] },
      config.Hostname ?? '',
      user.home,
    ),
    cwd: request.WorkingDir || config.WorkingDir || '/',
    capabilities: capabilitySets(capabilities, user),
    ...processLimits(hostConfig),
    ...(apparmorProfile !== undefined && { apparmorProfile }),
  }
}

/** The process's user, from the files of the running container. Throws `invalid` for unknown names. */
export async function userOf(
  { files }: EngineContext,
  { record: { config, hostConfig, mounts, state } }: Container,
  request: ExecConfig,
): Promise<ResolvedUser> {
  const root = `/proc/${state.process?.pid ?? 0}/root`
  const paths = ['/etc/passwd', '/etc/group']
  // Mounts may be on a disk that does not answer. The container's own files are always available.
  const isAlone = mounts.every(({ type }) => type === 'tmpfs')
  const texts = isAlone ? paths.map((path) => readInRoot(root, path)) : await files.readBelow(root, paths)
  const [passwd = '', group = ''] = texts
  return resolveUser(request.User || config.User || '', passwd, group, hostConfig.GroupAdd ?? [])
}

/** Throws `conflict` unless processes can be started in the container, which the caller named `ref`. */
export function assertRuns(container: Container, ref: string = container.id): void {
  const { id, status } = container
  if (status === 'paused') throw conflict(`Container ${ref} is paused, unpause the container before exec`)
  if (status === 'restarting') throw conflict(`Container ${id} is restarting, wait until the container is running`)
  if (status !== 'running') throw conflict(`container ${id} is not running`)
}

function publish(
  context: EngineContext,
  container: Container,
  session: ExecSession,
  action: string,
  extra: Record<string, string> = {},
): void {
  context.events.publish('container', action, container.id, container.eventAttributes({ execID: session.id, ...extra }))
}

function detachKeysOf(request: ExecConfig): Uint8Array {
  return parseDetachKeys(request.DetachKeys || detachKeysDefault)
}

function sizeOf(consoleSize: number[] | null | undefined): TerminalSize | undefined {
  const [rows = 0, columns = 0] = consoleSize ?? []
  return rows > 0 && columns > 0 ? { rows, columns } : undefined
}
