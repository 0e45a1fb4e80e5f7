import { invalid } from '#base/errors.js'
import { shippedRepositoryOf } from '#model/images/shipped-image.js'
import { complete, listOf, text } from '#model/schema/json-check.js'
import { checkStackName } from '#model/stacks/stack.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

const idsBody = complete<{ IDs: string[] }>({ IDs: listOf(text) })
const idsMax = 1_000

/** Not in Docker's API: takes the files of a project that a stack ships. No route gives them back. */
export function shippingRoutes({
  swarm,
  images,
  serviceImages,
}: Pick<ApiDeps, 'swarm' | 'images' | 'serviceImages'>): Route[] {
  const listMissing: Handler = async (exchange) => {
    const stack = exchange.param('name')
    checkStackName(stack)
    const { IDs: ids } = await exchange.readJson(idsBody)
    if (ids.length === 0 || ids.length > idsMax) throw invalid(`give 1 to ${idsMax} IDs, one for each shipped path`)
    const missing: string[] = []
    for (const id of ids)
      if (!(await serviceImages.hasOwn(`${shippedRepositoryOf(stack)}@${checkDigest(id)}`))) missing.push(id)
    exchange.json(200, { IDs: missing })
  }

  const add: Handler = async (exchange) => {
    const stack = exchange.param('name')
    checkStackName(stack)
    const digest = checkDigest(exchange.query.text('digest') ?? '')
    // This throws on a worker, where no service would find the files.
    swarm.control()
    await images.addShipped({ stack, digest }, exchange.body, exchange.signal)
    exchange.empty(204)
  }

  return [
    { method: 'POST', path: '/skep/v1/stacks/:name/files/missing', handle: listMissing },
    { method: 'POST', path: '/skep/v1/stacks/:name/files', handle: add },
  ]
}

function checkDigest(given: string): string {
  if (/^sha256:[0-9a-f]{64}$/.test(given)) return given
  throw invalid(`invalid digest ${JSON.stringify(given.slice(0, 100))}: give "sha256:" and 64 hex digits`)
}
