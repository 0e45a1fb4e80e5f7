import type { Exchange } from './exchange.js'

export type Method = 'GET' | 'HEAD' | 'POST' | 'PUT' | 'DELETE'

/** Answers one request. If it throws before the answer has started, the error becomes the answer. */
export type Handler = (exchange: Exchange) => Promise<void> | void

/** One row of a route table. `path` has no version, and its parameters are written `:id`. */
export interface Route {
  method: Method
  path: string
  handle: Handler
  /** After the headers, the connection carries the client's input and output. See `Exchange.hijack`. */
  takesConnection?: true
  /** A client that waits for `100 Continue` gets it when the handler wants the body, which it may not need. */
  asksForBody?: true
  /**
   * The answer of `handle`, for a route that only reads memory and cannot fail. The server gives it without an `Exchange`
   * to requests for exactly this path, unless they must be reviewed.
   */
  atOnce?: () => { headers: Record<string, string>; text: string }
}
