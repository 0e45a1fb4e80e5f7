import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { Semaphore } from '#base/semaphore.js'
import { asSentence, capitalize } from '#base/sentence.js'
import { listRoutes } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { isWildcardName, namesOf } from '#model/http/http-route.js'
import { addressOwnersIn, recordRemedy } from '../http/route-checks.js'
import { resolveName } from '../http/route-probes.js'
import { portsOf, visitSite, type Site, type Visit, type VisitDeps } from '../http/visit.js'
import { judgeVisits } from '../http/visit-faults.js'

/** Each look-up occupies one of the few threads that Node.js also needs for files. */
const lookUpsAtOnce = 2
const namesAtOnce = 8
/** No further name is checked after this time. */
const namesMaxMs = 10_000
const addressesMax = 16

type FindingOf = readonly [subject: string, finding: Finding | undefined]

/** One finding for all subjects that have the same fault. Each message continues the names of its subjects. */
function merge(all: readonly FindingOf[]): Finding[] {
  const faults = all.flatMap(([subject, finding]) => (finding && finding.Level !== 'ok' ? [{ subject, finding }] : []))
  return [...groupBy(faults, ({ finding }) => finding.Message)].flatMap(([message, same]) => {
    const subjects = listSome(same.map(({ subject }) => subject))
    return same.slice(0, 1).map(({ finding }) => ({ ...finding, Message: `${subjects} ${message}` }))
  })
}

/** Whether the names of routes lead to the swarm. The answer holds only for this host, so it is not in the set of problems. */
export async function checkNames(
  deps: VisitDeps,
  view: ReadTx,
  signal: AbortSignal,
  seesService: (id: string) => boolean = () => true,
): Promise<{ findings: Finding[]; addresses: ReadonlyMap<string, readonly string[]> }> {
  const addresses = new Map<string, readonly string[]>()
  const ownerOf = addressOwnersIn(view)
  const untilMs = deps.clock.monotonicMs() + namesMaxMs
  const [turns, lookUps] = [new Semaphore(namesAtOnce), new Semaphore(lookUpsAtOnce)]
  /** Behind NAT, a node's proxy answers at an address that no node has. That holds for all names, so it is asked once. */
  const direct = new Set<string>()
  const visit = async (site: Site, address: string): Promise<Visit> => {
    const { own, usual } = portsOf(deps, view, site)
    const isNode = ownerOf(address) !== undefined
    const assumed: Visit = { kind: 'reached', hasFront: false, certificate: undefined, address, port: own }
    if (own === usual && !site.route.isTrustedOnly && (isNode || direct.has(`${address} ${own}`))) return assumed
    const result = await visitSite(deps, view, site, address, signal)
    if (result.kind === 'reached' && !result.hasFront) direct.add(`${address} ${result.port}`)
    // Each node reports the faults of its own proxy.
    return isNode && result.port === own && result.kind !== 'reached' ? assumed : result
  }
  const checkSite = async (site: Site): Promise<Finding | undefined> => {
    const isLate = (): boolean => deps.clock.monotonicMs() > untilMs
    const resolved = await lookUps.run(
      async () => (isLate() ? undefined : resolveName(deps, site.name, signal)),
      signal,
    )
    if (!resolved) return warning('could not be checked before the timeout.', 'Run "skep network trace NAME".')
    if ('failure' in resolved)
      return warning(`cannot be resolved. ${asSentence(resolved.failure)}`, "Check this host's DNS servers.")
    if (resolved.value.length === 0)
      return warning('cannot be found in DNS from this host.', `${capitalize(recordRemedy)}.`)
    addresses.set(site.name, resolved.value)
    const visits = await Promise.all(resolved.value.slice(0, addressesMax).map((address) => visit(site, address)))
    const judged = judgeVisits(view, site, visits, deps.clock.nowMs())
    const worst = judged.find(({ fault }) => fault?.level === 'problem') ?? judged.find(({ fault }) => fault)
    if (!worst?.fault) return undefined
    const { address, port } = worst.visit
    return warning(`resolved to ${address}. On port ${port}, ${worst.fault.cause}.`, asSentence(worst.fault.remedy))
  }
  const check = (site: Site): Promise<FindingOf> => turns.run(async () => [site.name, await checkSite(site)], signal)
  return { findings: merge(await Promise.all(listSites(view, seesService).map(check))), addresses }
}

/** For each name, the route with the shortest path. */
function listSites(view: ReadTx, seesService: (id: string) => boolean): Site[] {
  const named = listRoutes(view)
    .filter(({ service, route }) => seesService(service.id) && !isWildcardName(route.name))
    .sort((a, b) => a.route.path.length - b.route.path.length)
    .flatMap((served) => namesOf(served.route).map((name) => ({ ...served, name })))
  return [...groupBy(named, ({ name }) => name).values()]
    .flatMap((routes) =>
      routes.slice(0, 1).map((first) => ({ ...first, routes, usesTls: first.route.https !== 'off' })),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Only a warning, because clients may use other name servers and ways than this host. */
const warning = (Message: string, Remedy: string): Finding => ({ Check: 'name', Level: 'warning', Message, Remedy })
