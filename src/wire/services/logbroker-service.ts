import type { LogMessage, LogOptions, LogSelector } from '#model/control.js'
import { codec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { clientStream, emptyCodec, serverStream, service } from '../service-table.js'

export interface SubscribeLogsRequest {
  selector: LogSelector
  options: LogOptions
}

export interface LogBatch {
  messages: LogMessage[]
}

/** A request to an agent to publish logs. `close` ends it. */
export interface SubscriptionMessage {
  id: string
  selector: LogSelector
  options: LogOptions
  close: boolean
  /** Sort the lines by time, search them, and report the progress. */
  sorted?: boolean
}

export interface PublishLogsMessage {
  subscriptionId: string
  messages: LogMessage[]
  close: boolean
  /** In every message of a node that sorts and searches. `live` once it has sent the lines that it had. */
  progress?: 'past' | 'live'
  /** With `close`: why the node stopped early. */
  failure?: string
}

/** A node that sorts sends a message at least this often. */
export const publishPeriodMs = 500

/** For managers: logs of tasks on any node. */
export const logsService = service('Logs', {
  subscribeLogs: serverStream(
    codec<SubscribeLogsRequest>(skep.v1.SubscribeLogsRequest),
    codec<LogBatch>(skep.v1.LogBatch),
    ['manager'],
  ),
})

/** For agents: requests for logs, and their upload. One stream of `publishLogs` serves one subscription. */
export const logBrokerService = service('LogBroker', {
  listenSubscriptions: serverStream(
    emptyCodec,
    codec<SubscriptionMessage>(skep.v1.SubscriptionMessage),
    ['worker', 'manager'],
    { frequent: true },
  ),
  publishLogs: clientStream(codec<PublishLogsMessage>(skep.v1.PublishLogsMessage), emptyCodec, ['worker', 'manager']),
})

export type LogsMethods = typeof logsService.methods
export type LogBrokerMethods = typeof logBrokerService.methods
