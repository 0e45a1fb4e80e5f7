import { complete, listOf, mapOf, maybe, text } from '#model/schema/json-check.js'
import { encodeSource, type SourceChangeJson, type SourceDetails } from '#model/stacks/source-requests.js'
import { filterHistory } from '../access/filters/services.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import { buildLogHandler } from './build-log-handler.js'

const texts = maybe(listOf(text))
const changeBody = complete<SourceChangeJson>({
  URL: maybe(text),
  Branch: maybe(text),
  Directory: maybe(text),
  Files: texts,
  Username: maybe(text),
  Password: maybe(text),
  CACertificate: maybe(text),
  HostKeys: texts,
  Submodules: texts,
  Variables: maybe(mapOf(text)),
  RemoveVariables: texts,
})

/** Not in Docker's API: the git repository that a stack follows. Changes are answered before the leader has looked. */
export function sourceRoutes({ swarm, clock }: Pick<ApiDeps, 'swarm' | 'clock'>): Route[] {
  const inspect: Handler = async (exchange) =>
    answer(exchange, await swarm.control().getSource(exchange.param('name'), exchange.actor))

  const follow: Handler = async (exchange) => {
    const body = await exchange.readJson(changeBody)
    const change = {
      stack: exchange.param('name'),
      ...(body.URL !== undefined && { url: body.URL }),
      ...(body.Branch !== undefined && { branch: body.Branch }),
      ...(body.Directory !== undefined && { directory: body.Directory }),
      files: body.Files ?? [],
      ...(body.Username !== undefined && { username: body.Username }),
      ...(body.Password !== undefined && { password: body.Password }),
      ...(body.CACertificate !== undefined && { caCertificate: body.CACertificate }),
      hostKeys: body.HostKeys ?? [],
      submodules: body.Submodules ?? [],
      variables: body.Variables ?? {},
      removedVariables: body.RemoveVariables ?? [],
    }
    answer(exchange, await swarm.control().changeSource(change, exchange.actor))
  }

  const unfollow: Handler = async (exchange) => {
    await swarm.control().removeSource(exchange.param('name'), exchange.actor)
    exchange.empty(204)
  }

  const sync: Handler = async (exchange) => {
    const request = { stack: exchange.param('name'), force: exchange.query.flag('force') }
    answer(exchange, await swarm.control().syncSource(request, exchange.actor))
  }

  const approve: Handler = async (exchange) => {
    const request = { stack: exchange.param('name'), force: false, approvedPlan: exchange.query.text('plan') ?? '' }
    answer(exchange, await swarm.control().syncSource(request, exchange.actor))
  }

  return [
    { method: 'GET', path: '/skep/v1/stacks/:name/source', handle: inspect },
    { method: 'POST', path: '/skep/v1/stacks/:name/source', handle: follow },
    { method: 'DELETE', path: '/skep/v1/stacks/:name/source', handle: unfollow },
    { method: 'GET', path: '/skep/v1/stacks/:name/source/log', handle: buildLogHandler({ swarm, clock }) },
    { method: 'POST', path: '/skep/v1/stacks/:name/sync', handle: sync },
    { method: 'POST', path: '/skep/v1/stacks/:name/approve', handle: approve },
  ]
}

function answer(exchange: Exchange, source: SourceDetails): void {
  exchange.json(200, exchange.filter(encodeSource(source), filterHistory))
}
