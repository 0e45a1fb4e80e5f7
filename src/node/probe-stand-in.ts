import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { restartGraceMs } from '#model/node.js'
import { readBootRecord, writeBootRecord } from '#engine/kernel/boot-record.js'
import { identify, isAlive, sendSignal, type ProcessIdentity } from '#engine/kernel/process.js'
import { hasOutput, spawnWithFds } from '#engine/kernel/spawn.js'
import { DataPathProbe } from '#agent/network/probe/data-path-probe.js'
import { HiddenCommand, ownCommand } from '#sys/own-command.js'

/**
 * The stand-in is a process that answers probes of the data path after the daemon has said goodbye. It ends with the
 * last task, so its answers show the managers that tasks run, and not only that the host does.
 */

/**
 * The request that the stand-in reads from its record. It may be of a newer release than the daemon that writes this.
 */
export interface StandInRequest {
  nodeId: string
  /** The address of the probe's socket. */
  address: string
  /** The first processes of the tasks' containers. */
  processes: ProcessIdentity[]
}

const socketDescriptor = 3
const startTimeoutMs = 5_000
const endTimeoutMs = 1_000
const checkEveryMs = 500
const sigkill = 9

const recordPath = (execRoot: string): string => join(execRoot, 'probe-stand-in.json')

/** Starts the stand-in with the probe's socket. Resolves when it answers. */
export async function startStandIn(
  execRoot: string,
  socket: number,
  request: StandInRequest,
  clock: Clock,
): Promise<void> {
  const [program, ...args] = ownCommand(HiddenCommand.answerProbes)
  const path = recordPath(execRoot)
  writeBootRecord(path, request)
  const descriptors = ['ignore', 'output', 'ignore', socket] as const
  const child = spawnWithFds(program, [...args, path], { descriptors, env: {}, cwd: '/' })
  try {
    writeBootRecord(path, { ...request, standIn: identify(child.pid) })
  } catch (thrown) {
    // The next daemon could not end it.
    child.kill('SIGKILL')
    throw thrown
  }
  const startError = (): Error => unavailable('the process that answers for the tasks did not start')
  if (!(await withTimeout(clock, startTimeoutMs, hasOutput(child.reader(1)), startError))) throw startError()
}

/** Ends the last daemon's stand-in, if there is one. Resolves when its port is free. */
export async function endStandIn(execRoot: string, clock: Clock): Promise<void> {
  const { standIn } = readBootRecord<{ standIn?: ProcessIdentity }>(recordPath(execRoot)) ?? {}
  if (standIn && sendSignal(standIn, sigkill)) {
    const untilMs = clock.monotonicMs() + endTimeoutMs
    while (!hasEnded(standIn) && clock.monotonicMs() < untilMs) await delay(clock, 5)
  }
  rmSync(recordPath(execRoot), { force: true })
}

/** The main thread may end before the others, and the last thread closes the descriptors. */
function hasEnded(standIn: ProcessIdentity): boolean {
  try {
    return !isAlive(standIn) && readdirSync(`/proc/${standIn.pid}/task`).length <= 1
  } catch {
    return true
  }
}

/** Runs in the stand-in. Resolves when no task runs, or when the managers no longer ask. */
export async function answerProbes(path: string, clock: Clock, rng: Rng): Promise<void> {
  const request = readBootRecord<StandInRequest>(path)
  if (!request) return
  const { nodeId, address, processes } = request
  using _probe = await DataPathProbe.onSocket(socketDescriptor, {
    nodeId,
    address,
    onHost: (act) => act(),
    peers: () => [],
    isBusy: () => false,
    onResult: () => undefined,
    onLost: () => undefined,
    clock,
    rng,
    log: nullLogger,
  })
  // The daemon may have stopped waiting for this line.
  process.stdout.on('error', () => undefined).write('ready\n')
  const untilMs = clock.monotonicMs() + restartGraceMs
  while (processes.some(isAlive) && clock.monotonicMs() < untilMs) await delay(clock, checkEveryMs)
}
