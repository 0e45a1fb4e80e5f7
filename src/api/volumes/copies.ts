import type { CopiesBackend } from './copies-backend.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: all places that have data of a volume. */
export function volumeCopyRoutes(copies: CopiesBackend): Route[] {
  const list: Handler = async (exchange) =>
    exchange.json(200, await copies.list(exchange.param('name'), exchange.signal))
  return [{ method: 'GET', path: '/skep/v1/volumes/:name/copies', handle: list }]
}
