import type { Node } from '#model/engine-api/swarm.js'
import { parseNodeMessage } from '#model/monitoring/stored-text.js'

/** A `NodeStatusCause`, or one of a later release. */
export function statusCause({ Skep, Status }: Node): string | undefined {
  return Skep?.Cause ?? parseNodeMessage(Status?.Message ?? '')
}
