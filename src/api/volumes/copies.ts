import { invalid } from '#base/errors.js'
import { filterProtection } from '../access/filters/resources.js'
import { listStackCopies, type StackCopiesDeps } from './stack-copies.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: all places that have data of a volume. */
export function volumeCopyRoutes(deps: StackCopiesDeps): Route[] {
  const { copies } = deps
  const list: Handler = async (exchange) => {
    const { scope, signal } = exchange
    exchange.json(
      200,
      await (scope ? listStackCopies(deps, exchange, scope) : copies.list(exchange.param('name'), signal)),
    )
  }

  const restore: Handler = async (exchange) => {
    const { query, signal } = exchange
    const id = query.text('id')
    if (!id) throw invalid('name the copy in the query parameter "id"')
    const request = { volume: exchange.param('name'), id, node: query.text('node'), isAlone: query.flag('alone') }
    exchange.json(200, await copies.restore({ ...request, deployer: exchange.scope?.user }, signal))
  }

  const restoreEmpty: Handler = async (exchange) => {
    const { query } = exchange
    const request = { volume: exchange.param('name'), node: query.text('node'), isAlone: query.flag('alone') }
    exchange.json(200, await copies.restoreEmpty(request))
  }

  const listProtection: Handler = async (exchange) =>
    exchange.json(200, exchange.filter(await copies.listProtection(exchange.query.text('service')), filterProtection))

  return [
    { method: 'GET', path: '/skep/v1/volumes/:name/copies', handle: list },
    { method: 'POST', path: '/skep/v1/volumes/:name/restore-copy', handle: restore },
    { method: 'POST', path: '/skep/v1/volumes/:name/restore-empty', handle: restoreEmpty },
    { method: 'GET', path: '/skep/v1/volume-protection', handle: listProtection },
  ]
}
