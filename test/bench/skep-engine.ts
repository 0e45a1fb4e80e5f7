import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import type { LoopStall, MeasuredEngine } from './measured-engine.js'

/** The arguments of Node.js for a daemon whose event loop `loopStall` can measure. */
export function probed(program: string, folder: string): string[] {
  const probe = fileURLToPath(new URL('loop-probe.cjs', import.meta.url))
  return ['env', `NODE_OPTIONS=--require=${probe}`, `LOOP_PROBE=${probeFile(folder)}`, program]
}

const probeFile = (folder: string): string => join(folder, 'loop-probe.json')

/** skepd with its default settings, except that the lab logs more. */
export class SkepEngine implements MeasuredEngine {
  readonly name = 'skep'

  /** `probeFolder` is given if the daemon is started with the arguments of `probed` for that folder. */
  constructor(
    readonly host: LabHost,
    private readonly probeFolder?: string,
    private readonly furtherArgs: readonly string[] = [],
  ) {}

  async loopStall(): Promise<LoopStall> {
    const { probeFolder } = this
    if (probeFolder === undefined) throw new Error('the daemon was started without a probe')
    const file = probeFile(probeFolder)
    rmSync(file, { force: true })
    this.host.daemon?.signal('SIGUSR2')
    await eventually('the stall of the event loop is recorded', () => existsSync(file))
    return JSON.parse(readFileSync(file, 'utf8')) as LoopStall
  }

  start(): Promise<void> {
    return this.host.startDaemon(['--log-level', 'info', ...this.furtherArgs])
  }

  stop(): Promise<void> {
    return this.host.stop()
  }

  daemonPids(): number[] {
    const pid = this.host.daemon?.pid
    return pid === undefined || !this.host.running ? [] : [pid]
  }

  isSupervisor(command: string): boolean {
    return /^\S*conmon /.test(command)
  }
}
