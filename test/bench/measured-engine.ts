import { execFileSync, spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { environment, type LabHost } from '../lab/lab-host.js'
import { processesOf } from '../lab/lab-paths.js'

/** A measured engine: a daemon on a host of the lab, used with the docker client. */
export interface MeasuredEngine {
  readonly name: 'skep' | 'docker' | 'buildah' | 'podman'
  readonly host: LabHost
  /** The networks that its containers can use. All of them by default. */
  readonly networks?: readonly string[]
  /** Starts the daemon with its existing data, and waits until it answers. */
  start(): Promise<void>
  /** Stops the daemon properly. */
  stop(): Promise<void>
  /** The daemon's processes. */
  daemonPids(): number[]
  /** Whether a process with this command line supervises a container. */
  isSupervisor(command: string): boolean
  /** The longest time that the daemon's event loop was blocked since the last call, if it has one. */
  loopStall?(): Promise<LoopStall>
  /** Runs a command of the docker client, for engines that the client cannot use. */
  timed?(args: readonly string[]): Promise<Timed>
}

/** The duration of a command, and its output. */
export interface Timed {
  tookMs: number
  stdout: string
}

export interface LoopStall {
  /** The longest time by the clock. */
  wallMs: number
  /** The CPU time of the thread during the longest one. The rest is waiting, on a busy machine mostly for a CPU. */
  wallRanMs: number
  /** The longest time without waiting for a CPU that other programs used. */
  ownMs: number
  /**
   * The most CPU time between two turns of the event loop, without waiting for the disk or threads of the garbage
   * collector.
   */
  ranMs: number
}

/** Runs the docker client with an engine. Returns the duration in milliseconds, and the output. */
export function timedDocker(
  engine: MeasuredEngine,
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<Timed> {
  if (engine.timed) return engine.timed(args)
  return new Promise((resolve, reject) => {
    const words = ['-H', `unix://${engine.host.socketPath}`, ...args]
    const startMs = performance.now()
    const child = spawn('docker', words, {
      env: { ...environment(engine.host.folder), ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    const texts = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (chunk: string) => (texts[name] += chunk))
    child.once('error', reject)
    child.once('close', (code) => {
      const tookMs = performance.now() - startMs
      if (code === 0) resolve({ tookMs, stdout: texts.stdout.trim() })
      else
        reject(
          new Error(
            `${engine.name}: docker ${args.join(' ')}: exit code ${String(code)}\n${texts.stdout}${texts.stderr}`,
          ),
        )
    })
  })
}

/**
 * The memory of a process: all resident pages, its share of them, and its private pages that are not of files. The
 * share of files gets smaller with each process that runs the same program, such as another Node.js beside skepd.
 */
export interface Memory {
  residentMb: number
  proportionalMb: number
  anonymousMb: number
}

/**
 * Sums up the memory of processes (VmRSS, and Pss of smaps_rollup: proc(5)). Processes that end during this count as 0.
 */
export function memoryOf(pids: readonly number[], proc = '/proc'): Memory {
  const sum: Memory = { residentMb: 0, proportionalMb: 0, anonymousMb: 0 }
  for (const pid of pids) {
    try {
      sum.residentMb += kilobytes(`${proc}/${pid}/status`, 'VmRSS') / 1e3
      sum.proportionalMb += kilobytes(`${proc}/${pid}/smaps_rollup`, 'Pss') / 1e3
      sum.anonymousMb += kilobytes(`${proc}/${pid}/smaps_rollup`, 'Pss_Anon') / 1e3
    } catch {
      continue
    }
  }
  return sum
}

/** Resets the maximum that `peakMemory` returns (clear_refs in proc(5)). */
export function beginPeak(pids: readonly number[]): void {
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, '5')
}

/** The sum of the maximum resident memory of these processes, in MB. */
export function peakMemory(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + kilobytes(`/proc/${pid}/status`, 'VmHWM') / 1e3, 0)
}

/**
 * Writes to the disk what other programs have left in memory. An engine that makes its own files durable would otherwise
 * wait for those of the engine before it.
 */
export function emptyWriteCache(): void {
  execFileSync('sync')
}

/** USER_HZ, which is 100 on every Linux: the unit of CPU times in /proc/PID/stat. */
const msPerTick = 10

/**
 * The user and system time of processes so far, in milliseconds: fields 14 and 15 of stat in proc(5), counted from the
 * end of the name in parentheses.
 */
export function cpuMs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
    return sum + (Number(fields[11]) + Number(fields[12])) * msPerTick
  }, 0)
}

function kilobytes(path: string, field: string): number {
  const match = new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(readFileSync(path, 'utf8'))
  // The kernel's kB has 1024 bytes.
  return (Number(match?.[1] ?? 0) * 1024) / 1000
}

/** The supervisors of an engine's containers, one for each. */
export function supervisorPids(engine: MeasuredEngine): number[] {
  return processesOf(engine.host.folder)
    .filter(({ command }) => engine.isSupervisor(command))
    .map(({ pid }) => pid)
}

/** Sends a `GET` request and parses the answer. Throws if it fails. */
export async function getJson<T>(engine: MeasuredEngine, path: string): Promise<T> {
  const { status, body } = await engine.host.api('GET', path)
  if (status !== 200) throw new Error(`${engine.name}: GET ${path}: ${status} ${body}`)
  return JSON.parse(body) as T
}
