import { connect, isIP } from 'node:net'
import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { errnoOf, invalid } from '#base/errors.js'
import { probeRepeatedly } from '#base/repeated-probe.js'
import type { HostPort, ProbeHost } from '#model/hosts/unreachable-host.js'

const probesPerQuestion = 10
/** Errors that say something about the way to the host. Others, such as a lack of descriptors, are this host's own. */
const noWayErrors = new Set(['EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ETIMEDOUT'])

/** Opens a connection to each port, and sends nothing. A refusal is an answer too. */
export const probeHost: ProbeHost = async (ports, signal) => {
  for (const { host } of ports) if (isIP(host) === 0) throw invalid(`cannot probe ${host}: it is not an IP address`)
  const sockets = ports.map(({ host, port }) => connect({ host, port }))
  let settle = (_isAnswered: boolean): void => undefined
  const answered = new Promise<boolean>((resolve, reject) => {
    settle = resolve
    for (const socket of sockets) {
      socket.on('connect', () => resolve(true))
      socket.on('error', (thrown) => {
        const errno = errnoOf(thrown) ?? ''
        if (errno === 'ECONNREFUSED' || errno === 'ECONNRESET') resolve(true)
        else if (!noWayErrors.has(errno)) reject(thrown)
      })
    }
  })
  using _listener = onAbort(signal, () => settle(false))
  try {
    return await answered
  } finally {
    for (const socket of sockets) socket.destroy()
  }
}

/** Whether the host answers one of several probes. */
export function answerProbeHost(ports: readonly HostPort[], probe: ProbeHost, clock: Clock): Promise<boolean> {
  const goesOn = (unanswered: number): boolean => unanswered < probesPerQuestion
  return probeRepeatedly((signal) => probe(ports, signal), goesOn, clock)
}
