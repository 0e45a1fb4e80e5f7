import { StatusError, type ErrorKind } from '#base/errors.js'
import type { ProxyFault } from '#model/node.js'

/** The proxy cannot start, for a cause that has a remedy. */
export class ProxyError extends StatusError {
  constructor(
    kind: ErrorKind,
    readonly fault: ProxyFault,
  ) {
    super(kind, `${fault.cause}: ${fault.remedy}`)
  }
}
