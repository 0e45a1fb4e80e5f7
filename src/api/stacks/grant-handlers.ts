import {
  grantKinds,
  type Grant,
  type GrantChangeJson,
  type GrantJson,
  type StackGrantJson,
} from '#model/access/grant.js'
import { complete, listOf, maybe, oneOf, text } from '#model/schema/json-check.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

const grantList = maybe(listOf(complete<GrantJson>({ Kind: oneOf(...grantKinds), Value: text })))
const changeBody = complete<GrantChangeJson>({ Stack: text, Add: grantList, Remove: grantList })

const decode = (grants: GrantJson[] = []): Grant[] => grants.map(({ Kind: kind, Value: value }) => ({ kind, value }))

/** Not in Docker's API: what the deployers of a stack may use beyond its own objects. */
export function grantRoutes({ swarm, access }: Pick<ApiDeps, 'swarm' | 'access'>): Route[] {
  const list: Handler = async (exchange) => {
    const records = await swarm.control().listGrants(exchange.actor)
    // The warnings name other stacks.
    const findWarning = exchange.scope ? undefined : await access.judgeGrants()
    const rows = records.flatMap(({ id, grants }) =>
      grants.map((grant): StackGrantJson => {
        const warning = findWarning?.(id, grant)
        return { Stack: id, Kind: grant.kind, Value: grant.value, ...(warning && { Warning: warning }) }
      }),
    )
    exchange.json(200, rows)
  }

  const change: Handler = async (exchange) => {
    const { Stack: stack, Add: added, Remove: removed } = await exchange.readJson(changeBody)
    await swarm.control().changeGrants({ stack, added: decode(added), removed: decode(removed) }, exchange.actor)
    exchange.empty(204)
  }

  return [
    { method: 'GET', path: '/skep/v1/grants', handle: list },
    { method: 'POST', path: '/skep/v1/grants', handle: change },
  ]
}
