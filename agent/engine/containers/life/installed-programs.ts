import { Conmon } from '../../runtime/conmon.js'
import type { OciRuntime } from '../../runtime/oci-runtime.js'
import { OciRuntimes } from '../../runtime/oci-runtimes.js'
import type { InstalledPrograms } from '../../runtime/programs.js'
import { StartNamespaces } from '../../runtime/start-namespaces.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

/** The parts of an engine that depend on where the runtimes and conmon are installed. */
export function openPrograms(
  { paths, clock, log, onProcess }: Pick<EngineContext, 'paths' | 'clock' | 'log' | 'onProcess'>,
  programs: InstalledPrograms,
  former?: OciRuntimes,
): Pick<EngineContext, 'programs' | 'runtimes' | 'conmon' | 'startNamespaces'> {
  const runtimes = former?.replace(programs.runtimes) ?? OciRuntimes.open(programs.runtimes, paths, log)
  const ofEveryStart = [programs.conmon, runtimes.byDefault.program, ...paths.ofEveryStart]
  return {
    programs,
    runtimes,
    conmon: new Conmon(programs.conmon, paths.socketDir, (pid) => void onProcess(pid)),
    startNamespaces: new StartNamespaces(ofEveryStart, clock, log),
  }
}

/** Changes to the runtimes and the conmon that are installed now. Running containers keep their runtime. */
export async function refreshPrograms(context: EngineContext): Promise<void> {
  const programs = await context.findPrograms()
  if (programs === context.programs || context.ending.aborted) return
  context.startNamespaces[Symbol.dispose]()
  Object.assign(context, openPrograms(context, programs, context.runtimes))
}

/** The runtime that has created the container's present run, or its last one. Throws `unavailable` if it is gone. */
export function runtimeOf({ runtimes }: EngineContext, { runtimeName, record }: Container): OciRuntime {
  return runtimes.exactly(runtimeName ?? runtimes.nameForStart(record.hostConfig.Runtime))
}

/** The running containers by the names of their runtimes. */
export function groupByRuntime(containers: readonly Container[]): Map<string, Container[]> {
  const groups = new Map<string, Container[]>()
  for (const container of containers) {
    const { isUp, runtimeName } = container
    if (!isUp || runtimeName === undefined) continue
    const group = groups.get(runtimeName) ?? []
    group.push(container)
    groups.set(runtimeName, group)
  }
  return groups
}
