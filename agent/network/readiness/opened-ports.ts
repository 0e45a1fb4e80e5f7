import { alignedDelayMs, delay, type Clock } from '#base/clock.js'
import { readTcpSockets, TcpState } from '#engine/kernel/tcp-sockets.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { ListeningPorts } from '#model/task.js'
import { isOnLoopback, portsOfSockets } from './closed-port-cause.js'
import { laterLooksMs, reportedPortsMax, unusedLookMs } from './port-readiness.js'

/** The looks before the first report, which take 15 s. An earlier status would delay the verdict on the task. */
const silentLooks = 2

/**
 * Finds out on which of its `published` ports a task has ever listened, if it does not wait for them. That tells a port that
 * its program has lost from one that it never uses. Ends when all were open. Rejects if aborted.
 */
export async function watchOpenedPorts(
  clock: Clock,
  container: ContainerInspectResponse,
  { reported, published }: { reported: ListeningPorts | undefined; published: readonly number[] },
  onChange: (listening: ListeningPorts) => void,
  signal: AbortSignal,
): Promise<void> {
  const wanted = [...new Set(published)].sort((a, b) => a - b).slice(0, reportedPortsMax)
  const opened = new Set(reported?.ports)
  let reportedCount = reported?.ports.length ?? -1
  for (let look = 0; reportedCount < wanted.length; look++) {
    await delay(clock, laterLooksMs[look] ?? alignedDelayMs(clock, unusedLookMs), signal)
    const listeners = await readTcpSockets(container.State?.Pid ?? 0, [TcpState.listen])
    for (const port of portsOfSockets(listeners.filter((one) => !isOnLoopback(one)))) opened.add(port)
    const ports = wanted.filter((port) => opened.has(port))
    if (look < silentLooks || ports.length <= reportedCount) continue
    reportedCount = ports.length
    // The routing mesh goes by the families, and only of a task that is ready by its port.
    onChange({ ports, ipv4Only: [] })
  }
}
