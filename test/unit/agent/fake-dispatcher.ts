import { anySignal } from '#base/abort.js'
import { notFound, unavailable, StatusError } from '#base/errors.js'
import { Queue } from '#base/queue.js'
import { currentRelease } from '#model/release.js'
import type { Node } from '#model/node.js'
import {
  dispatcherService,
  type AssignmentsMessage,
  type DispatcherMethods,
  type NetworksMessage,
  type SessionMessage,
  type SessionRequest,
  type TaskStatusUpdate,
  type UpdateDescriptionRequest,
} from '#wire/services/dispatcher-service.js'
import type { Handlers } from '#wire/service-table.js'
import { servedMethods, type Transport } from '#wire/transport.js'
import { joinedMessages } from '../../support/cluster/joined-messages.js'
import type { ManualClock } from '../../support/clocks/manual-clock.js'
import { node as someNode } from '../../support/cluster/objects.js'

export const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }
export const nodeObject = (over: Partial<Node['certificate']> = {}): Node => {
  const node = someNode('n1')
  return { ...node, meta, certificate: { ...node.certificate, ...over } }
}

/** A dispatcher whose messages and errors the test controls. */
export class FakeDispatcher {
  sessions: SessionRequest[] = []
  heartbeats = 0
  reconnectSpreadMs = 0
  firstSpreadMs = 0
  waitMs = 0
  heartbeatFailure: Error | undefined
  hang = false
  isBusy = false
  release = currentRelease
  descriptions: UpdateDescriptionRequest[] = []
  descriptionFailure: Error | undefined
  goodbyes = 0
  updates: TaskStatusUpdate[][] = []
  updateFailure: Error | undefined
  assignmentCalls = 0
  session = new Queue<SessionMessage>(100)
  assignments = new Queue<AssignmentsMessage>(100)
  networks = new Queue<NetworksMessage>(100)
  acknowledged: string[] = []
  drained: string[] = []
  answers: string[] = []

  handlers(): Handlers<DispatcherMethods> {
    return {
      session: (request, call) => {
        this.sessions.push(request)
        const queue = (this.session = new Queue<SessionMessage>(100))
        call.signal.addEventListener('abort', () => queue.close(), { once: true })
        if (this.isBusy) return queue
        queue.push({
          sessionId: request.sessionId || `s${this.sessions.length}`,
          managers: [],
          questions: [],
          node: nodeObject(),
          cleanup: false,
          descriptionVersion: 1,
          release: this.release,
        })
        return queue
      },
      heartbeat: async ({ goodbye, leases }, call) => {
        this.heartbeats++
        if (goodbye) this.goodbyes++
        if (this.hang)
          await new Promise((_, reject) => call.signal.addEventListener('abort', () => reject(new Error('aborted'))))
        if (this.heartbeatFailure) throw this.heartbeatFailure
        const { waitMs, reconnectSpreadMs, firstSpreadMs } = this
        return {
          periodMs: 1_000,
          waitMs,
          reportDelayMs: 0,
          reconnectSpreadMs,
          firstSpreadMs,
          ...(leases && { leases }),
        }
      },
      updateDescription: async (request) => {
        if (this.descriptionFailure) throw this.descriptionFailure
        this.descriptions.push(request)
        return {}
      },
      assignments: (_request, call) => {
        this.assignmentCalls++
        const queue = (this.assignments = new Queue<AssignmentsMessage>(100))
        call.signal.addEventListener('abort', () => queue.close(), { once: true })
        return queue
      },
      updateTaskStatus: async ({ updates }) => {
        if (this.updateFailure) throw this.updateFailure
        this.updates.push(updates)
        return {}
      },
      networks: (_request, call) => {
        const queue = (this.networks = new Queue<NetworksMessage>(100))
        call.signal.addEventListener('abort', () => queue.close(), { once: true })
        return queue
      },
      acknowledgeNetworks: async ({ sequence }) => {
        this.acknowledged.push(sequence)
        return {}
      },
      awaitDrain: async ({ taskId }) => {
        this.drained.push(taskId)
        return {}
      },
      attachNetwork: async ({ containerId }) => ({ attachmentId: `of ${containerId}`, networkId: 'n1' }),
      detachNetwork: async () => ({}),
      renameAttachment: async () => ({}),
      findNetwork: async ({ network }) => Promise.reject(notFound(`network ${network} not found`)),
      stopMembers: async () => ({ taskIds: [] }),
      reportMissingVolume: async () => ({ copies: '' }),
      wakeService: async () => ({}),
      describeHandover: async () => ({ hostStopId: '', volumes: [], isNeeded: false }),
      listNeeds: async () => ({ volumes: [], images: [] }),
      reportDataPath: async () => ({}),
      answerQuestion: async ({ id, errorKind, body }) => {
        this.answers.push(`${id}: ${errorKind}${Buffer.from(body).toString()}`)
        return {}
      },
    }
  }
}

/** Calls the handlers in this process with encoded messages. The clock determines the time limit. */
export function transportTo(handlers: Handlers<DispatcherMethods>, clock: ManualClock): Transport {
  const methods = new Map(servedMethods(dispatcherService, handlers).map((one) => [one.path, one]))
  return {
    async *call(path, requests, { signal, timeoutMs }) {
      const ended = new AbortController()
      const timer =
        timeoutMs === undefined
          ? undefined
          : clock.setTimer(timeoutMs, () => ended.abort(new StatusError('deadline', 'no answer in time')))
      const both = anySignal(signal, ended.signal)
      const aborted = new Promise<never>((_, reject) =>
        both.addEventListener('abort', () => reject(both.reason as Error), { once: true }),
      )
      aborted.catch(() => undefined)
      const iterator = methods
        .get(path)
        ?.handle(joinedMessages(requests), {
          caller: undefined,
          remoteAddress: '',
          signal: both,
          forwardedBy: undefined,
        })
        [Symbol.asyncIterator]()
      try {
        for (;;) {
          const next = await Promise.race([iterator?.next(), aborted])
          if (!next || next.done) return
          yield next.value
        }
      } finally {
        timer?.cancel()
        ended.abort(unavailable('the call is over'))
      }
    },
  }
}
