import { conflict, invalid } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { splitHttpRoutes } from '#model/http/http-route-text.js'
import { httpRoutesOf, namesOf, parseHttpRoute, type HttpRoute } from '#model/http/http-route.js'
import type { ServiceSpec } from '#model/service.js'
import type { ForkRequest } from '#model/stacks/stack-fork.js'
import type { SealOpenings } from '#model/stacks/stack-seal.js'
import { shortName } from '#model/stacks/stack.js'
import { wildcardOver } from '../../specs/access/route-rules.js'
import { membersOf } from '../../stacks/rules/members.js'
import { listAncestors, sealOf } from '../../stacks/rules/seal.js'
import { variableNameOf } from '../../stacks/rules/seal/openings.js'
import type { ReadTx } from '../../store/store.js'
import { renameStack } from '../rules/copy/rename-stack.js'

/** The store writes the seal again with each deployment of the fork. */
const openingsLengthMax = 64 * 1024

/** Checks the routes, egress and variables of a request. A fork of a fork inherits only the variables. */
export function readOpenings(tx: ReadTx, request: ForkRequest, description: StackDescription): SealOpenings {
  const { stack, original, http, egress } = request
  const env = [...(sealOf(tx, original)?.openings?.env ?? []), ...request.env]
  if ([...http, ...egress, ...env].join().length > openingsLengthMax)
    throw invalid('the routes and variables of a fork may have 64 KiB in all: put large values into a config')
  if (env.some((line) => !/^[^\s=\0]+=[^\0]*$/.test(line))) throw invalid('invalid --env: write NAME=VALUE')
  const { services } = renameStack(description, stack)
  const rename = ({ name }: ServiceSpec): string => services.get(name) ?? name
  const routes = new Map<string, string[]>()
  for (const given of http.flatMap(splitHttpRoutes)) {
    const [, service, text = given] = /^([\w-]+)=([^\s=]+=.*)$/s.exec(given) ?? []
    const route = parseHttpRoute(text)
    checkNameIsFree(tx, original, route)
    const name = rename(service ? findService(description, service) : findServer(description, route, text))
    routes.set(name, [...(routes.get(name) ?? []), text])
  }
  return {
    routes: Object.fromEntries([...routes].map(([name, texts]) => [name, texts.join(', ')])),
    egress: [...new Set(egress.map((name) => rename(findService(description, name))))],
    env: [...new Map(env.map((line) => [variableNameOf(line), line])).values()],
  }
}

function findService({ stack, objects: { services } }: StackDescription, given: string): ServiceSpec {
  const found = services.find(({ name }) => name === given || shortName(stack, name) === given)
  if (found) return found
  const names = services.map(({ name }) => shortName(stack, name))
  throw invalid(`stack ${stack} has no service ${JSON.stringify(given.slice(0, 100))}: it has ${listSome(names, 10)}`)
}

/** Finds the one service that has a route or a published port to the route's port. */
function findServer({ stack, objects }: StackDescription, { port }: HttpRoute, text: string): ServiceSpec {
  const [found, other] = objects.services.filter(
    ({ labels, endpoint }) =>
      httpRoutesOf(labels).some((route) => route.port === port) ||
      endpoint?.ports.some(({ targetPort }) => targetPort === port),
  )
  if (found && !other) return found
  const who = found ? `several services of ${stack} serve` : `no service of ${stack} is known to serve`
  throw invalid(`${who} port ${port}: name one, as in --http SERVICE=${text.split(' ', 1)[0]}`)
}

/** A longer path under the original's name, or a name under its wildcard, would draw its visitors to the fork. */
function checkNameIsFree(tx: ReadTx, original: string, route: HttpRoute): void {
  const served = [original, ...listAncestors(tx, original)]
    .flatMap((stack) => membersOf(tx, stack, 'service'))
    .flatMap(({ spec }) => httpRoutesOf(spec.labels).flatMap(namesOf))
  const taken = namesOf(route).find((name) => served.includes(name) || served.includes(wildcardOver(name)))
  if (taken) throw conflict(`the original serves ${taken}, so the fork would take its visitors: use another name`)
}
