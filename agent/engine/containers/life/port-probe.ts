import { request } from 'node:http'
import { Socket } from 'node:net'
import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import { familyOf } from '#base/ip-family.js'
import type { TrafficProbe } from '#model/services/traffic-check.js'
import type { TrafficStatus } from '#model/task.js'
import { inNetns } from '../../kernel/netns.js'
import { openSocket } from '../../kernel/socket.js'

/** The body is read, because many servers log a connection that ends before their answer. */
const bodyBytesMax = 64 * 1024
const headerBytesMax = 16 * 1024

interface PortTarget {
  /** The file of the network namespace to connect from. */
  netns: string
  address: string
  timeoutMs: number
}

const passed: TrafficStatus = { passes: true, reason: '' }
const failed = (reason: string): TrafficStatus => ({ passes: false, reason })
const unanswered = (reason: string): TrafficStatus => ({ passes: false, reason, away: 'silent' })

/**
 * Connects to a port, and for HTTP asks for a path. As in Kubernetes, a status from 200 to 399 passes. No text of the answer
 * gets into the result. Throws if the host cannot open a socket in the namespace.
 */
export function probePort(
  clock: Clock,
  probe: Exclude<TrafficProbe, { kind: 'command' }>,
  { netns, address, timeoutMs }: PortTarget,
): Promise<TrafficStatus> {
  const { port } = probe
  const socket = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: familyOf(address) })) })
  return new Promise((resolve) => {
    /** Set by the status line. What happens to the body changes nothing. */
    let answer: TrafficStatus | undefined
    const finish = (otherwise: TrafficStatus): void => {
      timer.cancel()
      socket.destroy()
      resolve(answer ?? otherwise)
    }
    // A closed port is the only way to say no to a check by TCP.
    const refused = (probe.kind === 'tcp' ? failed : unanswered)(`port ${port} refuses connections`)
    const onError = (thrown: unknown): void =>
      finish(errnoOf(thrown) === 'ECONNREFUSED' ? refused : unanswered(`port ${port} gives no valid answer`))
    const timer = clock.setTimer(timeoutMs, () =>
      finish(unanswered(`port ${port} does not answer within ${goDuration(timeoutMs * 1e6)}`)),
    )
    socket.on('error', onError).connect(port, address, () => {
      // A socket that happens to get the port as its own connects to itself.
      if (socket.localPort === port) return finish(refused)
      if (probe.kind === 'tcp') return finish(passed)
      const options = { host: address, port, path: probe.path, maxHeaderSize: headerBytesMax }
      request({ ...options, headers: { 'User-Agent': 'skep-traffic-check' }, createConnection: () => socket })
        .on('response', (response) => {
          const { statusCode: status = 0 } = response
          answer = status >= 200 && status < 400 ? passed : failed(`HTTP status ${status}`)
          let bytes = 0
          response.on('data', ({ length }: Buffer) => (bytes += length) > bodyBytesMax && socket.destroy())
          response.on('error', onError).on('close', onError)
        })
        .on('error', onError)
        .on('close', () => answer ?? onError(undefined))
        .end()
    })
  })
}
